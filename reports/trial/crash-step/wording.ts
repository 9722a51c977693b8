/** Words the rows of storage calls around a crash. */

import type { CallRow } from '../../../diagnosis/io/crash/fold.ts';
import type { InterruptedStep, UnsyncedRow } from '../../../diagnosis/io/crash/interrupted-step.ts';
import type { NodeCrash } from '../../../diagnosis/io/crash/node-crashes.ts';
import { changesName } from '../../../diagnosis/io/crash/unsynced.ts';
import { isFileCall, type StorageEvent } from '../../../history/io-events.ts';
import { crashesOnly, dropsUnsynced, findBuiltInFault, stopsCleanly } from '../../../nemesis/lookup.ts';
import type { StopWords } from '../../../nemesis/traits.ts';
import { formatCount, joinWithAnd, pluralize } from '../../../runtime/text.ts';
import { type Content, html } from '../../escape.ts';
import { truncateMiddle } from '../../wording.ts';

const WORDS: Record<StorageEvent['kind'], { verb: string; past: string; noun: string }> = {
  open: { verb: 'open', past: 'opened', noun: 'opening' },
  stat: { verb: 'find', past: 'found', noun: 'lookup' },
  create: { verb: 'create', past: 'created', noun: 'creation' },
  write: { verb: 'write', past: 'wrote', noun: 'write' },
  sync: { verb: 'sync', past: 'synced', noun: 'sync' },
  truncate: { verb: 'truncate', past: 'truncated', noun: 'truncation' },
  allocate: { verb: 'allocate', past: 'allocated', noun: 'allocation' },
  rename: { verb: 'rename', past: 'renamed', noun: 'rename' },
  link: { verb: 'link', past: 'linked', noun: 'link' },
  remove: { verb: 'remove', past: 'removed', noun: 'removal' },
};
const SPECIAL_FILES = new Map([
  ['.', 'the data folder'],
  ['..', 'a file outside the data folder'],
  ['*', 'all files'],
  ['(deleted)', 'a deleted file'],
]);
const FILE_NAME_MAX = 56;
const FAULT_OF_CAUSE = { kill: crashesOnly, 'power-cut': dropsUnsynced, closing: stopsCleanly };

export function findCrashWords({ cause }: NodeCrash): Pick<StopWords, 'noun' | 'happened'> {
  const fault = cause === 'exit' ? null : findBuiltInFault(FAULT_OF_CAUSE[cause]);
  return fault?.traits.words ?? { noun: 'exit', happened: 'exited' };
}

const renderFile = (file: string): Content =>
  SPECIAL_FILES.get(file) ?? html`<code>${truncateMiddle(file, FILE_NAME_MAX)}</code>`;

const renderGrave = (text: string): Content => html`<strong class="grave">${text}</strong>`;

function renderTarget(call: StorageEvent): Content {
  const file = renderFile(call.file);
  if (!isFileCall(call)) return file;
  const { to, size, newSize } = call;
  if (to !== undefined) return [file, ' to ', renderFile(to)];
  if (size === undefined) return file;
  if (newSize === undefined) return [file, ` (${size === 0 ? 'empty' : pluralize(size, 'byte')})`];
  return [file, ` (from ${formatCount(size)} to ${pluralize(newSize, 'byte')})`];
}

function describeRepetitions({ main, repetitions }: CallRow): string {
  if (repetitions.length === 0) return '';
  const others = new Set(repetitions.map(({ file }) => file).filter((file) => file !== main.file));
  return others.size > 0 ? `; likewise ${pluralize(others.size, 'other file')}` : '; more than once';
}

export function describeCalls(row: CallRow): Content {
  const { calls, main } = row;
  const { verb } = WORDS[main.kind];
  const target = renderTarget(main);
  const repeated = describeRepetitions(row);
  if (main.end === null && isFileCall(main)) return [renderGrave(`was about to ${verb}`), ' ', target];
  if (main.end === null) return [renderGrave(`had only begun to ${verb}`), ' ', target, repeated];
  if (main.end.error === 'ENOENT') return html`<b>could not ${verb}</b> ${target}: no such file${repeated}`;
  if (main.end.error !== undefined) return html`<b>could not ${verb}</b> ${target}: ${main.end.error}${repeated}`;
  // Each verb stands where it was last used, so that "wrote and synced" never hides a later write.
  const verbs = [...new Set(calls.map(({ kind }) => WORDS[kind].past).reverse())].reverse();
  const count = calls.length > verbs.length ? `, in ${pluralize(calls.length, 'call')}` : '';
  return html`<b>${joinWithAnd(verbs)}</b> ${target}${count}${repeated}`;
}

export function describeUnsynced({ crash, damage }: InterruptedStep, row: UnsyncedRow): Content {
  const { calls, main, isUndone } = row;
  const writes = calls.filter((call) => call.kind === 'write');
  const written = writes.reduce((sum, { length }) => sum + length, 0);
  const lost = writes.flatMap((write) => write.lost?.ranges ?? []).reduce((sum, [from, to]) => sum + to - from, 0);
  const subject = written > 0 ? `${pluralize(written, 'byte')} written to` : `the ${WORDS[main.kind].noun} of`;
  const change = [subject, ' ', renderTarget(main), changesName(main) ? ', with no sync of its folder' : ''];
  const undone = renderGrave(`${lost < written ? `${pluralize(lost, 'byte')} ` : ''}undone by the power cut`);
  const kept = damage === undefined ? html`: <b>survived the ${findCrashWords(crash).noun}</b>` : null;
  return [change, isUndone ? [': ', undone] : kept, describeRepetitions(row)];
}
