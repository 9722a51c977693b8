/** The report data of a trial on one node, from a few operations. */

import { judge } from '../../checker/judge.ts';
import { type JudgeOptions, toStoredJudging } from '../../checker/judge-options.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { type TrialData, trialOfHistory } from '../../reports/trial/trial-data.ts';

export type Call = readonly [f: string, value: Json, result?: Json];

/** The calls begin at 5 s, 6 s and so on, and each takes 100 ms. */
export async function buildSequentialTrial(options: JudgeOptions, ...calls: Call[]): Promise<TrialData> {
  const operations = calls.map(([f, value, result = null], index): Operation => {
    const times = { invokedAt: (5 + index) * 1e9, completedAt: (5 + index) * 1e9 + 1e8 };
    return { index, process: index, f, key: null, value, result, outcome: 'ok', error: null, node: 'n1', ...times };
  });
  const verdict = { ...(await judge(operations, options)), judging: toStoredJudging(options) };
  const data = trialOfHistory('small', operations, verdict, {}, []);
  const unreported = { role: null, term: null, commitIndex: null, appliedIndex: null, detail: null };
  return {
    ...data,
    trial: { ...data.trial, world: 'processes', nodes: ['n1'], durationNs: 15e9 },
    nodeEvents: [{ node: 'n1', kind: 'started', at: 0, ...unreported }],
  };
}
