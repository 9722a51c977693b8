/**
 * After the final reads, a trial sends probes to see that the store still takes writes. They stay out of the history,
 * where they would hide a lost value. Their answers are checked here all the same: an append may show that the text is
 * gone, and a lock may repeat a token.
 */

import { formatClientCall } from '../../checker/explain/client-call.ts';
import { judge } from '../../checker/judge.ts';
import { shortJson } from '../../checker/models/history-model.ts';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { rangeOf } from '../../history/declarations/keys-and-values.ts';
import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import type { Operation } from '../../history/operation.ts';
import { buildVerdictReasons, hasReason, reasonsOf } from '../../history/reasons/reason.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { buildUnfinishedJudgeOptions } from './judging.ts';

/** Adds what the probes show to the verdict on the history. */
export async function judgeLastProbes(
  historyVerdict: Verdict,
  spec: CompleteSpec,
  operations: readonly Operation[],
  probes: readonly Operation[] = [],
): Promise<Verdict> {
  const judgeOptions = { ...buildUnfinishedJudgeOptions(spec), clockFaults: historyVerdict.judging?.clockFaults ?? [] };
  const informative = probes.filter(
    (operation) => operation.outcome === 'ok' && (operation.result !== null || isReadOnlyOperation(operation)),
  );
  // A user's judge may rely on a history that ends with the final reads.
  const isUserJudge = typeof judgeOptions.model === 'object' && typeof judgeOptions.model.own === 'function';
  if (historyVerdict.valid !== true || informative.length === 0 || isUserJudge) return historyVerdict;

  const all = [...operations, ...probes];
  const keys = new Set(informative.map(({ key }) => key));
  // An operation without a key may touch any other, and so may one that reads a range.
  const related = all.some((operation) => operation.key === null || rangeOf(operation) !== null)
    ? all
    : all.filter(({ key }) => keys.has(key));
  const probeVerdict = await judge(related, {
    ...judgeOptions,
    ...(judgeOptions.model === 'auto' && { model: historyVerdict.model }),
  });
  const [found] = probeVerdict.anomalies;
  if (found !== undefined)
    return { ...historyVerdict, outcome: 'violation', valid: false, anomalies: [toTextualAnomaly(found, all)] };
  if (!hasReason(probeVerdict, 'answer-malformed', 'expiry-unstated')) return historyVerdict;
  return {
    ...historyVerdict,
    outcome: probeVerdict.outcome,
    valid: 'unknown',
    ...buildVerdictReasons(reasonsOf(probeVerdict)),
  };
}

/** No report can draw the probes, and no later check can judge them, so the anomaly lists its operations itself. */
function toTextualAnomaly({ core, culprit, at }: Anomaly, all: readonly Operation[]): Anomaly {
  const involved = core.flatMap((index) => all[index] ?? []);
  const blamed = involved.find(({ index }) => index === culprit) ?? involved.at(-1);
  const summary = `no order of the operations explains ${blamed ? `that ${describeOperation(blamed)}` : 'the answers'}`;
  return {
    violation: 'invariant',
    shape: 'invariant',
    key: null,
    core: [],
    confirmedBy: null,
    culprit: null,
    at,
    argument: involved.map((operation) => ({ text: `${describeOperation(operation)}.`, operations: [] })),
    facts: { invariant: 'right answers after the final reads', summary, nodes: blamed?.node ? [blamed.node] : [] },
  };
}

function describeOperation(operation: Operation): string {
  const { node, outcome, result } = operation;
  const ending = { ok: `returned ${shortJson(result)}`, fail: 'failed', info: 'had an unknown outcome' }[outcome];
  return `${formatClientCall(operation)} through ${node} ${ending}`;
}
