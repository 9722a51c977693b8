/** The top of a report: outcome, sentence, proof and repeat commands. Works without JavaScript and in print. */

import { levelWords } from '../../checker/explain/isolation-words.ts';
import { kindOf } from '../../checker/explain/kinds.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { groupBy } from '../../history/lists.ts';
import type { Json, Operation, OperationOutcome } from '../../history/operation.ts';
import { findsSomething } from '../../history/operation-names.ts';
import { html, type Markup, scrolling, trusted } from '../escape.ts';
import { field } from '../json-field.ts';
import { outcomeBadge } from '../outcome-badge.ts';
import { duration, hasTimeUnit, moment, unitWords } from '../times.ts';
import {
  asClients,
  capital,
  clientName,
  count,
  keyName,
  keyWords,
  label,
  letter,
  percent,
  plural,
  STEP_MAX,
  shortened,
  withoutMiddle,
} from '../wording.ts';
import { isCut, orderArrows } from './core/layout.ts';
import { type Core, coreOf, corePicture } from './core/picture.ts';
import { covered, NO_PEER_CONNECTED, notCovered } from './coverage-words.ts';
import { nodesThen } from './nodes/at-anomaly.ts';
import { nodeOutput } from './nodes/output.ts';
import { type NodeSpan, showsNoEffect, whereWords } from './nodes/timeline.ts';
import { anomaliesInOrder } from './primary-anomaly.ts';
import { contextTitle } from './sentence/anomaly-context.ts';
import { keysTogether, sentenceContext, writeLooksLost } from './sentence/context.ts';
import { powerLossNotes } from './sentence/power-loss.ts';
import { scaleFor } from './sentence/precision.ts';
import { anomalyTitle, headedAnomaly, headedVerdict } from './sentence/sentence.ts';
import { staleAnswerMeaning, staleAnswerOf } from './sentence/stale-answer.ts';
import { observed } from './system-anomaly.ts';
import { aloneAsHistory, levels, occurrences } from './transaction-levels.ts';
import type { RepeatCommand, TrialData } from './trial-data.ts';

/** The trial data and the indexes that all sections share, computed once. */
export interface Context {
  readonly data: TrialData;
  readonly byIndex: ReadonlyMap<number, Operation>;
  readonly spans: ReadonlyMap<string, readonly NodeSpan[]>;
}

export function firstScreen(context: Context): Markup {
  const { data } = context;
  const first = anomaliesInOrder(data)[0];
  const title = data.trial.outcome === 'violation' && first !== undefined ? anomalyTitle(data, first) : null;
  const lost = title !== null && first !== undefined && writeLooksLost(sentenceContext(data, first));
  const powerLoss = powerLossNotes(data).join(' ');
  const circumstance = first === undefined ? null : contextTitle(sentenceContext(data, first));
  return html`<header class="verdict ${data.trial.outcome}">
<div class="verdict-line">${outcomeBadge(data.trial.outcome)}${title === null ? null : html`<span class="shape">${title}${circumstance === null ? null : html`<span class="circumstance">, ${circumstance}</span>`}${lost ? '; the write looks lost' : null}</span>`}<span class="brand">Ordeal</span></div>
<h1>${withAsides(headedVerdict(data).body)}</h1>
${scenario(data)}${levels(data)}
${title === null || first === undefined ? null : html`<p class="meaning">${meaningOf(data, first)}${lost ? ' No read ever returned the newer value, so it looks lost, not merely late.' : null}</p>${untold(context, first)}${powerLoss === '' ? null : html`<p class="meaning">${powerLoss}</p>`}${nodesThen(data, first, context.spans)}`}
${title !== null && data.verdict.coverage?.peersConnected === false ? html`<p class="meaning">${capital(NO_PEER_CONNECTED)}.</p>` : null}${facts(context)}${firstCommand(data)}
</header>
${data.trial.outcome === 'violation' ? violation(context) : unproved(context)}
${repeat(data)}`;
}

/** What shrinking found: the steps that cause the failure, and how often they do. */
function scenario({ trial }: TrialData): Markup | null {
  const { scenario: steps } = trial.provenance;
  return typeof steps === 'string'
    ? html`<p class="scenario"><strong>To reproduce:</strong> ${shortened(steps, 1500)}</p>`
    : null;
}

