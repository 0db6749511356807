size: 9
map: {a: null}
