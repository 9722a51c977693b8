// A store inside its client, which misbehaves in one trial only. The file "plan" beside this one says how and when.
import { appendFileSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { NotDone } from 'ordeal';

const beside = (name) => new URL(name, import.meta.url);
const { url, lapse, inTrial } = JSON.parse(readFileSync(beside('plan'), 'utf8'));
let trial;

async function serve(act) {
  if (trial.calls++ === 0) {
    appendFileSync(beside('trials'), 'x');
    if (readFileSync(beside('trials')).length === inTrial) trial.lapse = lapse;
  }
  await sleep(2);
  if (trial.lapse === 'outage' && trial.calls > 30) throw new NotDone('not now');
  return act(trial.data);
}

/** The first read of a key that has a value is right, so that the preflight passes. */
function read(value) {
  if (value === undefined) return null;
  return trial.lapse === 'wrong' && trial.reads++ > 0 ? 999_999 : value;
}

// biome-ignore lint/style/noDefaultExport: a system file
export default {
  name: 'lapsing',
  urls: [url],
  recoveryMs: lapse === 'outage' ? 2000 : 60_000,
  prepare() {
    trial = { data: new Map(), calls: 0, reads: 0 };
  },
  client: () => ({
    read: (key) => serve((data) => read(data.get(key))),
    write: (key, value) => serve((data) => void data.set(key, value)),
    inc: (key, by) => serve((data) => void data.set(key, (data.get(key) ?? 0) + by)),
    submit: () => serve(() => {}),
  }),
};
