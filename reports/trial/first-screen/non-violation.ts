/**
 * Renders the top of the report for every outcome but a violation: what a pass did and did not test, what could not be
 * decided, or what to do about a trial that was broken (could not run) or vacuous (tested nothing).
 */

import { formatLevel } from '../../../checker/explain/describe-isolation.ts';
import { showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import { createGap, expecting, findGaps } from '../../../history/gaps/gap.ts';
import { hasReason } from '../../../history/reasons/reason.ts';
import { formatCount, formatPercent, pluralize, truncate } from '../../../runtime/text.ts';
import { type Content, html } from '../../escape.ts';
import { renderRankedGaps } from '../../gaps.ts';
import { renderFoldedSection, renderList, renderParagraph, renderSection, renderTable } from '../../parts.ts';
import { formatDuration } from '../../times.ts';
import { formatKeyName } from '../../wording.ts';
import { describeCoverage, listCoverageGaps } from '../coverage.ts';
import { listEffectiveFaults } from '../faults/effective.ts';
import { describeKeyGroup } from '../sentence/context.ts';
import { isImportedHistory, type TrialData } from '../trial-data.ts';
import { renderBrokenTrial } from './broken.ts';

const KEYS_MAX = 12;

export function renderNonViolation(data: TrialData): Content {
  switch (data.trial.outcome) {
    case 'pass':
      return renderPass(data);
    case 'unknown':
      // The system behaved differently in the simulator and on real processes.
      if (data.verdict.worlds !== undefined)
        return renderSection('What to do', renderParagraph(`${data.verdict.worlds.text} ${WORLDS_DISAGREE_ADVICE}`));
      return html`<div class="columns">${renderUnknown(data)}</div>`;
    case 'broken':
      return renderBrokenTrial(data);
    case 'vacuous':
      // A remedy is a command that would test more. It is shown elsewhere, and replaces this general advice.
      return data.remedy === undefined
        ? renderSection(
            'What to do',
            renderParagraph(isImportedHistory(data.trial) ? VACUOUS_FILE_ADVICE : VACUOUS_TRIAL_ADVICE),
          )
        : null;
    case 'violation':
      return null;
  }
}

const VACUOUS_TRIAL_ADVICE =
  'Remove the cause that is named above, and run it again. “Coverage” below shows what happened.';
const WORLDS_DISAGREE_ADVICE =
  'Look in the nodes’ logs for what the program expects of its machine, or test it with --world processes.';
const VACUOUS_FILE_ADVICE =
  'Record a history in which clients read what they wrote, and check that “How the file was read” below is right.';

function describeWhatHolds({ verdict: { model, isolation, statistics } }: TrialData): string {
  // Weaker consistency models and whole-history checks search for no order, and so measure no concurrency.
  if (isolation === undefined && statistics.concurrencyMax === 0)
    return `No result violated the guarantee that was checked (model ${model}).`;
  if (isolation === undefined)
    return `A single order of all operations explains every result. The order was replayed to confirm it (model ${model}).`;
  // `proved` is the isolation level for which the checker found and replayed an order, if any.
  if (isolation.proved === null)
    return `No transaction saw anything that ${isolation.expected.map(formatLevel).join(' and ')} forbids.`;
  return `One order of all transactions explains what they read. It was replayed to confirm ${formatLevel(isolation.proved)}.`;
}

function renderPass(data: TrialData): Content {
  const { statistics, coverage, model } = data.verdict;
  const { overlappingPairs, concurrencyMax, info, operations } = statistics;
  const effective = listEffectiveFaults(data);
  const kinds = [...new Set(effective.map((fault) => fault.kind))].sort();
  const concurrencyNote = concurrencyMax === 0 ? '' : `, up to ${pluralize(concurrencyMax, 'operation')} at once`;
  const unanswered = `${pluralize(info, 'operation')} (${formatPercent(info, operations)}) got no answer`;
  const tested = [
    coverage === undefined ? null : `${describeCoverage(coverage, model)}.`,
    describeWhatHolds(data),
    overlappingPairs === 0
      ? null
      : `${pluralize(overlappingPairs, 'pair')} of operations on one key overlapped${concurrencyNote}.`,
    data.faults.length === 0
      ? null
      : `${pluralize(effective.length, 'fault')} took effect${kinds.length === 0 ? '' : `: ${kinds.join(', ')}`}.`,
    info === 0 ? null : `${unanswered}; ${info === 1 ? 'it' : 'they'} may or may not have happened.`,
    'A trial tests only one of many possible orders of events.',
  ];
  return renderFoldedSection('What was tested', renderList(tested), 'tested');
}

/** Everything that qualifies a pass. An imported history has notes on what was not judged, and no faults to add. */
export function renderGaps(data: TrialData): Content {
  const { statistics, coverage, model, reasons } = data.verdict;
  const isImported = isImportedHistory(data.trial);
  const gaps = [
    ...(coverage === undefined ? [] : listCoverageGaps(coverage, data.trial.nodes.length, model)),
    statistics.overlappingPairs === 0 && createGap('no-overlap'),
    !isImported && data.faults.length === 0 && createGap('no-fault'),
    expecting(
      'effects',
      data.faults.filter(showsNoEffect).map(({ kind }) => kind),
    ),
  ];
  const notes = isImported && reasons.length > 0 ? html`<b>Note:</b> ${reasons.join('; ')}.` : null;
  return [renderParagraph(notes, 'meaning'), renderRankedGaps(findGaps(gaps))];
}

function renderUnknown(data: TrialData): Content {
  const { keys, reasons, statistics } = data.verdict;
  const undecidedKeys = keys.filter((key) => key.valid === 'unknown');
  const rows = undecidedKeys
    .slice(0, KEYS_MAX)
    .map(({ key, operations, ms, reason }) => [
      describeKeyGroup(data, key) ?? formatKeyName(key),
      formatCount(operations),
      formatDuration(ms * 1e6),
      truncate(reason ?? (undecidedKeys.length === 1 ? reasons[0] : undefined) ?? '–', 200),
    ]);
  const columns = [
    { title: 'key', kind: 'head' },
    { title: 'operations', kind: 'number' },
    { title: 'time spent', kind: 'number' },
    'why',
  ] as const;
  const undecided = [
    undecidedKeys.length === 0 ? null : renderTable('Undecided keys', columns, rows),
    undecidedKeys.length > KEYS_MAX
      ? renderParagraph(`and ${pluralize(undecidedKeys.length - KEYS_MAX, 'more key')}`)
      : null,
  ];
  const decided = Math.max(0, statistics.keys - undecidedKeys.length);
  const known = [
    'No violation was found, but that is no proof.',
    statistics.keys <= 1 || undecidedKeys.length === 0
      ? null
      : `${formatCount(decided)} of ${pluralize(statistics.keys, 'key')} ${decided === 1 ? 'was' : 'were'} checked completely, without a violation.`,
    hasReason(data.verdict, 'search-undecided', 'levels-undecided')
      ? `${HARD_SEARCH_ADVICE} Here they are ${formatPercent(statistics.info, statistics.operations)} of the total.`
      : null,
  ];
  return [renderSection('What could not be decided', undecided), renderSection('What is known', renderList(known))];
}

const HARD_SEARCH_ADVICE =
  'Check it again with more time or memory, or run it with fewer clients on each key. Operations without an answer make checking harder.';
