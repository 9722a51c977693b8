/** What a pass leaves open although a user would take it as checked. */

import type { ReadHistory } from '../../history/formats/file-history.ts';
import { judge } from '../judge.ts';
import type { JudgeOptions } from '../judge-options.ts';
import { EXCLUSION_UNCHECKED } from '../models/lease/lease.ts';
import { builtInModel, modelTraits } from '../models/registry.ts';
import { clientsLeftOut } from '../models/whole/final-reads.ts';
import type { Verdict } from '../verdict.ts';

const DRAIN_MS = 5000;
const SHOWN_MAX = 5;

export async function limitsOfPass(history: ReadHistory, { model }: Verdict, options: JudgeOptions): Promise<string[]> {
  const { holds, finalReads } = modelTraits(model);
  if (builtInModel(model)?.takes?.includes('holdMs') && options.holdMs === undefined) return [EXCLUSION_UNCHECKED];
  if (holds === 'balances' && (options.total ?? options.initial) === undefined)
    return ['all reads agree on the total; to find money that was lost before the first read, pass --total'];
  if (finalReads === 'converging' && !history.notation?.anonymous) {
    const names = clientsLeftOut(history.operations).map((one) => `client ${history.notation?.clients?.[one] ?? one}`);
    const more = names.length > SHOWN_MAX ? ', …' : '';
    return names.length === 0 ? [] : [`there is no final read of ${names.slice(0, SHOWN_MAX).join(', ')}${more}`];
  }
  // A model with repeated final reads has looked for losses itself.
  if (!history.notation?.traits?.drained || finalReads === 'repeated') return [];
  const { anomalies } = await judge(history.operations, { model: 'total-queue', drained: true, timeMs: DRAIN_MS });
  const lost = anomalies.find(({ shape }) => shape === 'never-taken')?.argument[0]?.text;
  return lost === undefined ? [] : [`${lost} If the drain emptied the queue, that is a violation: --model total-queue`];
}
