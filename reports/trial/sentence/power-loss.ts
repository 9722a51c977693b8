/**
 * Describes the unsynced data that a power cut dropped before a violation. A power fault's evidence has one record for
 * each node that was cut, with the `files` that lost data and the directory changes that were `undone`. A cut
 * nearly always drops something, so the data is only listed, unless the missing value was seen in it.
 */

import { diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { cutsOf, hasDroppedData } from '../../../diagnosis/faults/crashes.ts';
import { needsPowerCut } from '../../../diagnosis/faults/needed.ts';
import { choosePowerCut, findKillBeforeSync } from '../../../diagnosis/faults/power-cuts.ts';
import { undidMissedValue } from '../../../diagnosis/io/diagnose-events.ts';
import { findDroppedCopies } from '../../../diagnosis/io/dropped-copies.ts';
import { listFailingNodes } from '../../../diagnosis/record.ts';
import type { FaultRecord, PowerCut } from '../../../history/trial-records.ts';
import { dropsUnsynced } from '../../../nemesis/lookup.ts';
import { joinWithAnd, pluralize } from '../../../runtime/text.ts';
import { formatTime } from '../../times.ts';
import { truncateMiddle } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';

const NAMED_MAX = 3;
const CHANGE_NOUNS: { readonly [kind: string]: string } = {
  rename: 'rename',
  delete: 'deletion',
  create: 'creation',
  resize: 'change of size',
};

/**
 * Sentences on what the likeliest cut dropped. None if no cut came before a violation, or if it needs none.
 */
export function describePowerLoss(data: TrialData): string[] {
  const anomaly = diagnose(data).primary;
  if (anomaly === undefined) return [];
  const diagnosis = diagnoseAnomaly(data, anomaly);
  const { blame, faults } = diagnosis;
  if (blame && !needsPowerCut(blame)) return [];
  const copies = findDroppedCopies(data, anomaly).filter(
    ({ stop }) => dropsUnsynced(stop) && (!blame || faults.some(({ period }) => period === stop)),
  );
  const cut = copies[0]?.stop ?? choosePowerCut(data, diagnosis);
  if (cut === undefined) return [];
  const opening = `The power cut at ${formatTime(cut.startedAt)} dropped unsynced data`;
  if (copies.length > 0) {
    const byFile = Map.groupBy(
      copies.filter(({ stop }) => stop.index === cut.index),
      ({ file }) => formatPath(file),
    );
    const places = [...byFile].map(([file, same]) => `${file} on ${joinWithAnd(same.map(({ node }) => node))}`);
    return [`${opening} that held the value: ${places.slice(0, NAMED_MAX).join('; ')}.`];
  }
  const hasCore = anomaly.core.length > 0;
  const failing = listFailingNodes(anomaly);
  const losses = findNodeLosses(cut).filter(({ node }) => hasCore || failing.includes(node));
  const kill = findKillBeforeSync(data, diagnosis, cut);
  const doubt = blame || kill || undidMissedValue(data, cut) ? '' : ', which may be unrelated';
  const list = `${opening}${doubt}${losses.length > 0 ? `: ${listLosses(losses)}` : ''}.`;
  return kill ? [list, describeKillBeforeSync(kill)] : [list];
}

const describeKillBeforeSync = ({ startedAt }: FaultRecord): string =>
  `Some of it was written before the kill at ${formatTime(startedAt)}, and the restarted node may have served it. A store avoids that by syncing its files when it starts.`;

/** What the period's nodes lost. */
export function describeNodeLosses(period: FaultRecord): string[] {
  const losses = findNodeLosses(period).filter(({ node }) => period.targets.includes(node));
  return losses.length === 0 ? [] : [`${listLosses(losses)}.`];
}

/** Names the files from which a simulated cut dropped nothing, because they had changed without a report. */
export function describeSparedFiles(fault: FaultRecord): string[] {
  const paths = new Set(cutsOf(fault).flatMap((cut) => (cut.unseen ?? []).map(formatPath)));
  if (paths.size === 0) return [];
  const names = joinWithAnd(paths.size > 2 ? [...[...paths].slice(0, 2), 'other files'] : [...paths]);
  return [`The cut spared ${names}, because the simulator did not see every write there.`];
}

type LostData = Required<NonNullable<PowerCut['lost']>>;

interface NodeLoss {
  readonly node: string;
  /** "57 bytes of wal.log" */
  readonly what: string;
}

/** Nodes that lost the same share a clause. */
function listLosses(losses: readonly NodeLoss[]): string {
  return [...Map.groupBy(losses, ({ what }) => what)]
    .slice(0, NAMED_MAX)
    .map(([what, same]) => `${joinWithAnd(same.map(({ node }) => node))} lost ${what}`)
    .join('; ');
}

function findNodeLosses(fault: FaultRecord): NodeLoss[] {
  return cutsOf(fault).flatMap((cut): NodeLoss[] => {
    if (!hasDroppedData(cut)) return [];
    const node = String(cut.node);
    const { files = [], undone = [], directoryChanges: count = 0 } = cut.lost ?? {};
    const [change] = undone;
    if (change?.onlyFileSynced) {
      // The next version of the temporary file is lost too, which is harmless.
      const others = files.filter((file) => file.path !== change.path);
      const first = `${describeDirectoryChange(change)} (the file was synced, but not its directory)`;
      return [{ node, what: listFirstFew([first, ...others.map(describeLostBytes)]) }];
    }
    // Don't mention the undone creation of a file whose lost data is mentioned already.
    const paths = files.map((file) => file.path);
    const changes = undone.filter((entry) => entry.kind !== 'create' || !paths.includes(entry.path));
    const items = [...files.map(describeLostBytes), ...changes.map(describeDirectoryChange)];
    // A record may only count the changes.
    const what = items.length === 0 ? pluralize(count, 'directory change') : listFirstFew(items);
    return [{ node, what }];
  });
}

function describeDirectoryChange({ kind, path, to }: LostData['undone'][number]): string {
  return `the ${CHANGE_NOUNS[kind]} of ${formatPath(path)}${to === undefined ? '' : ` to ${formatPath(to)}`}`;
}

const listFirstFew = (items: readonly string[]): string =>
  joinWithAnd(items.length > NAMED_MAX ? [...items.slice(0, NAMED_MAX), 'more'] : items);

const formatPath = (path: string): string => truncateMiddle(path, 80);

function describeLostBytes(file: LostData['files'][number]): string {
  // The time of the last sync would mislead, because Ordeal may have stalled a later one.
  const isUnsynced = file.syncs === 0 && file.syncedAgoMs === null;
  const notes = [
    ...(isUnsynced ? ['not synced since the start'] : []),
    ...(file.syncFailed === true ? ['their sync had failed, and on Linux a later one does not save them'] : []),
    ...(file.reordered === true ? ['bytes that were written later survived'] : []),
  ];
  return `${formatBytes(file.bytes)} of ${formatPath(file.path)}${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`;
}

function formatBytes(bytes: number): string {
  if (bytes < 1000) return pluralize(bytes, 'byte');
  return bytes < 1e6 ? `${Math.round(bytes / 1000)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}
