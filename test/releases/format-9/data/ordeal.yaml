system: ./my-node.js
budget: 1m
matrices:
  - { name: early, world: simulator, workloads: [register], set: { acknowledge: early }, faults: [[kill]], time: 3s, rate: 60, clients: 4, seeds: 3 }
hunt: { share: 0 }
