cluster: 00112233445566778899aabbccddeeff
node: 9
role: observer
listen: 10.0.0.9:7109
nodes:
  - {node: 1, address: 10.0.0.1:7101}
feed: leader
isolated: true
