size: 2
answer: yes
map: {b: 3, c: 4}
