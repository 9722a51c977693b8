/**
 * A small store for bench/series/hunt.ts, in which `bug` selects a planted bug. It has registers without a leader
 * (Attiya, Bar-Noy and Dolev): every operation queries a majority, then stores at a majority.
 */

import { randomUUID } from 'node:crypto';
import { fdatasync } from 'node:fs';
import { awaitMajority, bug, joinCluster, openJournal } from './node.mjs';

const journal = openJournal(bug === 'sync-not-awaited' ? (file) => fdatasync(file, () => {}) : undefined);
const compareRecords = (a, b) => a.version - b.version || a.writer.localeCompare(b.writer);
const get = (key) => journal.map.get(key) ?? { version: 0, writer: '', value: null };
const callMajority = (...call) => awaitMajority(nodes.map((node) => node.call(...call)));

const nodes = joinCluster({
  get,
  store(key, record) {
    if (compareRecords(record, get(key)) > 0) journal.set(key, record);
  },
  async write(key, value) {
    const { version } = (await callMajority('get', key)).sort(compareRecords).at(-1);
    await callMajority('store', key, { version: version + 1, writer: randomUUID(), value });
  },
  async read(key) {
    const records = (await callMajority('get', key)).sort(compareRecords);
    const oldest = records[0];
    const newest = records.at(-1);
    const agree =
      bug === 'agreement-ignores-writer' ? oldest.version === newest.version : compareRecords(oldest, newest) === 0;
    if (agree) return newest.value;
    const repaired = callMajority('store', key, newest);
    if (bug === 'repair-not-awaited') repaired.catch(() => {});
    else await repaired;
    return newest.value;
  },
});
