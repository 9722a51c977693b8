/**
 * Checks that a script keeps its workload's rules. Models and clients rely on them: if a script enqueued one value
 * twice, or released a lock that it never took, a correct store would look wrong.
 *
 * Workloads do not declare their rules. So a call is allowed only if the workload itself can generate it: we offer it
 * the call's own keys and numbers, and let it draw until it returns that call.
 */

import { isDeepStrictEqual } from 'node:util';
import { formatClientCall } from '../../checker/explain/client-call.ts';
import { readsManyKeys } from '../../history/declarations/key-reads.ts';
import { isAcquire, isDelete, isRelease, microOpsOf } from '../../history/declarations/questions.ts';
import { type Invocation, isRecord, type Json } from '../../history/operation.ts';
import { below, draws } from '../../runtime/draw.ts';
import { isKeptKey, isRenewedKey } from '../kept-leases.ts';
import { groupOfKey } from '../rotating-keys.ts';
import { invocationOf } from '../run.ts';
import type { WorkloadTraits } from '../traits.ts';
import type { Turn, Workload } from '../workload.ts';
import { listGeneratedKeys, listNumbers, type ScriptCall } from './script.ts';

type ScriptedWorkload = Pick<Workload, 'name' | 'next'> & { readonly traits: WorkloadTraits };

/** A call may be rare if it is a user's, or has several arguments: the bank draws 280 different transfers. */
const DRAWS_MAX = { common: 500, rare: 5000 };
const EXAMPLES = 200;
/** Stands for a number that the call does not contain. */
const FOREIGN_NUMBER = Number.MAX_SAFE_INTEGER - 1234;

const random = draws(0, 'script.rules');

/** A turn that depends on nothing but `sample`. */
function createSampleTurn(sample: number, client: number, options: Turn['options']): Turn {
  let drawn = 0;
  const draw = (limit: number): number => below(random(sample, drawn++), limit);
  const constants = { key: () => 'k1', unique: () => 1, seen: () => null, previous: null, count: 0 };
  return { ...constants, client, options, draw, supports: () => draw(2) === 0 };
}

/** Null if the workload's calls can be taken out of their context. That is known to be safe for the built-in ones. */
export function whyNotScriptable(workload: ScriptedWorkload, options: Turn['options'] = {}): string | null {
  if (workload.traits.followsFeed) return 'its calls name revisions, which change when other calls do';
  if (!workload.traits.hasOwnRules) return null;
  for (let sample = 0; sample < EXAMPLES; sample++) {
    let usesAnswers = false;
    const noteUse = (): null => {
      usesAnswers = true;
      return null;
    };
    const [first, later] = [0, sample].map((count) => {
      const turn = { ...createSampleTurn(sample, sample % 7, options), count, seen: noteUse };
      return workload.next(Object.defineProperty(turn, 'previous', { get: noteUse })).f;
    });
    if (usesAnswers) return 'its calls depend on earlier answers';
    if (first !== later) return 'its calls come in a fixed order';
  }
  return null;
}

/** Takes a script's calls one by one, in the order of their times. */
export class ScriptRules {
  readonly #workload: ScriptedWorkload;
  readonly #options: Turn['options'];
  /** The unique numbers that earlier calls have taken, each with its scope: "k1 7". */
  readonly #taken = new Set<string>();
  readonly #previousCalls = new Map<number, ScriptCall>();

  constructor(workload: ScriptedWorkload, options: Turn['options'] = {}) {
    this.#workload = workload;
    this.#options = options;
  }

