/**
 * Whether power cuts reached the store's data. A cut undoes all that a node has not synced in its directory. If a store
 * syncs nothing there and still loses nothing, then another node has repaired it, or the directory holds only a log.
 */

import { faultEvidenceOf } from '../../checker/vacuous.ts';
import type { Json } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';

/** What a world saw of one node. Nodes that use Ordeal's own disk interface have neither field. */
interface NodeCut {
  /** How often the node had synced in its directory. */
  readonly syncs?: number;
  /** A file that it wrote outside its directory. */
  readonly elsewhere?: string;
}

const UNSYNCED = 'the nodes synced nothing in their directories';

const isPowerCut = ({ kind }: FaultRecord): boolean => kind === 'power';

const hitWholeRole = ({ asked: parameters }: FaultRecord): boolean => Object(parameters).drawn?.target === 'all';

function nodeCutsOf({ effect }: FaultRecord): readonly NodeCut[] {
  const { atBegin } = (effect ?? {}) as { atBegin?: Json };
  return Array.isArray(atBegin) ? (atBegin as NodeCut[]) : [];
}

/** The cuts that took effect, if no node had synced anything before any of the trial's cuts. */
export function findUnsyncedCuts(faults: readonly FaultRecord[]): FaultRecord[] {
  const cuts = faults.filter(isPowerCut);
  const nodes = cuts.flatMap(nodeCutsOf);
  return nodes.length > 0 && nodes.every(({ syncs }) => syncs === 0)
    ? cuts.filter(({ bit: tookEffect }) => tookEffect)
    : [];
}

/** For a trial that lost nothing: marks its cuts as without effect, unless surviving nodes explain that. */
export function markIneffectiveCuts(faults: readonly FaultRecord[], nodes: number): readonly FaultRecord[] {
  const cuts = findUnsyncedCuts(faults);
  const file = cuts.flatMap(nodeCutsOf).find(({ elsewhere }) => elsewhere)?.elsewhere;
  const hitAll = cuts.some((cut) => cut.targets.length >= nodes || hitWholeRole(cut));
  if (file === undefined && !hitAll) return faults;
  const noEffect = file
    ? `${UNSYNCED}, but wrote to ${file}, which no cut reaches`
    : `${UNSYNCED} and still lost nothing, so their data may be elsewhere`;
  const withoutEffect = { bit: false, effect: { whileItLasted: { noEffect } } };
  return faults.map((fault) => (isPowerCut(fault) ? { ...fault, ...withoutEffect } : fault));
}

/** No cut reaches a file outside the node's directory, and a simulated one spares files with unseen writes. */
export function describeSparedFiles(faults: readonly FaultRecord[]): string[] {
  const [first, second, third] = new Set(
    faults.filter(isPowerCut).flatMap((fault) => faultEvidenceOf(fault).spared ?? []),
  );
  return first ? [`power cuts spared ${first}${second ? ` and ${third ? 'other files' : second}` : ''}`] : [];
}
