/**
 * The words behind a violation's picture: the promise, the steps of the proof, and the nodes at that moment. Also the
 * other anomalies.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import { groupBy } from '../../history/lists.ts';
import type { OperationOutcome } from '../../history/operation.ts';
import { type Content, html, type Markup } from '../escape.ts';
import { folded, list, paragraph, section, table } from '../parts.ts';
import { moment } from '../times.ts';
import {
  asClients,
  clientName,
  count,
  keyName,
  keyWords,
  label,
  letter,
  plural,
  STEP_MAX,
  shortened,
  withoutMiddle,
} from '../wording.ts';
import { type Core, coreOf } from './core/selection.ts';
import { nodeOutput } from './log/quote.ts';
import { nodesThen } from './nodes/at-anomaly.ts';
import { whereWords } from './nodes/timeline.ts';
import { anomaliesInOrder } from './primary-anomaly.ts';
import { toldKind } from './sentence/anomaly-sentence.ts';
import { type Context, isElement, keysTogether } from './sentence/context.ts';
import { powerLossNotes } from './sentence/power-loss.ts';
import { scaleFor } from './sentence/precision.ts';
import { anomalyTitle, headedAnomaly, malformedNote, undecidedNote } from './sentence/sentence.ts';
import { staleAnswerMeaning, staleAnswerOf } from './sentence/stale-answer.ts';
import { observed } from './system-anomaly.ts';
import { aloneAsHistory, levels, occurrences } from './transaction-levels.ts';
import type { TrialData } from './trial-data.ts';

const OTHERS_MAX = 20;
/** A step that uses more operations does not list their letters. */
const LETTERS_MAX = 8;

/** `pictures` are those that the first screen has no room for. */
export function explanation(context: Context, anomaly: Anomaly, pictures: Content): Markup | null {
  const { data, byIndex, spans } = context;
  const core = coreOf(byIndex, anomaly);
  const these =
    core.operations.length === 1 ? 'This operation' : `These ${plural(core.operations.length, 'operation')}`;
  const body = [
    paragraph(meaningOf(data, anomaly), 'meaning'),
    // For a file, these name the assumptions that the violation rests on.
    data.trial.world === null
      ? data.verdict.reasons.map((note) => paragraph(`Note: ${note}`, 'meaning'))
      : [...malformedNote(data.verdict), ...undecidedNote(data.verdict)].map((note) => paragraph(note, 'meaning')),
    anomaly.core.length === 0 ? observed(data, anomaly) : argument(data, anomaly, core),
    pictures,
    paragraph(powerLossNotes(data).join(' '), 'meaning'),
    nodesThen(data, anomaly, spans),
    data.verdict.isolation === undefined ? levels(data) : null,
    folded(`${these} as a table`, coreTable(context, core, anomaly), 'core-table'),
    nodeOutput(data, anomaly),
    aloneAsHistory(data, anomaly),
    data.verdict.isolation === undefined ? othersInShort(data) : occurrences(data),
  ];
  return section(
    anomaly.core.length === 0 ? 'What was seen' : ['Why this is impossible', keyOf(data, anomaly)],
    body,
    'why',
  );
}

function keyOf(data: TrialData, { key }: Anomaly): Markup | null {
  if (key === null) return null;
  return html`<span class="of-key">${keysTogether(data, key) ?? `${isElement(data, key) ? 'element' : 'key'} ${keyName(key)}`}</span>`;
}

function meaningOf(data: TrialData, anomaly: Anomaly): string {
  const stale = staleAnswerOf(data, anomaly);
  if (stale !== null) return staleAnswerMeaning(stale);
  return toldKind(data, anomaly).meaning;
}

