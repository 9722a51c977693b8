/** The table of what the faults did, with their evidence in words. */

import type { Json } from '../../../history/operation.ts';
import { type Content, html } from '../../escape.ts';
import { field, numberField } from '../../json-field.ts';
import { paragraph, table } from '../../parts.ts';
import { duration, moment } from '../../times.ts';
import { count, plural, shortened } from '../../wording.ts';
import { killTimes } from '../nodes/kill-times.ts';
import type { Series } from '../page-data/series.ts';
import { keptWholeIn, lossesOf } from '../sentence/power-loss.ts';
import type { TrialData } from '../trial-data.ts';
import { crashPointWords, struckAt } from './crash-points.ts';
import { type FaultPeriod, periodsOf } from './periods.ts';
import { showsNoEffect } from './words.ts';

const ROWS_MAX = 200;
const FACTS_MAX = 6;

const NOTE =
  '“Longest silence” is the longest time without an ok answer during the fault. “Recovered after” is measured from when the fault was healed. ' +
  'The system counts as recovered once ok answers reach half their usual rate for half a second.';

export function faultTable(data: TrialData, series: Series): Content {
  const periods = periodsOf(data);
  if (periods.length === 0) return data.trial.world === null ? null : paragraph('No faults were recorded.');
  const recoveries = new Map(series.recoveries.map((recovery) => [recovery.fault, recovery]));
  const lastOfFault = new Map(periods.map((period) => [period.index, period]));
  const rows = periods.slice(0, ROWS_MAX).map((period) => {
    const { index, words, startedAt, endedAt } = period;
    const recovery = lastOfFault.get(index) === period ? recoveries.get(index) : undefined;
    const afterNs = recovery?.recoveredAfterNs;
    return [
      html`<a href="#fault=${index}">${words}</a>`,
      moment(startedAt),
      endedAt === null ? 'to the end' : duration(endedAt - startedAt),
      period.bit ? '✓ yes' : showsNoEffect(period) ? '✗ no effect seen' : 'still active',
      effectWords(period, data) || '–',
      recovery === undefined ? '–' : duration(recovery.silenceNs),
      afterNs === undefined
        ? '–'
        : afterNs === null
          ? 'not in this record'
          : afterNs === 0
            ? 'at once'
            : duration(afterNs),
    ];
  });
  const number = (title: string) => ({ title, kind: 'number' }) as const;
  const head = { title: 'fault', kind: 'head' } as const;
  return [
    html`<h3>Faults</h3>`,
    table(
      'Faults',
      [
        head,
        number('from'),
        number('lasted'),
        'took effect',
        'evidence',
        number('longest silence'),
        number('recovered after'),
      ],
      rows,
    ),
    periods.length > ROWS_MAX ? paragraph(`showing ${ROWS_MAX} of ${count(periods.length)} faults`) : null,
    paragraph(NOTE, 'note'),
  ];
}

/** The state of the leader that a chase waited for. */
const MOMENTS: { readonly [moment: string]: string } = {
  elected: 'as soon as it was seen to lead',
  appended: 'while it had uncommitted entries',
  committed: 'after a commit',
  settled: 'while it was idle',
  members: 'while the members changed',
  behind: 'while a follower lagged',
};

function effectWords(period: FaultPeriod, data: TrialData): string {
  const { faults, nodeEvents } = data;
  const { kind, effect, strike, index } = period;
  if (strike !== undefined) return `a chase struck ${strike.node} ${MOMENTS[strike.moment ?? ''] ?? ''}`.trim();
  const lasted = field(effect, 'whileItLasted');
  const seen = ['kill', 'pause', 'partition'].includes(kind) ? field(lasted, 'observed') : null;
  const why = [field(effect, 'atBegin'), field(lasted, 'noEffect'), seen].find((one) => typeof one === 'string');
  if (typeof why === 'string') return shortened(why, 300);
  const dropped = numberField(lasted ?? effect, 'dropped');
  switch (kind) {
    case 'kill':
    case 'power': {
      const losses = [...lossesOf(period), ...keptWholeIn(period)];
      if (struckAt(period) !== null)
        return [`${crashPointWords(period, data) ?? 'The crash point was not reached'}.`, ...losses].join(' ');
      const { hungAt, killedAt } = killTimes(faults.find((one) => one.index === index) ?? period, nodeEvents);
      const hung = hungAt === null ? '' : `Syncs hung for ${duration(killedAt - hungAt)} before.`;
      return losses.join(' ') || hung || (period.bit ? 'seen to stop' : '');
    }
    case 'pause':
      return period.bit ? 'seen to stand still' : '';
    case 'clock':
      return period.bit ? 'the clock was set' : '';
    case 'partition':
    case 'chase':
      return dropped === null ? '' : `${plural(dropped, 'message')} dropped`;
    default:
      return evidence(lasted ?? effect);
  }
}

/** Process ids and clock readings are evidence, but only clutter a table. The raw record keeps them. */
const UNTOLD = new Set(['pid', 'pids', 'at', 'trialNs', 'nodeNs', 'readsNs', 'starts']);

/** Formats evidence on one line, listing the distinct values of each field. */
export function evidence(effect: Json): string {
  const facts = new Map<string, string[]>();
  const walk = (json: Json, name: string): void => {
    if (json === null || json === false || json === 0 || UNTOLD.has(name)) return;
    if (Array.isArray(json)) for (const item of json) walk(item as Json, name);
    else if (typeof json === 'object') for (const [key, inner] of Object.entries(json)) walk(inner, key);
    else {
      const inTime = typeof json === 'number' && /Ns$/.test(name);
      const told = inTime ? duration(json) : json === true ? '' : shortened(String(json), 40);
      const label = inTime ? name.slice(0, -2) : name;
      const list = facts.get(label);
      if (list === undefined) facts.set(label, [told]);
      else if (!list.includes(told)) list.push(told);
    }
  };
  walk(effect, 'evidence');
  if (facts.size === 0) return '–';
  const words = [...facts].slice(0, FACTS_MAX).map(([name, told]) => {
    const more = told.length > 5 ? ` … ${told.length - 4} more` : '';
    return `${shortened(name.replace(/([a-z])([A-Z])/g, '$1 $2').toLowerCase(), 30)} ${told.slice(0, more === '' ? 5 : 4).join(', ')}${more}`.trim();
  });
  return words.join('; ');
}