/** Warns that an empty answer in the anomaly may only mean that the file did not record the result. */
function untold({ data, byIndex }: Context, anomaly: Anomaly): Markup | null {
  const note = data.notation?.traits?.untold;
  if (note === undefined) return null;
  const foundNothing = anomaly.core.some((index) => {
    const one = byIndex.get(index);
    return (
      one !== undefined && findsSomething(one.f) && one.outcome === 'ok' && one.result === null && one.value === null
    );
  });
  return foundNothing ? html`<p class="meaning">Note on the file: ${shortened(note, 300)}.</p>` : null;
}

function meaningOf(data: TrialData, anomaly: Anomaly): string {
  const stale = staleAnswerOf(data, anomaly);
  return stale === null ? kindOf(anomaly).meaning : staleAnswerMeaning(stale);
}

/** Shows text in parentheses in a lighter font weight, so that the main clause stands out. */
function withAsides(sentence: string): Markup {
  const parts = sentence.split(/(\([^()]*\))/);
  return html`${parts.map((part, i) => (i % 2 === 1 ? html`<span class="aside">${part}</span>` : part))}`;
}

function facts({ data }: Context): Markup {
  const { trial, verdict } = data;
  const { statistics } = verdict;
  const nodes = trial.nodes.length === 0 ? null : plural(trial.nodes.length, 'node');
  const what = [trial.system, nodes, trial.world, trial.workload].filter((part) => part !== null).join(', ');
  const item = (name: string, text: string): Markup => html`<div><dt>${name}</dt><dd>${text}</dd></div>`;
  const { commit, projectCommit, systemVersion } = trial.provenance;
  const options = Object.entries(field(trial.spec, 'options') ?? {}).filter(([, value]) => value !== '');
  const settings = options.map(([name, value]) => `${name}=${value}`).join(', ');
  const planted = plantedBugs(trial.spec);
  return html`<dl class="facts">${item(trial.world === null ? 'File' : 'Trial', shortened(trial.id, 60))}${what === '' ? null : item('System', what)}${typeof systemVersion === 'string' ? item('Version', shortened(systemVersion, 120)) : null}${settings === '' ? null : item('Settings', shortened(settings, 300))}${planted.length === 0 ? null : item(planted.length === 1 ? 'Planted bug' : 'Planted bugs', planted.join(', '))}${trial.seed === null ? null : item('Seed', String(trial.seed))}${typeof projectCommit === 'string' ? item('Project', `commit ${shortened(projectCommit, 20)}`) : null}${typeof commit === 'string' ? item('Ordeal', `commit ${shortened(commit, 20)}`) : null}${data.timeless === true ? item('Times', 'none in the file; event positions (from 0) are used instead') : hasTimeUnit(data) ? item('Duration', duration(trial.durationNs)) : item('Times', 'as in the file, which names no unit')}<div><dt>Operations</dt><dd>${count(statistics.operations)}: ${count(statistics.ok)} ok, ${count(statistics.fail)} fail, ${count(statistics.info)} info</dd></div></dl><p class="outcome-legend">${OUTCOME_LEGEND}</p>`;
}

function plantedBugs(spec: Json): readonly string[] {
  const bugs = field(spec, 'bugs');
  return Array.isArray(bugs) ? bugs.map(String) : [];
}

const OUTCOME_LEGEND =
  'ok: it happened, and was answered; fail: it did not happen; info: no answer came, so it may or may not have happened';

/** The repro command, shown at the top where it is easy to find. The other commands are further down. */
function firstCommand({ repeat: commands, repeatIn, repeatNote, trial }: TrialData): Markup | null {
  const repro = commands.find((command) => command.name === 'repro');
  if (repro === undefined || trial.outcome !== 'violation') return null;
  return html`<p class="first-command"><span class="then">To run it again${repeatIn === undefined ? null : `, go to ${repeatIn} and type`}:</span> <code>${unbroken(repro.command)}</code>${repro.rate === undefined ? null : html` <span class="rate">${repro.rate}</span>`} <a href="#repeat-title">(more commands)</a>${repeatNote === undefined ? null : html`<br>${repeatNote}`}</p>`;
}

