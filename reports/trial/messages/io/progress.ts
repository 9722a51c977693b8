/** Words the fact that narrows the search: how far a missing value had got on the node that answered without it. */

import { isDistinctive } from '../../../../diagnosis/io/encodings.ts';
import type { EventFocus } from '../../../../diagnosis/io/event-focus.ts';
import { type DiskCopy, listSightings, type ValueProgress } from '../../../../diagnosis/io/value-progress.ts';
import { formatNames } from '../../../../history/lists.ts';
import { joinWithAnd } from '../../../../runtime/text.ts';
import { html, type Markup } from '../../../escape.ts';
import { formatDuration } from '../../../times.ts';
import { formatValue } from '../../../wording.ts';
import { sortNodeNames } from '../../nodes/describe.ts';

const FILES_MAX = 3;

export function renderProgress(focus: EventFocus, progress: ValueProgress): Markup {
  const { node, call, isCertain, stage } = progress;
  const [fact, ...notes] = describeStage(progress, call.values.map(formatValue).join(' or '));
  const others = listSightings(focus, call).filter((event) => event.node !== node && event.at <= focus.until);
  const holders = sortNodeNames([...new Set(others.map((event) => event.node))]);
  if (stage !== 'synced' && holders.length > 0) notes.push(`Elsewhere, the value was seen on ${joinWithAnd(holders)}.`);
  if (!call.values.some(isDistinctive)) notes.push('So short a value may be missed, or match by chance.');
  const hedge = isCertain ? '' : 'It appears that ';
  return html`<b>${hedge}${node} ${fact}.</b> ${notes.join(' ')}`;
}

/** What the node did, and whole sentences that add to it. */
function describeStage(progress: ValueProgress, value: string): [fact: string, ...notes: string[]] {
  if ('lateByNs' in progress) {
    const { stage, lateByNs } = progress;
    const late =
      lateByNs === null ? [] : [`The value came ${lateByNs > 0 ? formatDuration(lateByNs) : 'just'} after the answer.`];
    return stage === 'cut-off'
      ? [
          `never got ${value} before it answered`,
          'It had read nothing from another node since the write began.',
          ...late,
        ]
      : [`was not seen to get ${value} before it answered`, ...late, 'A compressed or split copy would not be seen.'];
  }
  if (progress.stage === 'write-unseen') {
    const files = formatNames([...new Set(progress.writes.map(({ file }) => file))], FILES_MAX);
    const undone = progress.undoneAt === undefined ? '' : ', and a power cut undid writes of that time';
    return [
      `got ${value}, and still answered without it`,
      progress.writes.length === 0
        ? 'It was not seen writing the value to disk, but a mapped or compressed file would not show that.'
        : `During the call it wrote to ${files}${undone}. Those bytes may hold the value in a form that Ordeal does not recognise.`,
    ];
  }
  const fact = describeCopy(progress, value);
  const isWritten = progress.stage !== 'write-unfinished' && progress.stage !== 'write-failed';
  const hasSurvived = progress.kill && !progress.kill.isPowerCut && !progress.isUndone && !progress.discardedBy;
  if (isWritten && hasSurvived && progress.stage !== 'synced')
    return [
      `had written ${value} to ${progress.write.file} before it was killed, and still answered without it`,
      'A kill keeps what was written, even without a sync.',
    ];
  if (progress.isUndone) return [fact, 'A power cut undid the write.'];
  if (progress.discardedBy === undefined) return [fact];
  const { kind, number } = progress.discardedBy;
  return [fact, `It ${kind === 'remove' ? 'removed' : 'truncated'} that file after the write, in event ${number}.`];
}

function describeCopy({ stage, write: { node, file }, kill }: DiskCopy, value: string): string {
  const stopped = kill && (kill.isPowerCut ? 'lost power' : 'was killed');
  const end = `it ${stopped ?? 'answered'}`;
  const wrote = `wrote ${value} to ${file}, but`;
  switch (stage) {
    case 'synced':
      return `had synced ${value} to ${file}${stopped ? ` before ${end}` : ''}, and still answered without it`;
    case 'sync-unfinished':
      return `${wrote} its sync had not ended when ${end}`;
    case 'sync-late':
      return `${wrote} the write was acknowledged before ${node} began any sync of it, and was still unsynced when ${node} ${stopped ?? 'answered'}`;
    case 'sync-failed':
      return `${wrote} its sync failed`;
    case 'sync-unseen':
      return `${wrote} was not seen to sync it there before ${end}`;
    case 'other-file-synced':
      return `${wrote} then synced only other paths before ${end}`;
    case 'never-synced':
      return `${wrote} never synced it before ${end}`;
    case 'write-unfinished':
      return `got ${value}, but had not finished writing it to ${file} when ${end}`;
    case 'write-failed':
      return `got ${value}, but its write to ${file} failed`;
  }
}
