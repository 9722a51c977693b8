/** Completes and checks a spec that has a script: literal calls in place of a workload's drawn ones. */

import { formatClientCall } from '../../checker/explain/client-call.ts';
import { isDelete } from '../../history/declarations/questions.ts';
import { ReasonError } from '../../history/reasons/reason.ts';
import { MS } from '../../history/time-units.ts';
import { dropsUnsynced } from '../../nemesis/lookup.ts';
import { paramsOf } from '../../nemesis/scheduling/params.ts';
import { ScriptRules, whyNotScriptable } from '../../workload/script/rules.ts';
import type { ScriptCall } from '../../workload/script/script.ts';
import { describeUnknownName, InputError } from '../input-error.ts';
import { workloadOf } from './definitions.ts';
import { mayDelete } from './deletes.ts';
import type { CompleteSpec, Spec, SpecInput } from './schema.ts';

const TIME_MIN_MS = 100;

interface ScriptNodes {
  readonly all: readonly string[];
  readonly withClients: readonly string[];
}

/** The trial lasts at least until its last step, so that an edit need not adjust its length. */
export function computeScriptDefaults({ script, schedule }: Pick<Spec, 'script' | 'schedule'>, given: SpecInput) {
  if (script === undefined) return {};
  const times = [...script.map(({ at }) => at), ...(schedule ?? []).map(({ at, durationNs }) => at + durationNs)];
  const endMs = Math.ceil(times.reduce((last, at) => Math.max(last, at), 0) / MS);
  return {
    script: script.toSorted((a, b) => a.at - b.at),
    timeMs: Math.max(given.timeMs ?? TIME_MIN_MS, endMs),
    overtimeMs: 0,
    ...(script.some(isDelete) && { deletes: true }),
  };
}

const refuseCall = (call: ScriptCall, why: string): InputError =>
  new InputError(`the script is not valid: ${formatClientCall(call)} at ${call.at}: ${why}`);

/** Throws InputError for a script that cannot run, or that could make a correct store look wrong. */
export function requireValidScript(spec: CompleteSpec, nodes: ScriptNodes): void {
  const { script = [] } = spec;
  if (spec.operations !== null || spec.idle || spec.clientsAfterMs !== null)
    throw new InputError('a spec with a "script" cannot also set "operations", "idle" or "clientsAfterMs"');
  for (const node of spec.schedule.flatMap(({ recorded }) => recorded?.nodes ?? []))
    if (!nodes.all.includes(node))
      throw new InputError(`the trial's schedule is not valid: ${describeUnknownName('node', node, nodes.all)}`);
  for (const fault of spec.schedule) {
    const { recorded } = fault;
    const { target, order = [] } = paramsOf(fault);
    // Such a cut ignores its recorded nodes.
    if (dropsUnsynced(fault) && target === 'all' && recorded && recorded.nodes.length < order.length)
      throw new InputError(`the trial's schedule is not valid: a power cut of only some nodes needs "target": "one"`);
  }
  for (const call of script) {
    if (!nodes.withClients.includes(call.node))
      throw refuseCall(call, describeUnknownName('node', call.node, nodes.withClients));
    if (call.client >= spec.clients)
      throw refuseCall(call, `client ${call.client} needs "clients" to be at least ${call.client + 1}`);
  }
  try {
    requireWorkloadRules(spec, script);
  } catch (error) {
    // A user's workload has thrown.
    throw error instanceof ReasonError ? new InputError(error.message) : error;
  }
}

function requireWorkloadRules(spec: CompleteSpec, script: readonly ScriptCall[]): void {
  const workload = workloadOf(spec);
  const obstacle = whyNotScriptable(workload, spec.options);
  if (obstacle !== null) throw new InputError(`the workload "${workload.name}" cannot have a script: ${obstacle}`);
  const rules = new ScriptRules(workload, spec.options);
  for (const call of script) {
    if (!rules.tryAdd(call)) throw refuseCall(call, rules.explainRefusal(call));
    if (isDelete(call) && !workload.traits.hasOwnRules && !mayDelete(spec))
      throw refuseCall(call, 'the model may not know delete');
  }
}

/** The methods of a user's client are known only once it has connected. Throws InputError. */
export function requireSupportedScript({ script = [] }: CompleteSpec, methods: ReadonlySet<string>): void {
  const call = script.find(({ f }) => !methods.has(f));
  if (call !== undefined) throw refuseCall(call, `the system's client has no ${call.f}`);
}

/** Whether the spec lists its operations, and so tests only what one failure needed. */
export const hasPickedOperations = ({ operations, script }: Pick<Spec, 'operations' | 'script'>): boolean =>
  operations !== null || script !== undefined;
