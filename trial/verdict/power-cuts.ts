/**
 * Whether power cuts reached the store's data. A cut undoes all that a node has not synced in its directory. If a store
 * syncs nothing there and still loses nothing, then another node has repaired it, or the directory holds only a log.
 */

import { createGap, type Gap } from '../../history/gaps/gap.ts';
import type { FaultRecord, PowerCut } from '../../history/trial-records.ts';
import { dropsUnsynced } from '../../nemesis/lookup.ts';

const UNSYNCED = 'the nodes synced nothing in their directories';

const nodeCutsOf = ({ evidence }: FaultRecord): readonly PowerCut[] => evidence.cuts ?? [];

/** The cuts that took effect, if no node had synced anything before any of the trial's cuts. */
export function findUnsyncedCuts(faults: readonly FaultRecord[]): FaultRecord[] {
  const cuts = faults.filter(dropsUnsynced);
  const nodes = cuts.flatMap(nodeCutsOf);
  return nodes.length > 0 && nodes.every(({ syncs }) => syncs === 0) ? cuts.filter(({ tookEffect }) => tookEffect) : [];
}

/** For a trial that lost nothing: marks its cuts as without effect, unless surviving nodes explain that. */
export function markIneffectiveCuts(faults: readonly FaultRecord[], nodes: number): readonly FaultRecord[] {
  const cuts = findUnsyncedCuts(faults);
  const file = cuts.flatMap(nodeCutsOf).find(({ elsewhere }) => elsewhere)?.elsewhere;
  const hitAll = cuts.some((cut) => cut.targets.length >= nodes || cut.params.target === 'all');
  if (file === undefined && !hitAll) return faults;
  const noEffect = file
    ? `${UNSYNCED}, but wrote to ${file}, which no cut reaches`
    : `${UNSYNCED} and still lost nothing, so their data may be elsewhere`;
  const withoutEffect = { tookEffect: false, evidence: { noEffect } };
  return faults.map((fault) => (dropsUnsynced(fault) ? { ...fault, ...withoutEffect } : fault));
}

/** No cut reaches a file outside the node's directory, and a simulated one spares files with unseen writes. */
export function describeSparedFiles(faults: readonly FaultRecord[]): Gap[] {
  const [first, second, third] = new Set(faults.filter(dropsUnsynced).flatMap((fault) => fault.evidence.spared ?? []));
  return first ? [createGap('files-spared', `${first}${second ? ` and ${third ? 'other files' : second}` : ''}`)] : [];
}
