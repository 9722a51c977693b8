/**
 * Scenarios in which no election may happen. They run alone, because a leader that is starved of processor time is
 * rightly deposed.
 */

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ELECTION_MS, type ProcessCluster, startProcessCluster, TIMEOUT_MS } from './process-cluster.ts';

describe('lab P: a stable leader on five real processes', () => {
  let cluster: ProcessCluster;
  let leader: string;
  let term: number;

  beforeAll(async () => {
    cluster = await startProcessCluster(4000);
  });
  beforeEach(async () => {
    await cluster.restore();
    leader = await cluster.leader();
    term = await cluster.termMax();
  });
  afterEach(async () => {
    expect(cluster.failures).toEqual([]);
    expect(await cluster.termMax()).toBe(term);
  });
  afterAll(() => cluster.stop());

  it('InitialElection: one leader is elected; terms agree, and stay constant as long as nothing fails', async () => {
    const terms = async () => new Set((await cluster.statuses()).map((status) => status.term));
    expect(await terms()).toEqual(new Set([term]));
    expect(term).toBeGreaterThanOrEqual(1);
    await cluster.run(2 * ELECTION_MS);
    expect(await terms()).toEqual(new Set([term]));
    expect(await cluster.leader()).toBe(leader);
  });

  it('BasicAgree: each of three values is applied by all at exactly the next index', async () => {
    const agree = () => cluster.agree(5, cluster.value(), TIMEOUT_MS);
    const before = await agree();
    for (const next of [1, 2, 3]) {
      expect(await agree()).toBe(before + next);
      expect(await cluster.commitMax()).toBe(before + next);
    }
  });

  it('ReElection: a leader that is cut off is replaced and returns as a follower', async () => {
    await cluster.cut(leader);
    const successor = await cluster.leader(cluster.others(leader));
    term = await cluster.termMax();
    await cluster.heal();
    expect(await cluster.leader()).toBe(successor);
    expect(await cluster.statuses([leader])).toMatchObject([{ role: 'follower' }]);
  });

  it('FollowerFailure: commits continue with two followers cut off', async () => {
    await cluster.cut(...cluster.others(leader).slice(2));
    await cluster.agree(3);
    expect(await cluster.leaders()).toEqual([leader]);
  });
});
