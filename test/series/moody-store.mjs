// A store inside its client. The file "mood" beside this one says how it behaves.
import { appendFileSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { NotDone } from 'ordeal';

const beside = (name) => new URL(name, import.meta.url);
let trial;

async function serve(act) {
  const { mood, data, isFirst } = trial;
  const calls = ++trial.calls;
  await sleep(10);
  if (mood === 'broken') return undefined.answer;
  if (mood === 'late' && isFirst && calls > 30) throw new NotDone('not now');
  if (mood === 'wrong' && calls > 30) data.clear();
  if (mood === 'vacuous' && trial.open > 0) throw new NotDone('one at a time');
  trial.open++;
  await sleep(mood === 'vacuous' ? 80 : 20);
  trial.open--;
  return act(data);
}

// biome-ignore lint/style/noDefaultExport: a system file
export default {
  name: 'moody',
  urls: [readFileSync(beside('url'), 'utf8')],
  options: { colour: ['blue', 'red', 'green'] },
  // A store that takes one call at a time needs long for the final reads.
  recoveryMs: readFileSync(beside('mood'), 'utf8') === 'vacuous' ? 60_000 : 2000,
  prepare() {
    appendFileSync(beside('trials'), 'x');
    const isFirst = readFileSync(beside('trials')).length === 1;
    trial = { mood: readFileSync(beside('mood'), 'utf8'), data: new Map(), calls: 0, open: 0, isFirst };
    // The pauses spare the processor.
    while (trial.mood === 'hanging') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
  },
  client: () => ({
    read: (key) => serve((data) => data.get(key) ?? null),
    write: (key, value) => serve((data) => void data.set(key, value)),
    txn: (steps) =>
      serve((data) =>
        steps.map(([f, key, value]) => {
          if (f === 'append') data.set(key, [...(data.get(key) ?? []), value]);
          return [f, key, f === 'r' ? (data.get(key) ?? null) : value];
        }),
      ),
  }),
};