function violation(context: Context): Markup | null {
  const anomaly = anomaliesInOrder(context.data)[0];
  if (anomaly === undefined) return reasonList('Why', context.data.verdict.reasons);
  const others = anomaliesInOrder(context.data).slice(1);
  return html`<section class="proof" aria-labelledby="proof-title">
${anomaly.core.length === 0 ? observed(context.data, anomaly, context.spans) : contradiction(context, anomaly)}
${nodeOutput(context.data, anomaly)}
${aloneAsHistory(context.data, anomaly)}${occurrences(context.data)}
${others.length > 0 && context.data.verdict.isolation === undefined ? html`<p class="more"><a href="#others">${others.length === 1 ? 'One other anomaly' : `${count(others.length)} other anomalies`} in this ${context.data.trial.world === null ? 'history' : 'trial'}</a>: ${kindsOf(context.data, others)}</p>` : null}
</section>`;
}

/** Counts anomalies by kind, e.g. "2 × Stale read, 1 × Lost update". */
function kindsOf(data: TrialData, anomalies: readonly Anomaly[]): string {
  const kinds = groupBy(anomalies, (anomaly) => anomalyTitle(data, anomaly));
  return [...kinds].map(([kind, alike]) => `${count(alike.length)} × ${kind}`).join(', ');
}

/** Renders the proof, picture and table for operations that contradict each other. */
function contradiction(context: Context, anomaly: Anomaly): Markup {
  const core = coreOf(context.byIndex, anomaly);
  const picture = corePicture(context.data, anomaly, core, context.spans, true);
  return html`<h2 id="proof-title">Why this is impossible${anomaly.key === null ? null : html`<span class="of-key">${keysTogether(context.data, anomaly.key) ?? `${context.data.verdict.model === 'set' ? 'element' : 'key'} ${keyName(anomaly.key)}`}</span>`}</h2>
${argument(context.data, anomaly, core)}
${
  picture === null
    ? null
    : html`<figure>${scrolling('Picture of the operations', picture)}
<figcaption>${coreCaption(context.data, core, anomaly)}</figcaption></figure>
<details class="core-table"><summary>${core.operations.length === 1 ? 'This operation' : `These ${plural(core.operations.length, 'operation')}`} as a table</summary>${coreTable(context, core, anomaly)}</details>`
}`;
}

function coreCaption(data: TrialData, core: Core, anomaly: Anomaly): Markup {
  const size =
    core.operations.length < core.total
      ? `${core.operations.length} of ${core.total} operations that no order explains, nearest to the anomaly`
      : `The ${core.total === 1 ? 'operation' : plural(core.total, 'operation')} that no order explains`;
  const confirmed =
    anomaly.confirmedBy === null
      ? ''
      : ` (${CONFIRMATIONS[anomaly.confirmedBy] ?? `confirmed by ${shortened(anomaly.confirmedBy, 40)}`})`;
  const kinds = new Set(core.operations.map(({ completedAt, outcome }) => (completedAt === null ? 'info' : outcome)));
  const keys = (['ok', 'fail', 'info'] as const).filter((kind) => kinds.has(kind));
  const cuts = isCut(core.operations) ? '; // marks a break in the time axis' : '';
  const arrows = orderArrows(core.operations).length > 0 ? ' An arrow means “ended before the other began”.' : '';
  const cas = core.operations.some(({ f }) => f === 'cas') ? ' “cas” is a compare-and-set.' : '';
  const nil = core.operations.some((one) => /\bnil\b/.test(label(one))) ? ' “nil” means no value.' : '';
  return html`${size}${confirmed}. A bar runs from the call to the answer, ${data.timeless === true ? 'by the positions of these events in the file, which has no times' : data.notation?.clock !== undefined ? 'in the times of the file' : `in ${unitWords(scaleFor(data, anomaly))} since ${data.trial.world === null ? 'the start of the record' : 'the trial began'}`}${cuts}.${arrows}${cas}${nil} <span class="bar-keys">${keys.map((kind) => html`<span class="key ${kind}">${BAR_MEANINGS[kind]}</span> `)}${core.operations.some(({ index }) => index === anomaly.culprit) ? html`<span class="key culprit">the impossible answer</span>` : null}</span>`;
}

