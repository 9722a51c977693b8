/**
 * Renders a report's table of faults: when each was active, whether it took effect, the evidence for that,
 * and how quickly the system recovered.
 */

import { diagnose } from '../../../diagnosis/diagnose.ts';
import { showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import type { FaultPeriod } from '../../../diagnosis/faults/periods.ts';
import type { Json } from '../../../history/operation.ts';
import { type FaultEvidence, finalEvidenceOf } from '../../../history/trial-records.ts';
import {
  blocksLinks,
  crashesNodes,
  filtersMessages,
  freezesNodes,
  shiftsClocks,
  stopsNodes,
  strikesRepeatedly,
} from '../../../nemesis/lookup.ts';
import { formatCount, pluralize, truncate } from '../../../runtime/text.ts';
import { type Content, html } from '../../escape.ts';
import { renderParagraph, renderTable } from '../../parts.ts';
import { formatDuration, formatTime } from '../../times.ts';
import { createSilenceMeasure } from '../page-data/availability.ts';
import type { ChartSeries } from '../page-data/series.ts';
import { describeNodeLosses, describeSparedFiles } from '../sentence/power-loss.ts';
import { isImportedHistory, type TrialData } from '../trial-data.ts';
import { describeCrashPoint } from './crash-points.ts';
import { faultNameOf } from './describe.ts';
import { faultIndexOf } from './effective.ts';

const ROWS_MAX = 200;
const EVIDENCE_FIELDS_MAX = 6;

const NOTE =
  '“Longest silence” is the longest time without an answer during the fault. “Recovered after” is measured from when the fault was healed. ' +
  'The system counts as recovered once ok answers reach half their usual rate for half a second.';

export function renderFaultTable(data: TrialData, series: ChartSeries): Content {
  const { periods } = diagnose(data);
  if (periods.length === 0) return isImportedHistory(data.trial) ? null : renderParagraph('No faults were recorded.');
  const recoveries = new Map(series.recoveries.map((recovery) => [recovery.fault, recovery]));
  const measureSilence = createSilenceMeasure(data.operations);
  const faults = [...Map.groupBy(periods, (period) => faultIndexOf(period) ?? period).values()];
  const rows = faults.slice(0, ROWS_MAX).map((parts) => {
    const first = parts[0] as FaultPeriod;
    const { startedAt } = first;
    const index = faultIndexOf(first);
    const endedAt = Math.max(...parts.map((part) => part.endedAt ?? Infinity));
    const afterNs = recoveries.get(index ?? -1)?.recoveredAfterNs;
    const listParts = (describe: (part: FaultPeriod) => string): string =>
      [...new Set(parts.map(describe))].filter(Boolean).join('; ');
    return [
      html`<a href="#fault=${first.index}">${listParts(faultNameOf)}</a>`,
      formatTime(startedAt),
      endedAt === Infinity ? 'to the end' : formatDuration(endedAt - startedAt),
      index === undefined ? '–' : describeOutcome(parts),
      listParts((part) => describeEffect(part, data)) || '–',
      formatDuration(measureSilence(startedAt, Math.min(endedAt, data.trial.durationNs))),
      afterNs === undefined ? '–' : formatRecoveryTime(afterNs),
    ];
  });
  const numberColumn = (title: string) => ({ title, kind: 'number' }) as const;
  const head = { title: 'fault', kind: 'head' } as const;
  return [
    html`<h3>Faults</h3>`,
    renderTable(
      'Faults',
      [
        head,
        numberColumn('from'),
        numberColumn('lasted'),
        'took effect',
        'evidence',
        numberColumn('longest silence'),
        numberColumn('recovered after'),
      ],
      rows,
    ),
    faults.length > ROWS_MAX ? renderParagraph(`showing ${ROWS_MAX} of ${formatCount(faults.length)} faults`) : null,
    renderParagraph(NOTE, 'note'),
  ];
}

function describeOutcome(parts: readonly FaultPeriod[]): string {
  if (parts.some(({ tookEffect }) => tookEffect)) return '✓ yes';
  return parts.every(showsNoEffect) ? '✗ no effect seen' : 'still active';
}

function formatRecoveryTime(afterNs: number | null): string {
  if (afterNs === null) return 'not in this record';
  return afterNs === 0 ? 'at once' : formatDuration(afterNs);
}

/** A chase is a fault that attacks each new leader once it reaches one of these states. */
const STRIKE_TRIGGERS: { readonly [moment: string]: string } = {
  elected: 'as soon as it was seen to lead',
  appended: 'while it had uncommitted entries',
  committed: 'after a commit',
  settled: 'while it was idle',
  members: 'while the members changed',
  behind: 'while a follower lagged',
};

/** Quotes a sentence of the fault's evidence. If it has none, the text depends on what the fault does. */
function describeEffect(period: FaultPeriod, data: TrialData): string {
  const { facts, evidence, strike, tookEffect } = period;
  if (strike !== undefined) return `a chase struck ${strike.node} ${STRIKE_TRIGGERS[strike.moment ?? ''] ?? ''}`.trim();
  const observed = stopsNodes(period) || blocksLinks(period) ? evidence.observed : undefined;
  const sentence = evidence.notBegun ?? evidence.noEffect ?? observed;
  if (sentence !== undefined) return truncate(sentence, 300);
  if (crashesNodes(period)) {
    const losses = [...describeNodeLosses(period), ...describeSparedFiles(period)];
    const wasMissed = facts.struckAt !== undefined && !facts.crashPoint;
    const point = wasMissed ? 'The crash point was not reached' : describeCrashPoint(period, data);
    if (point !== null) return [`${point}.`, ...losses].join(' ');
    return losses.join(' ') || (tookEffect ? 'seen to stop' : '');
  }
  if (freezesNodes(period)) return tookEffect ? 'seen to stand still' : '';
  if (shiftsClocks(period)) return tookEffect ? 'the clock was set' : '';
  if (filtersMessages(period)) return tookEffect ? describeFilteredMessages(evidence) : '';
  if (blocksLinks(period) || strikesRepeatedly(period))
    return evidence.dropped === undefined ? '' : `${pluralize(evidence.dropped, 'message')} dropped`;
  return formatEvidence(finalEvidenceOf(period));
}

/** The counts are missing if the trial ended before the fault did. */
function describeFilteredMessages({ held, lost }: FaultEvidence): string {
  const parts = [held && `${pluralize(held, 'message')} held back`, lost && `${pluralize(lost, 'message')} dropped`];
  return parts.filter(Boolean).join(', ') || 'at least 1 message stopped';
}

/** Process ids and clock readings are evidence, but only clutter a table. The raw record keeps them. */
const OMITTED_FIELDS = new Set(['pid', 'pids', 'at', 'trialNs', 'nodeNs', 'readsNs', 'starts']);

/** Formats evidence on one line, listing the distinct values of each field. */
export function formatEvidence(effect: Json): string {
  const valuesByField = new Map<string, string[]>();
  const walk = (json: Json, name: string): void => {
    if (json === null || json === false || json === 0 || OMITTED_FIELDS.has(name)) return;
    if (Array.isArray(json)) for (const item of json) walk(item, name);
    else if (typeof json === 'object') for (const [key, inner] of Object.entries(json)) walk(inner, key);
    else {
      const isDuration = typeof json === 'number' && /Ns$/.test(name);
      const text = isDuration ? formatDuration(json) : json === true ? '' : truncate(String(json), 40);
      const label = isDuration ? name.slice(0, -2) : name;
      const list = valuesByField.get(label);
      if (list === undefined) valuesByField.set(label, [text]);
      else if (!list.includes(text)) list.push(text);
    }
  };
  walk(effect, 'evidence');
  const parts = [...valuesByField].slice(0, EVIDENCE_FIELDS_MAX).map(([name, values]) => {
    const more = values.length > 5 ? ` … ${values.length - 4} more` : '';
    return `${truncate(name.replace(/([a-z])([A-Z])/g, '$1 $2').toLowerCase(), 30)} ${values.slice(0, more === '' ? 5 : 4).join(', ')}${more}`.trim();
  });
  return parts.join('; ');
}
