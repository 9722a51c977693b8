/**
 * Finds the restarts that no kill or power cut accounts for. Ordeal also restarts nodes after a disk error, to damage
 * or erase their files, in a chase, and after they have exited. Each clears a node's memory, so it counts as a fault.
 * They are read from the nodes' events, so no code that restarts a node has to report it.
 */

import { type FaultRecord, NO_FAULT_DETAILS, type NodeEvent } from '../../history/trial-records.ts';
import {
  changesMembers,
  crashesOnly,
  dropsUnsynced,
  faultTraits,
  findBuiltInFault,
  stopsCleanly,
  strikesRepeatedly,
} from '../../nemesis/lookup.ts';
import { RESTART_TRAITS } from '../../nemesis/traits.ts';
import { type FaultPeriod, isDownAt } from './periods.ts';

/**
 * One period for each node and restart. They are numbered after the faults, and those that began within `toleranceNs`
 * for one reason share a number. `events` has each node's events, without its statuses.
 */
export function findRestarts(
  faults: readonly FaultRecord[],
  crashes: readonly FaultRecord[],
  events: ReadonlyMap<string, readonly NodeEvent[]>,
  toleranceNs: number,
): FaultPeriod[] {
  const found = [...events].flatMap(([node, own]) =>
    own.flatMap((start, position) => {
      const exit = own[position - 1];
      if (start.kind !== 'started' || exit?.kind !== 'exited' || isSimulatedCrash(exit)) return [];
      if (crashes.some((crash) => isDownAt(crash, node, exit.at))) return [];
      const wasKilled = isKill(exit);
      // A node that exited by itself may have been down for long, so only its start counts.
      const next = own[position + 1];
      const startedAt = wasKilled ? exit.at : start.at;
      const endedAt = !wasKilled && next?.kind === 'serving' ? next.at : start.at;
      const fault = findRestartingFault(faults, node, exit.at, wasKilled);
      const partOf = fault ? { index: fault.index, kind: fault.kind } : null;
      return [{ targets: [node], startedAt, endedAt, restart: { wasKilled, partOf } }];
    }),
  );
  found.sort((a, b) => a.startedAt - b.startedAt);
  let index = faults.reduce((last, fault) => Math.max(last, fault.index), -1);
  return found.map((period, position) => {
    const previous = found[position - 1];
    const isTogether =
      previous?.restart.wasKilled === period.restart.wasKilled &&
      previous.restart.partOf?.index === period.restart.partOf?.index &&
      period.startedAt - previous.startedAt <= toleranceNs;
    if (!isTogether) index++;
    return { ...NO_FAULT_DETAILS, ...period, index, kind: 'restart', traits: RESTART_TRAITS, tookEffect: true };
  });
}

/** A failing disk is healed before its node is restarted, although the fault's record lasts until the node serves. */
export function endAtRestart(period: FaultPeriod, restarts: readonly FaultPeriod[]): FaultPeriod {
  if (period.traits.files !== 'failing' || period.endedAt === null) return period;
  const last = restarts.findLast(({ restart }) => restart?.wasKilled && restart.partOf?.index === period.index);
  return last ? { ...period, endedAt: last.startedAt } : period;
}

/** Apart from the nemesis's faults, the simulator crashes nodes between two steps. */
export const isSimulatedCrash = ({ kind, detail }: NodeEvent): boolean => kind === 'exited' && detail?.code === 'crash';

/**
 * The simulator's own crashes of a node, each until its restart. A trial may have hundreds, so they are not among its
 * periods.
 */
export function findSimulatedCrashes(events: readonly NodeEvent[], node: string): FaultPeriod[] {
  const own = events.filter((event) => event.node === node && (event.kind === 'started' || isSimulatedCrash(event)));
  return own.flatMap((exit, position) => {
    if (!isSimulatedCrash(exit)) return [];
    const { name: kind, traits } = findBuiltInFault(exit.detail?.lostPower ? dropsUnsynced : crashesOnly);
    const times = { startedAt: exit.at, endedAt: own[position + 1]?.at ?? null };
    return [{ ...NO_FAULT_DETAILS, ...times, index: -1, kind, traits, targets: [node], tookEffect: true }];
  });
}

/** An exit that Ordeal only permitted is `asked` too, but has a reason. */
const isKill = ({ detail }: NodeEvent): boolean =>
  detail?.code === 'SIGKILL' || (detail?.asked === true && detail.reason === undefined);

function findRestartingFault(faults: readonly FaultRecord[], node: string, exitedAt: number, wasKilled: boolean) {
  const active = faults.filter(({ startedAt, endedAt }) => startedAt <= exitedAt && exitedAt <= (endedAt ?? Infinity));
  const onNode = active.filter(({ targets }) => targets.includes(node));
  const failingDisk = onNode.find((fault) => faultTraits(fault).files === 'failing');
  const damage = onNode.find((fault) => faultTraits(fault).members === 'replaced');
  if (!wasKilled || failingDisk?.evidence.restarted?.length) return damage ?? failingDisk;
  return (
    damage ?? onNode.find(stopsCleanly) ?? active.find(strikesRepeatedly) ?? active.find(changesMembers) ?? failingDisk
  );
}