/** Plain descriptions of the methods that can confirm an anomaly. */
const CONFIRMATIONS: { readonly [method: string]: string } = {
  enumeration: 'confirmed by trying every possible order',
  'textbook search': 'confirmed by a second, simpler search',
};

const BAR_MEANINGS = {
  ok: 'ok',
  fail: 'fail ✗: did not happen',
  info: 'info ?: may have happened',
} as const;

/** The numbered proof. Each step ends with the letters of the operations it uses. */
export function argument({ notation }: TrialData, anomaly: Anomaly, core: Core): Markup | null {
  if (anomaly.argument.length === 0) return null;
  const letters = new Map(core.operations.map((operation, i) => [operation.index, letter(i)]));
  return html`<ol class="argument">${anomaly.argument.map((step) => {
    const named = step.operations.filter((index) => letters.has(index));
    const shown = named.length > 0 && named.length <= 8;
    return html`<li>${asClients(withoutMiddle(step.text, STEP_MAX), notation)}${shown ? named.map((index) => html` <a class="letter${index === anomaly.culprit ? ' culprit' : ''}" href="#op=${index}" title="show it in the timeline">${letters.get(index) ?? ''}</a>`) : null}</li>`;
  })}</ol>`;
}

const OUTCOME_SIGNS: { readonly [outcome in OperationOutcome]: string } = {
  ok: '✓ ok',
  fail: '✗ fail',
  info: '? info',
};

export function coreTable(context: Context, core: Core, anomaly: Anomaly): Markup {
  const scale = scaleFor(context.data, anomaly);
  return html`<div class="scroll" tabindex="0" role="region" aria-label="Operations of the core"><table><thead><tr><th scope="col">#</th><th scope="col">client</th><th scope="col">operation</th><th scope="col">outcome</th><th scope="col">from</th><th scope="col">to</th><th scope="col">node</th><th scope="col">${context.data.placeOf === undefined ? 'index' : 'where'}</th></tr></thead><tbody>${core.operations.map(
    (operation, i) =>
      html`<tr${operation.index === anomaly.culprit ? trusted(' class="culprit"') : null}><th scope="row"><span class="letter">${letter(i)}</span></th><td>${clientName(operation.process, context.data.notation)}</td><td>${label(operation)}${operation.key === null ? null : ` on ${keyWords(operation.key)}`}</td><td>${OUTCOME_SIGNS[operation.outcome]}${operation.error === null ? null : ` (${shortened(operation.error, 60)})`}</td><td class="n">${moment(operation.invokedAt, scale)}</td><td class="n">${operation.completedAt === null ? '–' : moment(operation.completedAt, scale)}</td><td>${whereWords(context.spans, operation) || '–'}</td><td class="n"><a href="#op=${operation.index}">${context.data.placeOf?.(operation.index) ?? operation.index}</a></td></tr>`,
  )}</tbody></table></div>`;
}

function reasonList(title: string, reasons: readonly string[]): Markup | null {
  if (reasons.length === 0) return null;
  return html`<section><h2>${title}</h2><ul class="reasons">${reasons.map((reason) => html`<li>${asClients(shortened(reason, 600))}</li>`)}</ul></section>`;
}

/** Renders the first screen when there is no anomaly. It explains what the trial did and did not prove. */
function unproved(context: Context): Markup {
  switch (context.data.trial.outcome) {
    case 'pass':
      return pass(context);
    case 'unknown':
      return unknown(context);
    case 'vacuous':
      return html`${reasonList('Why this is inconclusive', context.data.verdict.reasons)}
<section><h2>What to do</h2><p>Run it longer, with more clients on fewer keys, or with faults that take effect. “Coverage” below shows what happened.</p></section>`;
    default:
      return broken(context);
  }
}

