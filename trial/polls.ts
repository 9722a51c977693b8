/**
 * Completes the record of polled roles when a trial ends. While it runs, only changes are recorded, because anything
 * more would alter a simulation's trace. That shows when a role was first seen, but not how long it held. So this adds
 * the last poll that repeated each role, and the answers to one final poll.
 */

import { countLeading } from '../history/lists.ts';
import { MS } from '../history/time-units.ts';
import { isPolledStatus, type NodeEvent } from '../history/trial-records.ts';
import type { SystemRun, TrialSystem } from '../systems/running-system.ts';
import type { PolledStatus, PollSummary } from '../world/operator.ts';

const FINAL_POLL_TIMEOUT_NS = 500 * MS;

/** Faults and checks take every node that does not lead for a follower. The record says only what is known. */
export function toRecordedEvent(event: NodeEvent, system: Pick<TrialSystem, 'reportsOnlyLeadership'>): NodeEvent {
  const isAssumed = event.role === 'follower' && system.reportsOnlyLeadership?.(event.node);
  return isAssumed ? { ...event, role: 'not leading' } : event;
}

export class PollRecord {
  /** The recorded events that end a role. */
  readonly #changes: NodeEvent[] = [];

  onNodeEvent(event: NodeEvent): void {
    if (event.kind === 'started' || event.kind === 'exited' || isPolledStatus(event)) this.#changes.push(event);
  }

  /** Lets time pass for the final poll, and returns the events to add. */
  async finish({ system: { operator, world }, advance }: SystemRun): Promise<NodeEvent[]> {
    if (operator.finishPolls === undefined || !this.#changes.some(isPolledStatus)) return [];
    const endedAt = world.clock.now();
    let events: NodeEvent[] | undefined;
    // The system file may be blocked, so that its own timeout never fires.
    const cancel = world.clock.after(2 * FINAL_POLL_TIMEOUT_NS, () => {
      events ??= [];
    });
    try {
      operator.finishPolls(FINAL_POLL_TIMEOUT_NS, ({ repeats, final }) => {
        events = [
          ...this.#selectRepeats(repeats, endedAt),
          ...final.map((status) => toEvent(status, world.clock.now())),
        ];
      });
      await advance(
        () => events !== undefined,
        () => {},
      );
    } catch {
      // A simulation that has broken down cannot go on. Its roles then stay unconfirmed, and its verdict stands.
    }
    cancel();
    return events ?? [];
  }

  #selectRepeats(repeats: PollSummary['repeats'], endedAt: number): NodeEvent[] {
    const changesByNode = Map.groupBy(
      this.#changes.toSorted((a, b) => a.at - b.at),
      ({ node }) => node,
    );
    return repeats.flatMap(({ status, askedAgoNs }) => {
      const changes = changesByNode.get(status.node) ?? [];
      const timesByChange = Map.groupBy(
        askedAgoNs.map((agoNs) => endedAt - agoNs),
        (askedAt) => changes[countLeading(changes, ({ at }) => at < askedAt) - 1],
      );
      return [...timesByChange].flatMap(([change, times]) =>
        selectTimes(status, change, times).map((at) => toEvent(status, at)),
      );
    });
  }
}

/** Of the polls that were sent after `change` and before the next one, those that bound the role. */
function selectTimes(
  { role, term }: PolledStatus,
  change: NodeEvent | undefined,
  askedAt: readonly number[],
): number[] {
  // A node that restarted between two polls may be back in its old role, which is not recorded as a change. Its first
  // answer had arrived when the second poll was sent.
  if (change?.kind === 'started') return [...askedAt.slice(1, 2), ...askedAt.slice(2).slice(-1)];
  return change?.kind === 'status' && change.role === role && change.term === term ? askedAt.slice(-1) : [];
}

function toEvent({ node, role, term, group }: PolledStatus, at: number): NodeEvent {
  const detail = { addedAtEnd: true, ...(group !== '' && { group }) };
  return { at, node, kind: 'status', role, term, commitIndex: null, appliedIndex: null, detail };
}
