size: 1
kept: a
list: [1, 2]
map: {a: 1, b: 2}
nothing: null