function whatHolds({ verdict: { model, isolation, statistics } }: TrialData): string {
  // Weaker promises and models of whole histories search for no order, and so measure no concurrency.
  if (isolation === undefined && statistics.concurrencyMax === 0)
    return `No result broke the promise that was checked (model ${model}).`;
  if (isolation === undefined)
    return `A single order of all operations explains every result. The order was replayed to confirm it (model ${model}).`;
  if (isolation.proved === null)
    return `No transaction saw anything that ${isolation.expected.map(levelWords).join(' and ')} forbids.`;
  return `One order of all transactions explains what they read. It was replayed to confirm ${levelWords(isolation.proved)}.`;
}

function pass({ data }: Context): Markup {
  const { statistics, coverage, model } = data.verdict;
  const gaps = coverage === undefined ? [] : notCovered(coverage, data.trial.nodes.length, model);
  const bit = data.faults.filter((fault) => fault.bit);
  const kinds = [...new Set(bit.map((fault) => fault.kind))].sort();
  const idle = data.faults.filter(showsNoEffect).length;
  return html`<div class="columns"><section><h2>What was tested</h2><ul>
${coverage === undefined ? null : html`<li>${covered(coverage, model)}.</li>`}<li>${whatHolds(data)}</li>
${statistics.overlappingPairs === 0 ? null : html`<li>${plural(statistics.overlappingPairs, 'pair')} of operations on one key overlapped${statistics.concurrencyMax === 0 ? '' : `, up to ${plural(statistics.concurrencyMax, 'operation')} at once`}.</li>`}
${data.faults.length === 0 ? null : html`<li>${plural(bit.length, 'fault')} took effect${kinds.length === 0 ? '' : `: ${kinds.join(', ')}`}.</li>`}
</ul></section><section><h2>What was not tested</h2><ul>
${gaps.map((gap) => html`<li>${capital(gap)}.</li>`)}<li>Other timings: a trial tests only one of many possible orders of events.</li>
${statistics.overlappingPairs > 0 ? null : html`<li>Concurrency: no two operations on one key overlapped.</li>`}
${statistics.info === 0 ? null : html`<li>${plural(statistics.info, 'operation')} (${percent(statistics.info, statistics.operations)}) got no answer; ${statistics.info === 1 ? 'it' : 'they'} may or may not have happened.</li>`}
${data.faults.length === 0 ? html`<li>Behaviour under faults: there were none.</li>` : idle === 0 ? null : html`<li>${plural(idle, 'fault')} showed no effect.</li>`}
</ul></section></div>`;
}

function unknown({ data }: Context): Markup {
  const open = data.verdict.keys.filter((key) => key.valid === 'unknown');
  const { statistics } = data.verdict;
  return html`<div class="columns"><section><h2>What could not be decided</h2>${
    open.length === 0
      ? html`<ul>${data.verdict.reasons.map((reason) => html`<li>${reason}</li>`)}</ul>`
      : html`<div class="scroll" tabindex="0" role="region" aria-label="Undecided keys"><table><thead><tr><th scope="col">key</th><th scope="col">operations</th><th scope="col">time spent</th><th scope="col">why</th></tr></thead><tbody>${open
          .slice(0, 12)
          .map(
            (key) =>
              html`<tr><th scope="row">${keysTogether(data, key.key) ?? keyName(key.key)}</th><td class="n">${count(key.operations)}</td><td class="n">${duration(key.ms * 1e6)}</td><td>${shortened(key.reason ?? (open.length === 1 ? data.verdict.reasons[0] : undefined) ?? '–', 200)}</td></tr>`,
          )}</tbody></table></div>${open.length > 12 ? html`<p>and ${plural(open.length - 12, 'more key')}</p>` : null}`
  }</section><section><h2>What is known</h2><ul>
<li>No violation was found, but the checker did not finish.</li>
${statistics.keys <= 1 ? null : html`<li>${count(Math.max(0, statistics.keys - open.length))} of ${plural(statistics.keys, 'key')} ${statistics.keys - open.length === 1 ? 'was' : 'were'} checked completely, without a violation.</li>`}
<li>Check it again with more time or memory, or run it with fewer clients on each key. Operations without an answer make checking harder; here they are ${percent(statistics.info, statistics.operations)} of the total.</li></ul></section></div>`;
}

