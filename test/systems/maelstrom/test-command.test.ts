/** From the flags of `ordeal maelstrom test` to a verdict, for each of its workloads. */

import { describe, expect, it } from 'vitest';
import { buildChallengeSpec } from './nodes/challenge-spec.ts';
import { runVirtualNodes } from './nodes/virtual-nodes.ts';

const CUT = '--nemesis partition';
const BUSY = '--concurrency 4n --latency 5 --key-count 1';
const AVAILABLE = `${CUT} --availability total --consistency-models read-committed`;

describe('ordeal maelstrom test', () => {
  it.each([
    ['g-set', 'none', CUT, /^Pass/],
    ['g-set', 'no-retries', CUT, /^Element did not spread/],
    ['g-counter', 'none', CUT, /^Pass/],
    ['g-counter', 'ignores-conflicts', BUSY, /^Count too low/],
    ['pn-counter', 'none', '', /^Pass/],
    ['pn-counter', 'ignores-sign', '', /^Count too high/],
    ['echo', 'none', '--node-count 1 --concurrency 1', /^Pass/],
    ['echo', 'none', '--node-count 1 --rate 0 --time-limit 0.2', /^Vacuous: no operation/],
    ['echo', 'garbles', '--node-count 1', /came back as/],
    ['echo', 'stranger', '--node-count 1', /^Protocol error.*to "n7", which does not exist/],
    ['unique-ids', 'none', AVAILABLE, /^Pass/],
    ['unique-ids', 'refuses', AVAILABLE, /^Too little availability/],
    ['unique-ids', 'request-id', '', /^Id given out twice/],
    ['kafka', 'none', '', /^Pass/],
    ['kafka', 'ignores-conflicts', BUSY, /at offset/],
    ['kafka', 'miscommits', '', /^Offset that nobody committed/],
    ['lin-kv', 'none', CUT, /^Pass/],
    ['lin-kv', 'never-matches', '', /compare-and-set/],
    ['lin-kv', 'says-absent', BUSY, /compare-and-set/],
    ['txn-list-append', 'none', '', /^Pass/],
    ['txn-list-append', 'alone', '', /client \d/],
    ['txn-rw-register', 'none', AVAILABLE, /^Pass/],
    ['txn-rw-register', 'aborts-late', '--consistency-models read-committed', /^Aborted read/],
  ])('judges %s with the flaw: %s %s', async (workload, flaw, flags, expected) => {
    const { sentence, verdict } = await runVirtualNodes(await buildChallengeSpec(workload, flags, flaw));
    expect(sentence).toMatch(expected);
    expect(verdict.outcome === 'violation').toBe(flaw !== 'none');
  });
});
