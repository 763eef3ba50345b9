# n1 is in us, n2 in eu, n3 in asia, n4 in us again, and so on.
nodes: [us, eu, asia]
rttMs:
  us: { eu: 80, asia: 150 }
  eu: { asia: 200 }
