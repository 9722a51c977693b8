/** Compares the roles that Ordeal shows with those in the store's journal, at every answer of every stored trial. */

import { buildNodeSpans, type NodeSpan } from '../../../diagnosis/nodes/timeline.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { describeNodeState } from '../../../reports/trial/nodes/describe.ts';
import type { Run, StoredTrial } from '../run-case.ts';
import type { Answer } from '../store/journal.ts';
import { collectClaims } from './claims.ts';

/** It executes every request, and only its role changes. */
const PRIMARY = 'n1';
const ROLE_CLAIM = /read of (\w+) from [^']*'s write of (\d+) \(n1, (\w+), term (\d+)\)/g;

type Journal = readonly Answer[];

export function whyRoleIsUntrue(run: Run): string | null {
  if (!run.attempt.quirks.includes('changes-role')) return null;
  const journals = run.truth.trials.map(({ journal }) => journal);
  const problems = [
    ...run.stored.flatMap((trial) => findUntrueSpan(trial, journals) ?? []),
    ...listUntrueSentences(run, journals.flat()),
  ];
  return problems.join('; ') || null;
}

function listUntrueSentences(run: Run, answers: Journal): string[] {
  const written = new Set(answers.map(({ key, value, status }) => [key, value, status?.role, status?.term].join()));
  return [...collectClaims(run).matchAll(ROLE_CLAIM)]
    .filter(([, ...fields]) => !written.has(fields.join()))
    .map(([claim]) => `it says "${claim}"`);
}

const identify = ({ f, key, value, result }: Answer | Operation): string =>
  JSON.stringify([f, key, f === 'read' ? result : value]);

/** A journal does not name its trial, so any of those that have most of the trial's answers may vouch for it. */
function findUntrueSpan(trial: StoredTrial, journals: readonly Journal[]): string | null {
  const spans = buildNodeSpans(trial.nodeEvents, trial.durationNs ?? 0).get(PRIMARY) ?? [];
  const answered = trial.operations.filter(({ outcome }) => outcome === 'ok');
  const comparisons = journals.map((journal) => compareWithJournal(answered, spans, journal));
  const most = Math.max(...comparisons.map(({ matchCount }) => matchCount));
  const problems = comparisons.filter(({ matchCount }) => matchCount === most).map(({ problem }) => problem);
  if (problems.length > 0 && !problems.includes(null)) return `in ${trial.id}, ${problems[0]}`;
  // A fault or a busy machine may keep a node from answering the last poll.
  const mustAnswer = trial.world === 'simulator' && trial.faults.length === 0 && trial.outcome !== 'broken';
  return mustAnswer && spans.at(-1)?.gap?.after === null ? `the last gap of ${trial.id} has no second end` : null;
}

function compareWithJournal(operations: readonly Operation[], spans: readonly NodeSpan[], journal: Journal) {
  const answersByIdentity = Map.groupBy(journal, identify);
  const problems = operations.flatMap((operation) => {
    const answers = answersByIdentity.get(identify(operation));
    const during = spans.filter(({ from, to }) => from <= endTimeOf(operation) && to >= operation.invokedAt);
    if (answers === undefined || during.length === 0) return [];
    if (during.some((span) => answers.some((answer) => allows(span, answer)))) return [null];
    const shown = during.map((span) => describeNodeState(span)).join('; ');
    return [`${PRIMARY} is "${shown}" during ${identify(operation)}, but was ${JSON.stringify(answers[0]?.status)}`];
  });
  return { matchCount: problems.length, problem: problems.find((problem) => problem !== null) ?? null };
}

/** The store's terms only rise until it restarts, so those in a gap lie between its ends. */
function allows({ role, term, gap }: NodeSpan, { status }: Answer): boolean {
  if (status === undefined) return false;
  if (role !== null) return role === status.role && term === status.term;
  return (gap?.before?.term ?? 0) <= status.term && status.term <= (gap?.after?.term ?? Infinity);
}
