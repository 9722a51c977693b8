// The tests' Node processes load this. Node 20 optimises so early that a short command spends much of its processor time
// on code that it will hardly run again, including the HTTP parser of `fetch`, which is WebAssembly. Later versions have
// a cheaper compiler for that, and lack the first flag.
if (process.versions.node.startsWith('20.'))
  require('node:v8').setFlagsFromString('--interrupt-budget=1000000 --no-wasm-dynamic-tiering --no-wasm-tier-up');
