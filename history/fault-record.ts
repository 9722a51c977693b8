/** Gives a stored fault its types. The faults of a running trial come through here too. */

import { isRecord, type Json } from './operation.ts';
import { faultEvidenceSchema, faultFactsSchema, faultParamsSchema, powerCutSchema } from './schemas/faults.ts';
import { keepValidFields } from './schemas/fields.ts';
import type { FaultEvidence, FaultRecord, StoredFault } from './trial-records.ts';

export function parseFault({ asked, effect, bit, ...rest }: StoredFault): FaultRecord {
  // A fault that found no target stores only its parameters.
  const { drawn = asked, ...facts } = fieldsOf(asked);
  return {
    ...rest,
    tookEffect: bit,
    params: keepValidFields(faultParamsSchema, drawn),
    facts: keepValidFields(faultFactsSchema, facts),
    evidence: parseEvidence(effect),
    raw: { asked, effect },
  };
}

function parseEvidence(effect: Json): FaultEvidence {
  // Until a fault ends or acts again, it stores only the evidence of its beginning.
  const { atBegin = effect, whileItLasted = null } = fieldsOf(effect);
  return {
    ...keepValidFields(faultEvidenceSchema, { ...fieldsOf(atBegin), ...fieldsOf(whileItLasted) }),
    ...(typeof atBegin === 'string' && { notBegun: atBegin }),
    ...(Array.isArray(atBegin) && { cuts: atBegin.map((cut) => keepValidFields(powerCutSchema, cut)) }),
  };
}

const fieldsOf = (json: Json): { readonly [name: string]: Json } => (isRecord(json) ? json : {});
