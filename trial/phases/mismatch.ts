/** Describes a call that did not work although no fault was in force. */

import { formatClientCall } from '../../checker/explain/client-call.ts';
import { shortJson } from '../../checker/models/history-model.ts';
import type { PreflightMismatch } from '../../checker/verdict.ts';
import type { TrialContext } from './clients.ts';
import type { AnsweredCall } from './probe.ts';

export function buildMismatch(
  { system }: TrialContext,
  { invocation, answer }: AnsweredCall,
  expected = 'it to succeed',
  hint?: string,
): PreflightMismatch {
  const returned = `returned ${answer.nullFor ?? shortJson(answer.result)}`;
  return {
    call: formatClientCall(invocation),
    node: answer.node,
    expected,
    got: answer.outcome === 'ok' ? returned : `failed with "${answer.error}"`,
    place: answer.place ?? system.locateClientMethod?.(invocation.f) ?? null,
    ...(hint !== undefined && { hint }),
  };
}