  /** Appends the call to the script, unless it breaks a rule. */
  tryAdd(call: ScriptCall): boolean {
    if (this.#movesLockHolder(call)) return false;
    const added: string[] = [];
    for (const part of this.#splitIntoParts(call)) {
      const numbers = this.#generate(part, call.client, this.#taken);
      if (numbers === null) {
        for (const number of added) this.#taken.delete(number);
        return false;
      }
      for (const number of numbers) this.#taken.add(number);
      added.push(...numbers);
    }
    this.#previousCalls.set(call.client, call);
    return true;
  }

  /** Says which rule a call breaks that `tryAdd` has refused. */
  explainRefusal(call: ScriptCall): string {
    const { client, f } = call;
    if (this.#movesLockHolder(call)) return 'a client must release a lock through the node that granted it';
    if (this.#splitIntoParts(call).every((part) => this.#generate(part, client, new Set()) !== null))
      return 'its value is used earlier in the script, and must be unique';
    const drawn = Array.from({ length: EXAMPLES }, (_, sample) =>
      invocationOf(this.#workload.next(this.#createTurn(sample, client))),
    );
    const examples = new Map(drawn.map((example) => [example.f, formatClientCall(example)]));
    const allowed = examples.get(f) ?? [...examples.values()].join(' or ');
    const hint =
      examples.has(f) && allowed.includes('k1') ? '; keys are k1, k2 and so on, and values count from 1' : '';
    return `in the workload "${this.#workload.name}", client ${client} can here only send a call like ${allowed}${hint}`;
  }

  /** Changing the node closes the connection, at which a store may free its locks. */
  #movesLockHolder({ f, client, node }: ScriptCall): boolean {
    const previous = this.#previousCalls.get(client);
    return isRelease({ f }) && previous !== undefined && isAcquire(previous) && previous.node !== node;
  }

  /** Built-in models allow any mix of micro-operations, and drawing a whole transaction again would be unlikely. */
  #splitIntoParts({ f, key, value }: Invocation): Invocation[] {
    const microOps = this.#workload.traits.hasOwnRules ? [] : microOpsOf({ f, key, value });
    return microOps.length === 0 ? [{ f, key, value }] : microOps.map((microOp) => ({ f, key, value: [microOp] }));
  }

  /** The previous call counts as successful, because the script must also be right if a lock is granted. */
  #createTurn(sample: number, client: number): Turn {
    const operation = this.#previousCalls.get(client);
    const previous = operation ? ({ operation, answer: { outcome: 'ok', result: true, error: null } } as const) : null;
    return { ...createSampleTurn(sample, client, this.#options), previous };
  }

  /** Returns the unique numbers with which the workload generates this call, or null if it does not. */
  #generate(call: Invocation, client: number, taken: ReadonlySet<string>): string[] | null {
    const { traits } = this.#workload;
    const keys = traits.expiry === 'allowed' && isKeptKey(call.key) ? [call.key as string] : listGeneratedKeys(call);
    // The trial adds deletes to the workload's own operations.
    if (isDelete(call) && traits.deletePercent > 0)
      return groupOfKey(String(call.key)) === keys[0] && call.value === null ? [] : null;
    // It also adds renewals, in which an owner asks again.
    if (traits.expiry === 'allowed' && isRenewedKey(call.key))
      return isAcquire(call) && typeof call.value === 'string' ? [] : null;
    const numbers = listNumbers(call);
    // A compare-and-set may expect any value.
    const seenValues: Json[] = traits.isRegister ? [null, ...numbers] : [null];

    const generateOnce = (sample: number, usesCount: boolean): string[] | null => {
      const turn = this.#createTurn(sample, client);
      const pickFrom = <Item>(items: readonly Item[]): Item | undefined => items[turn.draw(Math.max(1, items.length))];
      const used: string[] = [];
      const takeNumber = (scope: string, offered: readonly number[]): number => {
        const number = pickFrom(offered.filter((candidate) => !taken.has(`${scope} ${candidate}`)));
        if (number !== undefined) used.push(`${scope} ${number}`);
        return number ?? FOREIGN_NUMBER;
      };
      const generated = this.#workload.next({
        ...turn,
        count: takeNumber(`count of ${client}`, usesCount ? numbers : []),
        key: () => pickFrom(keys) ?? 'k1',
        unique: (scope) =>
          takeNumber(
            scope,
            numbers.filter((number) => number > 0),
          ),
        seen: () => pickFrom(seenValues) ?? null,
      });
      return this.#splitIntoParts(invocationOf(generated)).some((part) => isDeepStrictEqual(part, call)) ? used : null;
    };
    const drawsMax =
      traits.hasOwnRules || isRecord(call.value) || readsManyKeys(call) ? DRAWS_MAX.rare : DRAWS_MAX.common;
    for (let sample = 0; sample < drawsMax; sample++) {
      // Some workloads make a value unique with the client's count. The others must not use up a count.
      const used = generateOnce(sample, false) ?? generateOnce(sample, true);
      if (used !== null) return used;
    }
    return null;
  }
}
