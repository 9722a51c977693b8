/** Maelstrom's echo: each answer repeats its request. */

import type { Json, Operation } from '../../../history/operation.ts';
import { sameJson } from '../../../history/same-json.ts';
import { acceptAnyForm, shortJson } from '../history-model.ts';
import { createPerKeyJudge, type WholeModel } from './whole-model.ts';

export const echoModel: WholeModel = {
  name: 'echo',
  summary: 'each answer repeats its request',
  conventions: 'echo v → v, or {"echo": v}',
  traits: {
    // Nodes store nothing, so a trial has nothing to read back before or after the faults.
    holds: 'nothing',
    readBack: null,
    finalReads: 'none',
    // A wrong answer shows at once, so --fail-fast can check a running trial.
    isJudgedEarly: true,
    // A trial needs neither concurrent operations nor a fault on a leader to test this model.
    needsOverlap: false,
    needsLeader: false,
  },
  reads: 'everything',
  expectedForm: acceptAnyForm,
  recognises: (operations) => operations[0]?.f === 'echo',
  listsEveryKind: true,
  judge: createPerKeyJudge(['echo'], (operations) => {
    const answered = operations.filter(({ outcome }) => outcome === 'ok');
    if (answered.length === 0) return { vacuous: 'no request was answered' };
    return answered
      .filter((operation) => !isEchoed(operation))
      .map((operation) => ({
        text: `${shortJson(operation.value)} came back as ${shortJson(operation.result)}`,
        operations: [operation],
      }));
  }),
};

/** Maelstrom records the whole body of the reply. */
function isEchoed({ value, result }: Operation): boolean {
  const body = (result ?? {}) as { readonly [name: string]: Json };
  const echo = body.echo ?? body[':echo'];
  return sameJson(value, result) || (echo !== undefined && sameJson(value, echo));
}
