/**
 * A small store for bench/series/hunt.ts, in which `bug` selects a planted bug. It has an elected leader with epochs.
 * The leader collects the records of a majority when it takes over, and confirms each operation with a majority. An
 * epoch modulo the number of nodes is the index of its leader.
 */

import { awaitMajority, bug, joinCluster, nodeIndex, openJournal } from './node.mjs';

const ELECTION_MS = 600;
const journal = openJournal();
const promisedEpoch = () => journal.map.get('epoch') ?? -1;
const isNewer = (a, b) => b === undefined || (a.epoch - b.epoch || a.sequence - b.sequence) > 0;
const callMajority = (...call) => awaitMajority(nodes.map((node) => node.call(...call)));
/** While this node leads: its epoch, and for each key the latest record. */
let leadership = null;
let leaderContactAt = performance.now() - ELECTION_MS;

function follow(epoch) {
  if (epoch < promisedEpoch()) throw new Error('old epoch');
  if (epoch > promisedEpoch()) journal.set('epoch', epoch);
  if (leadership?.epoch !== epoch) leadership = null;
  leaderContactAt = performance.now();
}

async function campaign() {
  const epoch = (Math.floor(promisedEpoch() / nodes.length) + 1) * nodes.length + nodeIndex;
  const ownVote = methods.vote(epoch);
  const votes = await awaitMajority(
    nodes.map(async (node, at) => (at === nodeIndex ? ownVote : node.call('vote', epoch))),
  );
  const records = new Map();
  const wins = bug === 'newest-by-sequence' ? (a, b) => a.sequence > (b?.sequence ?? 0) : isNewer;
  for (const [key, record] of votes.flat()) if (wins(record, records.get(key))) records.set(key, record);
  if (promisedEpoch() === epoch) leadership = { epoch, records, sequence: 0, stored: new Map() };
}

function replicate(key, value) {
  const record = { epoch: leadership.epoch, sequence: ++leadership.sequence, value };
  const stored = callMajority('store', key, record);
  leadership.records.set(key, record);
  leadership.stored.set(key, stored);
  return stored;
}

async function lead(f, key, value) {
  if (leadership === null) throw new Error('not the leader');
  if (f === 'write') return void (await replicate(key, value));
  const current = leadership.records.get(key)?.value ?? null;
  // A record from an earlier epoch may be on a minority only, so it is stored again before anybody sees it.
  const stored = leadership.stored.get(key) ?? (bug === 'inherited-not-stored' ? null : replicate(key, current));
  const leadershipAtStart = leadership;
  await Promise.all([stored, callMajority('follow', leadership.epoch)]).catch((error) => {
    if (leadership === leadershipAtStart) leadership = null;
    throw error;
  });
  return current;
}

const forward = (...operation) => nodes[Math.max(0, promisedEpoch()) % nodes.length].call('lead', ...operation);
const methods = {
  follow,
  lead,
  vote(epoch) {
    follow(epoch);
    return [...journal.map].filter(([key]) => key !== 'epoch');
  },
  store(key, record) {
    const isNewerRecord = isNewer(record, journal.map.get(key));
    if (!(bug === 'epoch-checked-per-key' && isNewerRecord)) follow(record.epoch);
    if (isNewerRecord) journal.set(key, record);
  },
  read: (key) => forward('read', key),
  write: (key, value) => forward('write', key, value),
};
const nodes = joinCluster(methods);

setInterval(() => {
  const leadershipAtStart = leadership;
  if (leadershipAtStart !== null)
    callMajority('follow', leadershipAtStart.epoch).catch(() => {
      if (leadership === leadershipAtStart) leadership = null;
    });
  else if (performance.now() - leaderContactAt > ELECTION_MS + 150 * nodeIndex + 200 * Math.random())
    campaign().catch(() => {});
}, 100);
