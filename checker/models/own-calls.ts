/** Calls a user's model or judge. What it throws, and any result that makes no sense, becomes a ModelError. */

import type { Invocation, Json, Operation } from '../../history/operation.ts';
import { isReadOnly } from '../../history/operation-names.ts';
import type { Model as CheckedModel } from '../porcupine-ts/src/model.ts';
import { shown, usableModel } from '../porcupine-ts/src/usable-model.ts';
import { ModelError } from './history-model.ts';
import type { Finding, Judge, Model } from './own-model.ts';
import { defaultKey } from './own-states.ts';

export function checkedModel(name: string, given: Model): CheckedModel<unknown, Invocation, Json> {
  const threw = (part: string): string => `${part} of the model ${name} threw: `;
  const init = guarded(() => given.init(), threw('init'));
  const keyOf = defaultKey(name, init);
  // A step may sort or consume its arguments, and is called with the same operation many times.
  const step: Model['step'] = guarded(
    (state, { f, key, value }, result) => given.step(state, { f, key, value: copyOf(value) }, copyOf(result)),
    threw('step'),
  );
  const usable = usableModel<unknown, Invocation, Json>({
    name,
    init,
    step(state, operation, result) {
      const next = step(state, operation, result);
      // Null can be a state: a read may find that a key has expired, or may always consume it.
      const empties = next === null && state !== null && (result ?? null) !== null && isReadOnly(operation.f);
      if (!empties || step(state, operation, undefined) === null) return next;
      throw new ModelError(
        `step of the model ${name} answers null for a ${operation.f} of ${shown(result)}; ` +
          'null is a state, so return undefined if the step is impossible',
      );
    },
    key: guarded((state) => given.key?.(state) ?? keyOf(state), threw('key')),
  });
  return { ...usable, init: guarded(usable.init), step: guarded(usable.step), key: guarded(usable.key) };
}

export function findingsOf(name: string, judge: Judge, operations: readonly Operation[]): ReturnType<Judge> {
  const who = `the judge of the workload "${name}"`;
  const findings: unknown = guarded(judge, `${who} threw: `)([...operations]);
  if (typeof findings === 'string' && findings !== '') return findings;
  if (findings instanceof Promise) findings.catch(() => {});
  if (!Array.isArray(findings))
    throw new ModelError(`${who} returned ${shown(findings)}: it must return a list of findings, or a sentence`);
  const wrong = findings.findIndex((one) => !isFinding(one));
  if (wrong < 0) return findings;
  throw new ModelError(
    `${who} returned the finding ${shown(findings[wrong])}: each must have a "text", and "operations" from the history`,
  );
}

function isFinding(finding: Partial<Finding> | null | undefined): boolean {
  const { text, operations, argument = [] } = finding ?? {};
  if (typeof text !== 'string' || !Array.isArray(operations) || !Array.isArray(argument)) return false;
  return (
    operations.every((one) => Number.isInteger(one?.index)) &&
    argument.every((step) => typeof step?.text === 'string' && Array.isArray(step.operations))
  );
}

function guarded<Given extends unknown[], Result>(act: (...given: Given) => Result, prefix = ''): typeof act {
  return (...given) => {
    try {
      return act(...given);
    } catch (error) {
      if (error instanceof ModelError) throw error;
      throw new ModelError(prefix + (error instanceof Error ? error.message : shown(error)));
    }
  };
}

function copyOf<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copyOf) as T;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, copyOf(item)])) as T;
}
