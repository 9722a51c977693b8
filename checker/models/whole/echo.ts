/** Maelstrom's echo: each answer repeats its request. */

import type { Json, Operation } from '../../../history/operation.ts';
import { sameJson } from '../../../history/same-json.ts';
import { anyForm, shortJson } from '../history-model.ts';
import { eachKey, type WholeModel } from './whole-model.ts';

export const echoModel: WholeModel = {
  name: 'echo',
  summary: 'each answer repeats its request',
  conventions: 'echo v → v, or {"echo": v}',
  traits: {
    holds: 'nothing',
    readBack: null,
    finalReads: 'none',
    isJudgedEarly: true,
    needsOverlap: false,
    needsLeader: false,
  },
  expectedForm: anyForm,
  recognises: (operations) => operations[0]?.f === 'echo',
  judge: eachKey(['echo'], (operations) => {
    const answered = operations.filter(({ outcome }) => outcome === 'ok');
    if (answered.length === 0) return { vacuous: 'no request was answered' };
    return answered
      .filter((one) => !repeats(one))
      .map((one) => ({ text: `${shortJson(one.value)} came back as ${shortJson(one.result)}`, operations: [one] }));
  }),
};

/** Maelstrom records the whole body of the reply. */
function repeats({ value, result }: Operation): boolean {
  const body = (result ?? {}) as { readonly [name: string]: Json };
  const echo = body.echo ?? body[':echo'];
  return sameJson(value, result) || (echo !== undefined && sameJson(value, echo));
}
