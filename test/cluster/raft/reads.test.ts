import { describe, expect, it } from 'vitest';
import { ForwardedReads, LeaderReads } from '../../../cluster/raft/pending-reads.ts';

// This count limits pending reads. If it leaked, the node would eventually reject all reads.
describe('the count of pending reads', () => {
  it('drops at a follower on a response, a timeout, or the loss of the leader', () => {
    const reads = new ForwardedReads();
    const ask = (...contexts: number[]): number => {
      for (const context of contexts) reads.add(context);
      return reads.startBatch();
    };
    const first = ask(1, 2);
    ask(3);
    reads.add(4);
    expect(reads.size).toBe(4);
    expect(reads.completeBatch(first)).toEqual([1, 2]);
    expect(reads.completeBatch(first)).toEqual([]);
    expect(reads.size).toBe(2);
    expect(reads.tick(10, 5, 10, () => {})).toEqual([3]);
    expect(reads.size).toBe(1);
    expect(reads.close()).toEqual([4]);
    expect(reads.size).toBe(0);
  });

  it('drops at a leader when a heartbeat round confirms them', () => {
    const reads = new LeaderReads();
    const read = (context: number) => ({ from: null, context }) as const;
    reads.waiting.push(read(1), read(2));
    reads.begin(0, 7);
    reads.waiting.push(read(3));
    expect(reads.size).toBe(3);
    const released: number[] = [];
    reads.confirm(reads.round, (one) => released.push('context' in one ? one.context : -1));
    expect(released).toEqual([1, 2]);
    expect(reads.size).toBe(1);
    expect(reads.close()).toHaveLength(1);
    expect(reads.size).toBe(0);
  });
});
