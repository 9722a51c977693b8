import { describe, expect, it } from 'vitest';
import type { AppendEntries } from '../../../cluster/raft/messages.ts';
import { DEFAULT_TIMING } from '../../../cluster/replica/options.ts';
import { MS } from '../../../history/time-units.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { MemoryCluster } from './memory-cluster.ts';

/** A leader that gets no acknowledgements. `sent` has the number of entries in each of its messages to one follower. */
function unacknowledged() {
  const cluster = new MemoryCluster(3, { batching: true });
  cluster.openSession('first');
  const leader = cluster.leader();
  const follower = leader === 'n1' ? 'n2' : 'n1';
  const sent: number[] = [];
  cluster.passes = (_from, to, frame) => {
    if (to === follower && frame.type === 'append') sent.push((frame as AppendEntries).entries.length);
    return frame.type !== 'append-reply';
  };
  const write = (count: number): void => {
    for (let at = 0; at < count; at++) cluster.send(leader, { kind: 'open-session', nonce: `${cluster.now} ${at}` });
    cluster.run(MS);
  };
  return { cluster, follower, sent, write };
}

describe('a leader that batches', () => {
  it('sends commands that arrive together in one message, and pipelines the next batch', () => {
    const { sent, write } = unacknowledged();
    write(3);
    write(3);
    expect(sent).toEqual([3, 3]);
  });

  it('lets a small batch grow behind a large one, for at most a tick', () => {
    const { cluster, sent, write } = unacknowledged();
    for (const count of [5, 1, 1]) write(count);
    expect(sent).toEqual([5]);
    cluster.run(DEFAULT_TIMING.tickNs - MS);
    expect(sent).toEqual([5, 2]);
  });

  it("sends no extra message to confirm a follower's read", () => {
    const { cluster, follower, sent, write } = unacknowledged();
    write(2);
    cluster.send(follower, { kind: 'read', command: { f: 'get', key: 'k' } });
    cluster.run(2 * MS);
    write(2);
    expect(sent).toEqual([2, 2]);
  });

  it('answers a lone client as soon as it would without batching', () => {
    const [batched, unbatched] = [true, false].map((batching) => {
      const cluster = new MemoryCluster(3, { batching });
      cluster.openSession('only');
      for (const node of cluster.nodes.keys()) expect(cluster.read(node, 'k').ok).toBe(true);
      return cluster.now;
    });
    expect(batched).toBe(unbatched);
  });
});

it.each([
  [[], 'pass'],
  [['follower-read'], 'violation'],
  [['leader-local-read'], 'violation'],
  [['ack-at-append'], 'violation'],
])('with batching and clients that keep their leader, the history of bugs %j is a %s', async (bugs, outcome) => {
  const tuned = { batching: true, clientsKeepLeader: true, readers: true, check: { invariants: bugs.length === 0 } };
  const spec = parseSpec({ seed: 3, world: 'simulator', bursts: true, timeMs: 10_000, bugs, ...tuned });
  expect((await simulateTrial(spec, { details: false })).verdict.outcome).toBe(outcome);
});
