/** Runs a user's judge on a history under other function names, and records how it reacts. */

import type { Json, Operation } from '../../../../history/operation.ts';
import { spoilAnswer } from '../../../porcupine-ts/src/model-checks/made-up-answers.ts';
import { withBigInts } from '../adapter.ts';
import { runUserJudge } from '../guarded-calls.ts';
import { sampleOperations } from '../model-check.ts';
import type { Judge } from '../user-model.ts';
import type { Renaming } from './names.ts';

/** Nothing in it depends on a finding's text, which may quote a name. */
export interface Reaction {
  readonly outcome: 'pass' | 'violation' | 'unknown' | 'broken';
  /** What the judge returned, unless it threw. */
  readonly returned?: ReturnType<Judge>;
  /** The outcome, and the operations of each finding. */
  readonly findings: string;
  /** Which fields of which operations it read. That shows a known name even if nothing is found. */
  readonly reads: string;
}

export class Probe {
  readonly operations: readonly Operation[];
  readonly #judge: Judge;
  readonly #tracesReads: boolean;
  readonly #reactions = new Map<string, Reaction>();

  constructor(judge: Judge, operations: readonly Operation[], tracesReads: boolean) {
    this.#judge = judge;
    this.operations = operations;
    this.#tracesReads = tracesReads;
  }

  /** @param omitted a function whose calls are left out */
  run(renaming: Renaming, omitted?: string): Reaction {
    const id = JSON.stringify([[...renaming].filter(([f, name]) => f !== name).sort(), omitted]);
    const reaction = this.#reactions.get(id) ?? this.callJudge(renaming, omitted);
    this.#reactions.set(id, reaction);
    return reaction;
  }

  /** Whether the judge finds the same again in each earlier run. */
  isRepeatable(): boolean {
    return [...this.#reactions].every(([id, { findings }]) => {
      const [renaming, omitted]: [[string, string][], string | null] = JSON.parse(id);
      return this.callJudge(new Map(renaming), omitted ?? undefined).findings === findings;
    });
  }

  /** Unlike `run`, this never returns an earlier reaction. */
  callJudge(renaming: Renaming, omitted?: string): Reaction {
    const reads = new Set<string>();
    // A judge may sort or consume what it gets.
    const history = this.operations
      .filter(({ f }) => f !== omitted)
      .map((operation) => {
        const { f, value, result } = operation;
        const copy = withBigInts({ ...operation, f: renaming.get(f) ?? f, value: clone(value), result: clone(result) });
        return this.#tracesReads ? traceReads(copy, reads) : copy;
      });
    const listReads = (): string => [...reads].sort().join();
    try {
      const returned = runUserJudge('', this.#judge, history);
      if (typeof returned === 'string')
        return { outcome: 'unknown', returned, findings: 'unknown', reads: listReads() };
      const findings = returned.map(({ operations }) => `[${operations.map(({ index }) => index)}]`).sort();
      const outcome = findings.length === 0 ? 'pass' : 'violation';
      return { outcome, returned, findings: findings.join(), reads: listReads() };
    } catch {
      return { outcome: 'broken', findings: 'broken', reads: listReads() };
    }
  }
}

const clone = (value: Json): Json => (typeof value === 'object' && value !== null ? structuredClone(value) : value);

/** Uses accessors, because a judge could not clone a proxy. */
function traceReads(operation: Operation, reads: Set<string>): Operation {
  const traced = {};
  for (const field of Object.keys(operation))
    Object.defineProperty(traced, field, {
      enumerable: true,
      configurable: true,
      get() {
        // How often a judge asks for the name depends only on the order of its tests.
        if (field !== 'f') reads.add(`${operation.index} ${field}`);
        return Reflect.get(operation, field);
      },
      set: (value) => Reflect.set(operation, field, value),
    });
  return traced as Operation;
}

const PREFIX_OPERATIONS = 40;

/** A short part of the history as it is, and with other answers or in another order. */
export function createSampleProbes(judge: Judge, operations: readonly Operation[]): Probe[] {
  const chosen = new Set([...operations.slice(0, PREFIX_OPERATIONS), ...sampleOperations(operations)]);
  const sample = operations.filter((operation) => chosen.has(operation)).map((call, index) => ({ ...call, index }));
  const withWrongAnswers = sample.map((call) => ({ ...call, result: (spoilAnswer(call.result)[0] ?? null) as Json }));
  const withoutAnswers = sample.map((call) => ({ ...call, result: null }));
  const reversed = sample.map((call, at) => {
    const { f, key, value, outcome, result } = sample.at(-1 - at) as Operation;
    return { ...call, f, key, value, outcome, result };
  });
  // A judge that objects to every variant would seem to ignore the updates, so some answer with their arguments.
  const withArgumentsAsAnswers = (pick: (earlier: readonly Operation[]) => Operation | undefined): Operation[] =>
    sample.map((call, at) => {
      const earlier = sample.slice(0, at).filter(({ key, value }) => key === call.key && value !== null);
      return call.value === null ? { ...call, result: pick(earlier)?.value ?? null } : call;
    });
  const withFirstArguments = withArgumentsAsAnswers((earlier) => earlier[0]);
  const withLatestArguments = withArgumentsAsAnswers((earlier) => earlier.at(-1));
  const variants = [sample, withWrongAnswers, withFirstArguments, withLatestArguments, withoutAnswers, reversed];
  const distinct = new Map(variants.map((variant) => [JSON.stringify(variant), variant]));
  return [...distinct.values()].map((variant) => new Probe(judge, variant, true));
}
