/**
 * A small store for bench/series/hunt.ts, in which `bug` selects a planted bug. Node 0 is a fixed primary, and the
 * replicas answer reads from cached copies. A write first invalidates every copy of its key.
 */

import { bug, joinCluster, nodeIndex, openJournal } from './node.mjs';

const journal = openJournal();
/** On the primary: how many writes of each key are under way. */
const writing = new Map();
/** On a replica: its copies, and how often each key was invalidated. */
const copies = new Map();
const invalidations = new Map();
const addToCount = (map, key, by) => map.set(key, (map.get(key) ?? 0) + by);

const nodes = joinCluster({
  invalidate(key) {
    copies.delete(key);
    addToCount(invalidations, key, 1);
  },
  fetch: (key) => ({ value: journal.map.get(key) ?? null, mayCopy: !writing.get(key) }),
  async write(key, value) {
    if (nodeIndex > 0) return nodes[0].call('write', key, value);
    addToCount(writing, key, 1);
    try {
      await Promise.all(nodes.map((node) => node.call('invalidate', key)));
      journal.set(key, value);
    } finally {
      if (bug === 'writing-is-a-flag') writing.delete(key);
      else addToCount(writing, key, -1);
    }
  },
  async read(key) {
    if (copies.has(key)) return copies.get(key);
    const before = invalidations.get(key);
    const { value, mayCopy } = await nodes[0].call('fetch', key);
    const isCurrent = bug === 'late-copy-kept' || invalidations.get(key) === before;
    if (nodeIndex > 0 && mayCopy && isCurrent) copies.set(key, value);
    return value;
  },
});