/** The numbered proof. Each step ends with the letters of the operations it uses. */
function argument({ notation }: TrialData, anomaly: Anomaly, core: Core): Markup | null {
  const letters = new Map(core.operations.map((operation, i) => [operation.index, letter(i)]));
  const link = (index: number): Markup => {
    // No transaction of a cycle is more to blame than the others.
    const style = index === anomaly.culprit && anomaly.facts.example === undefined ? 'letter culprit' : 'letter';
    return html` <a class="${style}" href="#op=${index}" title="show it in the timeline">${letters.get(index) ?? ''}</a>`;
  };
  const steps = anomaly.argument.map(({ text, operations }) => {
    const named = operations.filter((index) => letters.has(index));
    return html`<li>${asClients(withoutMiddle(text, STEP_MAX), notation)}${named.length > LETTERS_MAX ? null : named.map(link)}</li>`;
  });
  return steps.length === 0 ? null : html`<ol class="argument">${steps}</ol>`;
}

const OUTCOME_SIGNS: { readonly [outcome in OperationOutcome]: string } = {
  ok: '✓ ok',
  fail: '✗ fail',
  info: '? info',
};

function coreTable({ data, spans }: Context, { operations }: Core, anomaly: Anomaly): Markup | null {
  if (operations.length === 0) return null;
  const scale = scaleFor(data, anomaly);
  const [from, to] = [
    { title: 'from', kind: 'number' },
    { title: 'to', kind: 'number' },
  ] as const;
  return table(
    'Operations of the core',
    [
      { title: '#', kind: 'head' },
      'client',
      'operation',
      'outcome',
      from,
      to,
      'node',
      data.placeOf === undefined ? 'index' : 'where',
    ],
    operations.map((one, i) => [
      html`<span class="letter${one.index === anomaly.culprit && anomaly.facts.example === undefined ? ' culprit' : ''}">${letter(i)}</span>`,
      clientName(one.process, data.notation),
      `${label(one)}${one.key === null ? '' : ` on ${keyWords(one.key)}`}`,
      `${OUTCOME_SIGNS[one.outcome]}${one.error === null ? '' : ` (${shortened(one.error, 60)})`}`,
      moment(one.invokedAt, scale),
      one.completedAt === null ? '–' : moment(one.completedAt, scale),
      whereWords(spans, one) || '–',
      html`<a href="#op=${one.index}">${data.placeOf?.(one.index) ?? one.index}</a>`,
    ]),
  );
}

/** The anomalies that the top of the report does not tell, by title. */
function othersOf(data: TrialData): (readonly [string, readonly Anomaly[]])[] {
  const others = anomaliesInOrder(data).slice(data.trial.outcome === 'violation' ? 1 : 0);
  return [...groupBy(others, (anomaly) => anomalyTitle(data, anomaly))];
}

function othersInShort(data: TrialData): Markup | null {
  const others = data.verdict.anomalies.length - 1;
  if (others === 0) return null;
  const kinds = othersOf(data).map(([title, alike]) => `${count(alike.length)} × ${title}`);
  const link = html`<a href="#others">${others === 1 ? 'One other anomaly' : `${count(others)} other anomalies`}</a>`;
  return paragraph([link, ` in this ${data.trial.world === null ? 'history' : 'trial'}: ${kinds.join(', ')}`], 'more');
}

/** Lists the remaining anomalies, with one sentence for each. */
export function otherAnomalies(context: Context): Markup | null {
  const { data, byIndex } = context;
  const item = (anomaly: Anomaly): Content => {
    const core = coreOf(byIndex, anomaly);
    const { body } = headedAnomaly(data, anomaly);
    return folded(body, [argument(data, anomaly, core), coreTable(context, core, anomaly)]) ?? body;
  };
  const groups = othersOf(data).map(([title, alike]) => [
    html`<h3>${title} <span class="count">${alike.length}</span></h3>`,
    list(alike.slice(0, OTHERS_MAX).map(item), 'anomalies'),
    alike.length > OTHERS_MAX
      ? paragraph(`and ${count(alike.length - OTHERS_MAX)} more of this kind, all in the record`)
      : null,
  ]);
  return section('Other anomalies', groups, 'others');
}
