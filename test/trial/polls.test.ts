/** A played node changes its role, restarts, pauses and misses polls. What reports show must agree with what it was. */

import { expect, it } from 'vitest';
import { buildNodeSpans, nodeStateAt } from '../../diagnosis/nodes/timeline.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { draws } from '../../runtime/draw.ts';
import type { SystemRun } from '../../systems/running-system.ts';
import { PollRecord } from '../../trial/polls.ts';
import type { Operator, PolledStatus } from '../../world/operator.ts';
import { event } from '../reports/records.ts';

const END = 400;
const POLL_EVERY = 5;

/** Terms begin again at a restart, so that polls on both sides of it may agree. */
function play(seed: number) {
  const draw = draws(seed, 'polls');
  const events: NodeEvent[] = [];
  const repeats: { status: PolledStatus; askedAgoNs: number[] }[] = [];
  const terms: number[] = [];
  let term = 1;
  let isPaused = false;
  const getStatus = () => ({ node: 'n1', role: term % 2 ? 'follower' : 'leader', term, group: '' });
  for (let at = 0; at < END; at++) {
    const record = (kind: NodeEvent['kind'], fields = {}) => events.push({ ...event(0, 'n1', kind), at, ...fields });
    const chance = draw(at, 0) % 50;
    if (at % POLL_EVERY === 0) {
      const last = repeats.at(-1);
      const isAnswered = !isPaused && chance >= 10;
      if (isAnswered && last?.status.term === term) last.askedAgoNs.push(END - at);
      else if (isAnswered) {
        record('status', getStatus());
        repeats.push({ status: getStatus(), askedAgoNs: [] });
      }
    } else if (chance === 0) {
      record('exited');
      record('started');
      term = 1;
      isPaused = false;
    } else if (chance === 1 || (isPaused && chance < 10)) {
      isPaused = !isPaused;
      record(isPaused ? 'paused' : 'resumed');
    } else if (chance === 2) term++;
    terms.push(term);
  }
  return { events, terms, summary: { repeats, final: isPaused ? [] : [getStatus()] } };
}

function finish(events: readonly NodeEvent[], finishPolls: Operator['finishPolls']): Promise<NodeEvent[]> {
  const record = new PollRecord();
  for (const recorded of events) record.onNodeEvent(recorded);
  const system = { operator: { finishPolls }, world: { clock: { now: () => END, after: () => () => {} } } };
  return record.finish({ system, advance: async () => {} } as unknown as SystemRun);
}

it('shows only roles that the node had, and shows them most of the time', async () => {
  const seeds = 100;
  let knownCount = 0;
  for (let seed = 0; seed < seeds; seed++) {
    const { events, terms, summary } = play(seed);
    const spans = buildNodeSpans([...events, ...(await finish(events, (_, done) => done(summary)))], END);
    // Earlier versions stored only the changes.
    for (const shown of [spans, buildNodeSpans(events, END)]) {
      const wrongAt = terms.findIndex((term, at) => (nodeStateAt(shown, 'n1', at)?.term ?? term) !== term);
      expect({ seed, wrongAt }).toEqual({ seed, wrongAt: -1 });
    }
    knownCount += terms.filter((_, at) => nodeStateAt(spans, 'n1', at)?.role).length;
    const last = spans.get('n1')?.at(-1);
    expect({ to: last?.to, term: last?.term ?? last?.gap?.after?.term }).toEqual({
      to: END,
      term: summary.final[0]?.term,
    });
  }
  expect(knownCount).toBeGreaterThan((seeds * END) / 2);
});
