/**
 * Tick handling in the core. Ticks before the next timeout only advance counters, so they may be delivered late and in
 * one call. The caller therefore needs no timer per tick.
 */

import { notifyRemovedNodes, tickChange, ticksUntilChangeDue } from './change.ts';
import type { Core } from './core.ts';
import { checkQuorum, tickElection } from './election.ts';
import { tickReads } from './read-index.ts';
import { dropObsoleteChunks } from './snapshots.ts';
import { tickTransfer } from './transfer.ts';

/** `count` ticks of the node's own clock have passed. */
export function advanceTicks(core: Core, count: number): void {
  core.now += count;
  core.electionElapsed += count;
  core.ticksSinceLeader += count;
  appendDelayedProposals(core);
  dropObsoleteChunks(core);
  if (core.role === 'leader') tickLeader(core, count);
  else {
    tickElection(core);
    if (core.forwarded.size > 0) tickReads(core, count);
  }
}

/**
 * Ticks until the next timeout (at least 1), unless another event comes first. Earlier ticks can be batched: for every
 * `a` below this value, `advanceTicks(a)` followed by `advanceTicks(b)` equals `advanceTicks(a + b)`.
 */
export function ticksUntilDue(core: Core): number {
  const { heartbeatTicks, electionTicks } = core.options;
  let due: number;
  if (core.role === 'leader') {
    due = Math.min(heartbeatTicks - core.heartbeatElapsed, electionTicks - core.quorumElapsed);
    if (core.transferTo !== null) due = Math.min(due, electionTicks - core.transferElapsed);
    if (core.catchUp !== null) due = Math.min(due, ticksUntilChangeDue(core, core.catchUp));
  } else {
    due = Math.min(
      core.electionTimeout - core.electionElapsed,
      core.forwarded.ticksUntilDue(heartbeatTicks, 2 * electionTicks),
    );
  }
  return core.delayedProposals.length > 0 ? 1 : Math.max(1, due);
}

function tickLeader(core: Core, count: number): void {
  core.heartbeatElapsed += count;
  if (core.heartbeatElapsed >= core.options.heartbeatTicks) {
    core.heartbeatElapsed = 0;
    core.heartbeatDue = true;
    core.flushNeeded = true;
  }
  tickTransfer(core, count);
  tickChange(core, count);
  core.quorumElapsed += count;
  if (core.quorumElapsed < core.options.electionTicks) return;
  core.quorumElapsed = 0;
  notifyRemovedNodes(core);
  checkQuorum(core);
}

/** Only a planted bug delays proposals; the term may have changed since. */
function appendDelayedProposals(core: Core): void {
  if (core.delayedProposals.length === 0) return;
  for (const { term, data } of core.delayedProposals)
    core.append([{ index: core.log.lastIndex + 1, term, kind: 'command', data }]);
  core.delayedProposals = [];
  core.flushNeeded = true;
}
