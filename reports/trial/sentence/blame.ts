/** Words what reruns have shown about the faults that a failure needs. No other sentence may blame a fault. */

import type { Blame } from '../../../checker/verdict.ts';
import { selectFaults } from '../../../diagnosis/faults/anomaly-faults.ts';
import { findCaseBeforeFaults } from '../../../diagnosis/faults/before-faults.ts';
import { type Need, needsPowerCut } from '../../../diagnosis/faults/needed.ts';
import { callOfSite, fileOfSite, phaseOfSite, previousCallOfSite } from '../../../history/crash-sites.ts';
import { blocksLinks, compactsLogs, dropsUnsynced, faultTraits, strikesRepeatedly } from '../../../nemesis/lookup.ts';
import { joinWithAnd, pluralize, truncate } from '../../../runtime/text.ts';
import { formatTime } from '../../times.ts';
import { truncateMiddle } from '../../wording.ts';
import type { SentenceContext } from './context.ts';

const BACKGROUND_NAMES = new Map([
  ['background:network', 'an unreliable network'],
  ['background:disk', 'a slow or unreliable disk'],
  ['background:process', 'random crashes or stalls'],
  ['background:clock', 'inexact clocks'],
]);
const CALL_NOUNS = new Map([
  ['truncate', 'truncation'],
  ['allocate', 'allocation'],
  ['create', 'creation'],
  ['remove', 'removal'],
]);
const SPECIAL_FILES = new Map([
  ['.', 'the data folder'],
  ['*', 'a file'],
  ['(deleted)', 'a deleted file'],
]);
const PHASE_CLAUSES = { recovery: ' during recovery', service: '', closing: ' during shutdown' };

/** One sentence for a headline, or none if nothing is proved. */
export function describeBlame({ data, anomaly, blame, faults }: SentenceContext): string[] {
  if (blame !== undefined) {
    const isKillEnough = !needsPowerCut(blame) && selectFaults(faults, 'needed').some(dropsUnsynced);
    return [`Replays show that this needs ${describeNeeds(blame)}${isKillEnough ? ', but no power cut' : ''}.`];
  }
  const early = findCaseBeforeFaults(data, anomaly);
  if (early === undefined) return [];
  return [
    early === anomaly
      ? 'This came before any fault.'
      : `The same anomaly came at ${formatTime(early.at)}, before any fault.`,
  ];
}

/** "no fault", "a kill at a sync of wal-#.log", "2 kills and a partition". */
export function describeNeeds({ needs }: Pick<Blame, 'needs'>): string {
  const sitesFirst = needs.toSorted((a, b) => Number(a.site === undefined) - Number(b.site === undefined));
  const phrases = [...Map.groupBy(sitesFirst, ({ kind, site }) => `${kind} ${site}`).values()].map((same) => {
    const need = same[0] as Need;
    return describeNeed(need, same.length, sitesFirst.find(({ kind }) => kind === need.kind) !== need);
  });
  // Without the comma, the next fault would read as a part of the site.
  return (sitesFirst[0]?.site === undefined ? joinWithAnd(phrases) : phrases.join(', and ')) || 'no fault';
}

function describeNeed({ kind, site }: Need, count: number, isFurther: boolean): string {
  const background = BACKGROUND_NAMES.get(kind);
  if (background !== undefined) return background;
  const [name = kind, role] = truncate(kind, 60).split(':');
  if (strikesRepeatedly(name)) return `attacks on the leader (${name})`;
  const plainNoun = blocksLinks(name) ? name : `${name} fault`;
  const noun = faultTraits(name).words?.noun ?? (compactsLogs(name) ? 'compaction' : plainNoun);
  const one = isFurther ? `another ${noun}` : addArticle(noun);
  const faults = count === 1 ? one : pluralize(count, isFurther ? `more ${noun}` : noun);
  return `${faults}${role === undefined ? '' : ` (${role})`}${site === undefined ? '' : ` at ${describeSite(site)}`}`;
}

/** "a rename to manifest that follows a sync of manifest.tmp". */
function describeSite(site: string): string {
  const previous = previousCallOfSite(site);
  const order = previous === undefined ? '' : ` that follows ${describeCall(previous.call, previous.file)}`;
  return describeCall(callOfSite(site), fileOfSite(site)) + order + PHASE_CLAUSES[phaseOfSite(site)];
}

function describeCall(call: string, file: string | undefined): string {
  const noun = addArticle(CALL_NOUNS.get(call) ?? call);
  if (file === undefined) return noun;
  const preposition = call === 'write' || call === 'rename' ? 'to' : 'of';
  return `${noun} ${preposition} ${SPECIAL_FILES.get(file) ?? truncateMiddle(file, 60)}`;
}

const addArticle = (noun: string): string => `${/^[aeiou]/.test(noun) ? 'an' : 'a'} ${noun}`;
