// A store inside its client. The file "behaviour" beside this one says how it behaves.
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const beside = (name) => new URL(name, import.meta.url);
let trial;

async function serve(act) {
  const { behaviour, data } = trial;
  await sleep(20);
  if (behaviour === 'wrong' && ++trial.calls > 30) data.clear();
  return act(data);
}

// biome-ignore lint/style/noDefaultExport: a system file
export default {
  name: 'switchable',
  urls: [readFileSync(beside('url'), 'utf8')],
  options: { colour: ['blue', 'red', 'green'] },
  prepare() {
    trial = { behaviour: readFileSync(beside('behaviour'), 'utf8'), data: new Map(), calls: 0 };
    if (trial.behaviour === 'hanging') writeFileSync(beside('looping'), '');
    // The pauses spare the processor.
    while (trial.behaviour === 'hanging') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
  },
  client: () => ({
    read: (key) => serve((data) => data.get(key) ?? null),
    write: (key, value) => serve((data) => void data.set(key, value)),
    txn: (steps) =>
      serve((data) =>
        steps.map(([f, key, value]) => {
          if (f === 'append') data.set(key, [...(data.get(key) ?? []), value]);
          if (f === 'w') data.set(key, value);
          return [f, key, f === 'r' ? (data.get(key) ?? null) : value];
        }),
      ),
  }),
};