function broken({ data }: Context): Markup {
  // An exit that a fault asked for is no sign of trouble.
  const exits = data.nodeEvents.filter(({ kind, detail }) => kind === 'exited' && !field(detail, 'asked')).slice(-3);
  const lines = data.logs.filter((line) => line.level === 'error' || line.level === 'warn').slice(-8);
  return html`${failedCall(data) ?? reasonList('What failed', data.verdict.reasons)}
${exits.length === 0 ? null : html`<section><h2>Latest unexpected node exits</h2><ul>${exits.map((event) => html`<li>${event.node} at ${moment(event.at)}: <code>${shortened(JSON.stringify(event.detail), 400)}</code></li>`)}</ul></section>`}
${lines.length === 0 ? null : html`<section><h2>Latest warnings from the nodes</h2><pre class="log">${lines.map((line) => `${moment(line.at)}  ${line.node}  ${line.level}  ${shortened(line.text, 300)}\n`)}</pre></section>`}
<section><h2>What this means</h2><p>The test itself failed, not the system. ${count(data.verdict.statistics.operations)} operations were recorded up to that point${data.verdict.valid === true ? ', without a violation' : ''}. Fix the cause and run it again.</p></section>`;
}

function failedCall({ verdict: { misunderstanding } }: TrialData): Markup | null {
  if (misunderstanding === undefined) return null;
  const { call, node, expected, got, place } = misunderstanding;
  const rows = Object.entries({ Call: `${call} through ${node}`, Expected: expected, 'But it': got, 'Look at': place });
  return html`<section><h2>What failed</h2><dl class="rows">${rows.map(([name, text]) => (text === null ? null : html`<div><dt>${name}</dt><dd>${shortened(text, 600)}</dd></div>`))}</dl></section>`;
}

const REPEAT_TITLES: { readonly [name in RepeatCommand['name']]: string } = {
  repro: 'Run it again',
  shrink: 'Make it smaller',
  check: 'Check the history again',
};

function repeat({ repeat: commands, repeatIn, repeatNote }: TrialData): Markup | null {
  if (commands.length === 0) return null;
  return html`<section class="repeat" aria-labelledby="repeat-title"><h2 id="repeat-title">Repeat it</h2>${repeatNote === undefined ? null : html`<p class="where">${repeatNote}</p>`}${repeatIn === undefined ? null : html`<p class="where">Go to ${repeatIn} and type:</p>`}<ul>${commands.map(
    (command) =>
      html`<li><span class="repeat-name">${REPEAT_TITLES[command.name]}</span><code>${unbroken(command.command)}</code><button type="button" class="copy" data-copy="${command.command}" aria-label="Copy: ${REPEAT_TITLES[command.name].toLowerCase()}">Copy</button>${command.expect === null ? null : html`<span class="expect">${command.expect}</span>`}</li>`,
  )}</ul></section>`;
}

/** Prevents line breaks inside a command's flags, such as between "--" and "model". */
function unbroken(command: string): Markup {
  const parts = command.split(/((?<=\s)--?[\w-]+)/);
  return html`${parts.map((part, i) => (i % 2 === 1 ? html`<span class="flag">${part}</span>` : part))}`;
}

/** Lists the remaining anomalies, grouped by shape, with one sentence for each. */
export function otherAnomalies(context: Context): Markup | null {
  const { data } = context;
  const others = anomaliesInOrder(data).slice(data.trial.outcome === 'violation' ? 1 : 0);
  if (others.length === 0) return null;
  const groups = groupBy(others, (anomaly) => anomalyTitle(data, anomaly));
  return html`<section id="others"><h2>Other anomalies</h2>${[...groups].map(
    ([shape, list]) =>
      html`<h3>${shape} <span class="count">${list.length}</span></h3><ul class="anomalies">${list
        .slice(0, 20)
        .map((anomaly) => {
          const core = coreOf(context.byIndex, anomaly);
          return html`<li><details><summary>${headedAnomaly(data, anomaly).body}</summary>${argument(data, anomaly, core)}${core.operations.length === 0 ? null : coreTable(context, core, anomaly)}</details></li>`;
        })}</ul>${list.length > 20 ? html`<p>and ${count(list.length - 20)} more of this kind, all in the record</p>` : null}`,
  )}</section>`;
}
