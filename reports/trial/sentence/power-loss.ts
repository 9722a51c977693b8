/** Ties a violation to the data that a power cut dropped before it. */

import type { Json } from '../../../history/operation.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { field } from '../../json-field.ts';
import { duration, moment } from '../../times.ts';
import { listed, plural, withoutMiddle } from '../../wording.ts';
import { IN_FLIGHT_NS, strikeTimeOf } from '../faults/crash-points.ts';
import { anomaliesInOrder } from '../primary-anomaly.ts';
import type { TrialData } from '../trial-data.ts';

const NODES_TOLD_MAX = 3;
const CHANGE_NOUNS: { readonly [kind: string]: string } = {
  rename: 'rename',
  delete: 'deletion',
  create: 'creation',
  resize: 'change of size',
};
const UNSEEN = "Ordeal's disk does not see sync, syncfs or sync_file_range";
const UNSEEN_SYNCS = `${UNSEEN}: if the store relies on one of them, this loss may not be real. If it does not, give the system "syncsWithFsync: true".`;
const MAYBE_UNRELATED = 'A power cut dropped unsynced data earlier, which may be unrelated.';

/**
 * Sentences on what the likeliest cut dropped, and on the limits of that evidence. None if no cut came before a
 * violation.
 */
export function powerLossNotes(data: TrialData): string[] {
  const lossy = data.faults.filter((fault) => lossesOf(fault).length > 0);
  const [anomaly] = data.trial.outcome === 'violation' && lossy.length > 0 ? anomaliesInOrder(data) : [];
  if (anomaly === undefined) return [];
  const core = new Set(anomaly.core);
  const ends = data.operations.flatMap((one) => (core.has(one.index) ? (one.completedAt ?? one.invokedAt) : []));
  const cuts = lossy.filter(({ startedAt }) => startedAt <= Math.max(anomaly.at, ...ends));
  // At a crash point, the answer may arrive after the cut.
  const writtenAt = Math.min(...ends) - (cuts.some((fault) => strikeTimeOf(fault) !== null) ? IN_FLIGHT_NS : 0);
  // A write is lost in the first cut after it. For a crash or an outage, the latest cut is the suspect.
  const between = cuts.filter((fault) => Number(field(cutsOf(fault)[0] ?? null, 'at')) >= writtenAt);
  const isTotal = ({ targets }: FaultRecord): boolean => targets.length >= data.trial.nodes.length;
  const cut = between.find(isTotal) ?? between[0] ?? cuts.at(-1);
  if (cut === undefined) return [];
  const { syncs, simulated } = data.trial.provenance;
  // The simulator sees every kind of sync.
  const sawAllSyncs = syncs !== undefined || simulated === 'servers';
  if (core.size > 0) {
    const told = nodeLosses(cut).slice(0, NODES_TOLD_MAX);
    const isSure = sawAllSyncs || told.every(({ usesFsync }) => usesFsync);
    return [...told.map(({ words }) => words), ...(isSure ? [] : [UNSEEN_SYNCS])];
  }
  const failing = [...listOf(anomaly.facts.nodes ?? null), field(anomaly.facts.detail ?? null, 'node')];
  return [
    ...lossesOf(cut, failing).slice(0, NODES_TOLD_MAX),
    sawAllSyncs ? MAYBE_UNRELATED : `${MAYBE_UNRELATED} ${UNSEEN}.`,
  ];
}

/** What each node lost in this fault. */
export function lossesOf(fault: FaultRecord, nodes: readonly Json[] = fault.targets): string[] {
  return nodeLosses(fault, nodes).map(({ words }) => words);
}

/** The files that a simulated cut had to keep whole. */
export function keptWholeIn(fault: FaultRecord): string[] {
  const paths = new Set(cutsOf(fault).flatMap((cut) => listOf(field(cut, 'unseen')).map(pathWords)));
  if (paths.size === 0) return [];
  const names = listed(paths.size > 2 ? [...[...paths].slice(0, 2), 'other files'] : [...paths]);
  return [`The cut spared ${names}, because the simulator does not see writes through a mapping.`];
}

interface NodeLoss {
  readonly words: string;
  /** The store was seen to use fsync on what it lost, so it does not rely on a call that the disk cannot see. */
  readonly usesFsync: boolean;
}

function nodeLosses(fault: FaultRecord, nodes: readonly Json[] = fault.targets): NodeLoss[] {
  return cutsOf(fault).flatMap((cut): NodeLoss[] => {
    const node = field(cut, 'node');
    const lost = field(cut, 'lost');
    if (!nodes.includes(node)) return [];
    const when = `the power cut at ${moment(Number(field(cut, 'at')))}`;
    const files = listOf(field(lost, 'files'));
    const undone = listOf(field(lost, 'undone'));
    const [change = null] = undone;
    if (field(change, 'onlyFileSynced') === true) {
      // The next version of the temporary file is lost too, which is harmless.
      const [other] = files.filter((file) => field(file, 'path') !== field(change, 'path'));
      const also = other === undefined ? '' : ` It also lost ${partOf(other)}.`;
      const words = `${node} lost ${changeWords(change)} in ${when}: it had synced the file, but not the directory.${also}`;
      return [{ words, usesFsync: true }];
    }
    if (files[0] !== undefined) {
      // The creation of a file that lost data is no news.
      const paths = files.map((file) => field(file, 'path'));
      const news = undone.filter((one) => field(one, 'kind') !== 'create' || !paths.includes(field(one, 'path')));
      const also = news.length === 0 ? '' : ` It also lost ${firstTwo(news.map(changeWords))}.`;
      // One sync may belong to the file's creation.
      return [
        { words: `${node} lost ${dataWords(files, when)}.${also}`, usesFsync: Number(field(files[0], 'syncs')) > 1 },
      ];
    }
    // Older records only count the changes.
    const count = Number(field(lost, 'directoryChanges'));
    if (change === null && count === 0) return [];
    const what = change === null ? plural(count, 'unsynced directory change') : firstTwo(undone.map(changeWords));
    return [{ words: `${node} lost ${what} in ${when}.`, usesFsync: false }];
  });
}

function dataWords([file = null, other, ...rest]: readonly Json[], when: string): string {
  const agoMs = field(file, 'syncedAgoMs');
  const synced =
    agoMs === null ? "not synced between the node's start and" : `last synced ${duration(Number(agoMs) * 1e6)} before`;
  const also = other === undefined ? '' : `, and ${partOf(other)}${rest.length > 0 ? ', among others' : ''}`;
  return `${partOf(file)}, ${synced} ${when}${also}`;
}

function changeWords(change: Json): string {
  const to = field(change, 'to');
  return `the ${CHANGE_NOUNS[String(field(change, 'kind'))]} of ${pathWords(field(change, 'path'))}${to === null ? '' : ` to ${pathWords(to)}`}`;
}

const firstTwo = (items: readonly string[]): string =>
  listed(items.length > 2 ? [...items.slice(0, 2), 'other changes'] : items);

const pathWords = (path: Json): string => withoutMiddle(String(path), 80);

function cutsOf({ kind, effect }: FaultRecord): readonly Json[] {
  return kind === 'power' ? listOf(field(effect, 'atBegin') ?? effect) : [];
}

const listOf = (json: Json): readonly Json[] => (Array.isArray(json) ? json : []);

function partOf(file: Json): string {
  return `${size(Number(field(file, 'bytes')))} of ${pathWords(field(file, 'path'))}`;
}

function size(bytes: number): string {
  if (bytes < 1000) return plural(bytes, 'byte');
  return bytes < 1e6 ? `${Math.round(bytes / 1000)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}
