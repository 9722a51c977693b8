/**
 * The probes after the final reads stay out of the history, where their writes would hide a loss. Their answers must be
 * right all the same: an append may show that the text is gone, and a lock may repeat a token.
 */

import { judge } from '../../checker/judge.ts';
import { shortJson } from '../../checker/models/history-model.ts';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import type { Operation } from '../../history/operation.ts';
import { buildVerdictReasons, hasReason, reasonsOf } from '../../history/reasons/reason.ts';
import { formatClientCall, onlyReads } from '../../workload/operation-kinds.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { unfinishedJudgingOf } from './judging.ts';

/** Adds what the probes show to the verdict on the history. */
export async function withLastProbes(
  judged: Verdict,
  spec: CompleteSpec,
  operations: readonly Operation[],
  probes: readonly Operation[] = [],
): Promise<Verdict> {
  const judging = { ...unfinishedJudgingOf(spec), clockFaults: judged.judging?.clockFaults ?? [] };
  const telling = probes.filter((one) => one.outcome === 'ok' && (one.result !== null || onlyReads(one)));
  // A user's judge may rely on a history that ends with the final reads.
  const isOwnJudge = typeof judging.model === 'object' && typeof judging.model.own === 'function';
  if (judged.valid !== true || telling.length === 0 || isOwnJudge) return judged;

  const all = [...operations, ...probes];
  const keys = new Set(telling.map(({ key }) => key));
  // An operation without a key may touch any other.
  const related = all.some(({ key }) => key === null) ? all : all.filter(({ key }) => keys.has(key));
  const verdict = await judge(related, { ...judging, ...(judging.model === 'auto' && { model: judged.model }) });
  const [found] = verdict.anomalies;
  if (found !== undefined) return { ...judged, outcome: 'violation', valid: false, anomalies: [inWords(found, all)] };
  if (!hasReason(verdict, 'answer-malformed', 'expiry-unstated')) return judged;
  return { ...judged, outcome: verdict.outcome, valid: 'unknown', ...buildVerdictReasons(reasonsOf(verdict)) };
}

/** No report can draw the probes, and no later check can judge them, so the anomaly lists its operations itself. */
function inWords({ core, culprit, at }: Anomaly, all: readonly Operation[]): Anomaly {
  const involved = core.flatMap((index) => all[index] ?? []);
  const blamed = involved.find(({ index }) => index === culprit) ?? involved.at(-1);
  const summary = `no order of the operations explains ${blamed ? `that ${told(blamed)}` : 'the answers'}`;
  return {
    violation: 'invariant',
    shape: 'invariant',
    key: null,
    core: [],
    confirmedBy: null,
    culprit: null,
    at,
    argument: involved.map((one) => ({ text: `${told(one)}.`, operations: [] })),
    facts: { invariant: 'right answers after the final reads', summary, nodes: blamed?.node ? [blamed.node] : [] },
  };
}

function told(operation: Operation): string {
  const { node, outcome, result } = operation;
  const ending = { ok: `returned ${shortJson(result)}`, fail: 'failed', info: 'had an unknown outcome' }[outcome];
  return `${formatClientCall(operation)} through ${node} ${ending}`;
}
