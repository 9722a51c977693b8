/** What a pass leaves open although a user would take it as checked. */

import type { ReadHistory } from '../../history/files/read-history.ts';
import { judge } from '../judge.ts';
import type { JudgeOptions } from '../judge-options.ts';
import type { Verdict } from '../verdict.ts';

const DRAIN_MS = 5000;

export async function limitsOfPass(history: ReadHistory, { model }: Verdict, options: JudgeOptions): Promise<string[]> {
  if (model === 'bank' && (options.total ?? options.initial) === undefined)
    return ['all reads agree on the total; to find money that was lost before the first read, pass --total'];
  if (!history.notation?.traits?.drained || model === 'total-queue') return [];
  const { anomalies } = await judge(history.operations, { model: 'total-queue', drained: true, timeMs: DRAIN_MS });
  const lost = anomalies.find(({ shape }) => shape === 'never-taken')?.argument[0]?.text;
  return lost === undefined ? [] : [`${lost} If the drain emptied the queue, that is a violation: --model total-queue`];
}
