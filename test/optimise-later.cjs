// The tests' Node processes load this. Node 20 optimises a function so early that a short command spends a quarter of its processor
// time on code that it will hardly run again. Later versions have a cheaper compiler for that, and lack this flag.
if (process.versions.node.startsWith('20.')) require('node:v8').setFlagsFromString('--interrupt-budget=1000000');
