/**
 * A small store for bench/series/hunt.ts, in which `bug` selects a planted bug. It has an elected leader with epochs.
 * The leader collects the records of a majority when it takes over, and confirms each operation with a majority. An
 * epoch modulo the number of nodes is the index of its leader.
 */

// An elected leader with epochs. It collects the records of a majority when it takes over, and confirms each operation
// with a majority.
import { bug, joinCluster, majorityOf, me, openJournal } from './node.mjs';

const ELECTION_MS = 600;
const journal = openJournal();
const promised = () => journal.map.get('epoch') ?? -1;
const isNewer = (a, b) => b === undefined || (a.epoch - b.epoch || a.sequence - b.sequence) > 0;
const ask = (...call) => majorityOf(nodes.map((node) => node.call(...call)));
/** While this node leads: its epoch, and for each key the latest record. */
let office = null;
let heardAt = performance.now() - ELECTION_MS;

function follow(epoch) {
  if (epoch < promised()) throw new Error('old epoch');
  if (epoch > promised()) journal.set('epoch', epoch);
  if (office?.epoch !== epoch) office = null;
  heardAt = performance.now();
}

async function campaign() {
  const epoch = (Math.floor(promised() / nodes.length) + 1) * nodes.length + me;
  const own = methods.vote(epoch);
  const votes = await majorityOf(nodes.map(async (node, at) => (at === me ? own : node.call('vote', epoch))));
  const records = new Map();
  const wins = bug === 'newest-by-sequence' ? (a, b) => a.sequence > (b?.sequence ?? 0) : isNewer;
  for (const [key, record] of votes.flat()) if (wins(record, records.get(key))) records.set(key, record);
  if (promised() === epoch) office = { epoch, records, sequence: 0, stored: new Map() };
}

function replicate(key, value) {
  const record = { epoch: office.epoch, sequence: ++office.sequence, value };
  const stored = ask('store', key, record);
  office.records.set(key, record);
  office.stored.set(key, stored);
  return stored;
}

async function lead(f, key, value) {
  if (office === null) throw new Error('not the leader');
  if (f === 'write') return void (await replicate(key, value));
  const current = office.records.get(key)?.value ?? null;
  // A record from an earlier epoch may be on a minority only, so it is stored again before anybody sees it.
  const stored = office.stored.get(key) ?? (bug === 'inherited-not-stored' ? null : replicate(key, current));
  const mine = office;
  await Promise.all([stored, ask('follow', office.epoch)]).catch((error) => {
    if (office === mine) office = null;
    throw error;
  });
  return current;
}

const forward = (...operation) => nodes[Math.max(0, promised()) % nodes.length].call('lead', ...operation);
const methods = {
  follow,
  lead,
  vote(epoch) {
    follow(epoch);
    return [...journal.map].filter(([key]) => key !== 'epoch');
  },
  store(key, record) {
    const isNews = isNewer(record, journal.map.get(key));
    if (!(bug === 'epoch-checked-per-key' && isNews)) follow(record.epoch);
    if (isNews) journal.set(key, record);
  },
  read: (key) => forward('read', key),
  write: (key, value) => forward('write', key, value),
};
const nodes = joinCluster(methods);

setInterval(() => {
  const mine = office;
  if (mine !== null)
    ask('follow', mine.epoch).catch(() => {
      if (office === mine) office = null;
    });
  else if (performance.now() - heardAt > ELECTION_MS + 150 * me + 200 * Math.random()) campaign().catch(() => {});
}, 100);
