/**
 * Describes the unsynced data that a power cut dropped before a violation. A power fault's evidence has one record for
 * each node that was cut, with the `files` that lost data and the directory changes that were `undone`.
 */

import type { Json } from '../../../history/operation.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { fieldOf } from '../../json-field.ts';
import { formatDuration, formatTime } from '../../times.ts';
import { joinWithAnd, pluralize, truncateMiddle } from '../../wording.ts';
import { IN_FLIGHT_NS, strikeTimeOf } from '../faults/crash-points.ts';
import { rankAnomalies } from '../primary-anomaly.ts';
import type { TrialData } from '../trial-data.ts';

const NODES_NAMED_MAX = 3;
const CHANGE_NOUNS: { readonly [kind: string]: string } = {
  rename: 'rename',
  delete: 'deletion',
  create: 'creation',
  resize: 'change of size',
};
const UNSEEN_CALLS_NOTE = "Ordeal's disk does not see sync, syncfs or sync_file_range";
const UNSEEN_CALLS_WARNING = `${UNSEEN_CALLS_NOTE}: if the store relies on one of them, this loss may not be real. If it does not, give the system "syncsWithFsync: true".`;
const MAYBE_UNRELATED = 'A power cut dropped unsynced data earlier, which may be unrelated.';

/**
 * Sentences on what the likeliest cut dropped, and on the limits of that evidence. None if no cut came before a
 * violation.
 */
export function describePowerLoss(data: TrialData): string[] {
  const lossy = data.faults.filter((fault) => describeNodeLosses(fault).length > 0);
  const [anomaly] = data.trial.outcome === 'violation' && lossy.length > 0 ? rankAnomalies(data) : [];
  if (anomaly === undefined) return [];
  // The core holds the indexes of the operations that prove the anomaly. It is empty for a crash or an outage.
  const core = new Set(anomaly.core);
  const coreEndTimes = data.operations.flatMap((operation) =>
    core.has(operation.index) ? (operation.completedAt ?? operation.invokedAt) : [],
  );
  const cuts = lossy.filter(({ startedAt }) => startedAt <= Math.max(anomaly.at, ...coreEndTimes));
  // A cut that was timed to a system call (it has a strike time) may come before the write's answer arrives.
  const writtenAt = Math.min(...coreEndTimes) - (cuts.some((fault) => strikeTimeOf(fault) !== null) ? IN_FLIGHT_NS : 0);
  // A write is lost in the first cut after it. For a crash or an outage, the latest cut is the suspect.
  const cutsAfterWrite = cuts.filter((fault) => Number(fieldOf(cutsOf(fault)[0] ?? null, 'at')) >= writtenAt);
  const hitsAllNodes = ({ targets }: FaultRecord): boolean => targets.length >= data.trial.nodes.length;
  const cut = cutsAfterWrite.find(hitsAllNodes) ?? cutsAfterWrite[0] ?? cuts.at(-1);
  if (cut === undefined) return [];
  const { syncs: declaredSyncs, simulated } = data.trial.provenance;
  // The simulator sees every kind of sync.
  const sawAllSyncs = declaredSyncs !== undefined || simulated === 'servers';
  if (core.size > 0) {
    const losses = findNodeLosses(cut).slice(0, NODES_NAMED_MAX);
    const isSure = sawAllSyncs || losses.every(({ usesFsync }) => usesFsync);
    return [...losses.map(({ sentence }) => sentence), ...(isSure ? [] : [UNSEEN_CALLS_WARNING])];
  }
  const failing = [...asList(anomaly.facts.nodes ?? null), fieldOf(anomaly.facts.detail ?? null, 'node')];
  return [
    ...describeNodeLosses(cut, failing).slice(0, NODES_NAMED_MAX),
    sawAllSyncs ? MAYBE_UNRELATED : `${MAYBE_UNRELATED} ${UNSEEN_CALLS_NOTE}.`,
  ];
}

/** What each node lost in this fault. */
export function describeNodeLosses(fault: FaultRecord, nodes: readonly Json[] = fault.targets): string[] {
  return findNodeLosses(fault, nodes).map(({ sentence }) => sentence);
}

/** Names the files from which a simulated cut dropped nothing, because they were written through mmap. */
export function describeSparedFiles(fault: FaultRecord): string[] {
  const paths = new Set(cutsOf(fault).flatMap((cut) => asList(fieldOf(cut, 'unseen')).map(formatPath)));
  if (paths.size === 0) return [];
  const names = joinWithAnd(paths.size > 2 ? [...[...paths].slice(0, 2), 'other files'] : [...paths]);
  return [`The cut spared ${names}, because the simulator does not see writes through a mapping.`];
}

