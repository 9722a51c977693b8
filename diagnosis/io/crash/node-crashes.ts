/** Divides each node's storage calls at its crashes. */

import { CLOCK_SLACK_NS, type IoEvent, type IoRecord, type StorageEvent } from '../../../history/io-events.ts';
import { countLeading } from '../../../history/lists.ts';
import type { TrialRecord } from '../../record.ts';

/** A stop of a node, after which it was started again. */
export interface NodeCrash {
  readonly node: string;
  readonly cause: NodeRun['endedBy'];
  readonly at: number;
  readonly restartedAt: number;
  /** The runs of the node that ended in the crash, and that followed it. */
  readonly before: NodeRun;
  readonly after: NodeRun;
}

export interface NodeRun {
  readonly startedAt: number;
  /** Each is Infinity if it never happened. */
  readonly servedAt: number;
  readonly exitedAt: number;
  readonly endedBy: 'kill' | 'power-cut' | 'closing' | 'exit';
  /** Whether Ordeal caused or allowed the exit. */
  readonly wasStopped: boolean;
  readonly calls: readonly StorageEvent[];
}

export const isStorageEvent = (event: IoEvent): event is StorageEvent => 'file' in event;

/** A later power cut may undo what this crash has kept. */
export const isUndoneBy = ({ at, restartedAt }: NodeCrash, event: IoEvent): boolean =>
  'lost' in event && event.lost.at >= at - CLOCK_SLACK_NS && event.lost.at <= restartedAt;

/** In order of time. */
export function listNodeCrashes(record: TrialRecord, io: IoRecord): NodeCrash[] {
  const nodes = new Set(record.nodeEvents.map(({ node }) => node));
  const crashes = [...nodes].flatMap((node) => {
    const events = io.events.filter((event) => event.node === node);
    const runs = listRuns(record, node, events);
    return runs.flatMap((before, index): NodeCrash[] => {
      const after = runs[index + 1];
      if (after === undefined) return [];
      const at = Math.min(before.exitedAt, after.startedAt);
      return [{ node, cause: before.endedBy, at, restartedAt: after.startedAt, before, after }];
    });
  });
  return crashes.sort((a, b) => a.at - b.at);
}

function listRuns({ nodeEvents }: TrialRecord, node: string, events: readonly IoEvent[]): NodeRun[] {
  const calls = events.filter(isStorageEvent);
  const kills = events.filter((event) => event.kind === 'kill');
  const own = nodeEvents.filter((event) => event.node === node);
  const starts = own.filter(({ kind }) => kind === 'started');
  return starts.map((start, index) => {
    const next = starts[index + 1];
    const during = own.slice(own.indexOf(start), next && own.indexOf(next));
    const exit = during.find(({ kind }) => kind === 'exited');
    const wasStopped = exit?.detail?.asked === true;
    const kill = exit && kills.find(({ at }) => Math.abs(at - exit.at) <= CLOCK_SLACK_NS);
    // A program runs ahead, so its last calls may have a later time than an immediate restart.
    const callCount = countLeading(
      calls,
      ({ at, number }) => at < (next?.at ?? Infinity) || number < (kill?.number ?? 0),
    );
    // When one program of a node exits, the others are killed.
    const abruptEnd = !kill || !wasStopped ? 'exit' : kill.isPowerCut ? 'power-cut' : 'kill';
    return {
      startedAt: start.at,
      servedAt: during.find(({ kind }) => kind === 'serving')?.at ?? Infinity,
      exitedAt: exit?.at ?? Infinity,
      endedBy: exit?.detail?.closed ? 'closing' : abruptEnd,
      wasStopped,
      calls: calls.splice(0, callCount),
    };
  });
}