interface NodeLoss {
  readonly sentence: string;
  /** The store was seen to use fsync on what it lost, so it does not rely on a call that the disk cannot see. */
  readonly usesFsync: boolean;
}

function findNodeLosses(fault: FaultRecord, nodes: readonly Json[] = fault.targets): NodeLoss[] {
  return cutsOf(fault).flatMap((cut): NodeLoss[] => {
    const node = fieldOf(cut, 'node');
    const lost = fieldOf(cut, 'lost');
    if (!nodes.includes(node)) return [];
    const when = `the power cut at ${formatTime(Number(fieldOf(cut, 'at')))}`;
    const files = asList(fieldOf(lost, 'files'));
    const undone = asList(fieldOf(lost, 'undone'));
    const [change = null] = undone;
    if (fieldOf(change, 'onlyFileSynced') === true) {
      // The next version of the temporary file is lost too, which is harmless.
      const [other] = files.filter((file) => fieldOf(file, 'path') !== fieldOf(change, 'path'));
      const also = other === undefined ? '' : ` It also lost ${describeLostBytes(other)}.`;
      const sentence = `${node} lost ${describeDirectoryChange(change)} in ${when}: it had synced the file, but not the directory.${also}`;
      return [{ sentence, usesFsync: true }];
    }
    if (files[0] !== undefined) {
      // Don't mention the undone creation of a file whose lost data is mentioned already.
      const paths = files.map((file) => fieldOf(file, 'path'));
      const otherChanges = undone.filter(
        (entry) => fieldOf(entry, 'kind') !== 'create' || !paths.includes(fieldOf(entry, 'path')),
      );
      const also =
        otherChanges.length === 0 ? '' : ` It also lost ${listFirstTwo(otherChanges.map(describeDirectoryChange))}.`;
      // A single sync may only belong to the file's creation, so it takes two to show that the store uses fsync.
      return [
        {
          sentence: `${node} lost ${describeLostData(files, when)}.${also}`,
          usesFsync: Number(fieldOf(files[0], 'syncs')) > 1,
        },
      ];
    }
    // Older records only count the changes.
    const count = Number(fieldOf(lost, 'directoryChanges'));
    if (change === null && count === 0) return [];
    const what =
      change === null
        ? pluralize(count, 'unsynced directory change')
        : listFirstTwo(undone.map(describeDirectoryChange));
    return [{ sentence: `${node} lost ${what} in ${when}.`, usesFsync: false }];
  });
}

function describeLostData([file = null, other, ...rest]: readonly Json[], when: string): string {
  const agoMs = fieldOf(file, 'syncedAgoMs');
  const synced =
    agoMs === null
      ? "not synced between the node's start and"
      : `last synced ${formatDuration(Number(agoMs) * 1e6)} before`;
  const also = other === undefined ? '' : `, and ${describeLostBytes(other)}${rest.length > 0 ? ', among others' : ''}`;
  return `${describeLostBytes(file)}, ${synced} ${when}${also}`;
}

function describeDirectoryChange(change: Json): string {
  const to = fieldOf(change, 'to');
  return `the ${CHANGE_NOUNS[String(fieldOf(change, 'kind'))]} of ${formatPath(fieldOf(change, 'path'))}${to === null ? '' : ` to ${formatPath(to)}`}`;
}

const listFirstTwo = (items: readonly string[]): string =>
  joinWithAnd(items.length > 2 ? [...items.slice(0, 2), 'other changes'] : items);

const formatPath = (path: Json): string => truncateMiddle(String(path), 80);

function cutsOf({ kind, effect }: FaultRecord): readonly Json[] {
  return kind === 'power' ? asList(fieldOf(effect, 'atBegin') ?? effect) : [];
}

const asList = (json: Json): readonly Json[] => (Array.isArray(json) ? json : []);

function describeLostBytes(file: Json): string {
  return `${formatBytes(Number(fieldOf(file, 'bytes')))} of ${formatPath(fieldOf(file, 'path'))}`;
}

function formatBytes(bytes: number): string {
  if (bytes < 1000) return pluralize(bytes, 'byte');
  return bytes < 1e6 ? `${Math.round(bytes / 1000)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}
