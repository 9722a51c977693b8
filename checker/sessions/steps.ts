/**
 * States every weaker promise as one problem: put steps in an order in which each comes after those that it must
 * follow, and each read finds the value that was written last. The promises differ only in what a step must follow.
 * These are the constraints of version-order.ts, for reads that do not name their writes.
 */

import type { Json, Operation } from '../../history/operation.ts';
import type { WeakConsistency } from '../expectations.ts';
import { identity } from '../explain/part.ts';
import { hasFailed, type InitialOf, valueRead, valueWritten } from './versions.ts';

/** In place of a value: nothing is read, or nothing is written. */
export const NONE = -1;

/**
 * An operation that may have taken effect, with its key and values numbered. No two keys share the number of a value.
 */
export interface Numbered {
  readonly operation: Operation;
  readonly key: number;
  readonly reads: number;
  readonly writes: number;
}

export interface Registers {
  /** In the order of their invocations. */
  readonly all: readonly Numbered[];
  readonly failed: readonly Operation[];
  /** By key. */
  readonly initial: readonly number[];
  readonly valueCount: number;
}

export interface Step extends Numbered {
  /** Its position in the list of steps. */
  id: number;
  readonly occurs: 'once' | 'at most once' | 'any number of times';
  readonly after: readonly Step[];
  /** The step before which a spare write must come. */
  until: Step | null;
}

export function registersOf(operations: readonly Operation[], initialOf: InitialOf): Registers {
  const keys = new Map<string | null, { readonly key: number; readonly values: Map<Json, number> }>();
  const initial: number[] = [];
  let valueCount = 0;
  const numbered = (operation: Operation): Numbered => {
    if (!keys.has(operation.key)) {
      keys.set(operation.key, { key: keys.size, values: new Map([[identity(initialOf(operation.key)), valueCount]]) });
      initial.push(valueCount++);
    }
    const { key, values } = keys.get(operation.key)!;
    const numberOf = (value: Json | undefined): number => {
      if (value === undefined) return NONE;
      if (!values.has(identity(value))) values.set(identity(value), valueCount++);
      return values.get(identity(value))!;
    };
    return { operation, key, reads: numberOf(valueRead(operation)), writes: numberOf(valueWritten(operation)) };
  };
  const all = operations
    .filter((one) => !hasFailed(one) && (one.outcome === 'ok' || valueWritten(one) !== undefined))
    .sort((a, b) => a.invokedAt - b.invokedAt || a.index - b.index)
    .map(numbered);
  return { all, failed: operations.filter(hasFailed), initial, valueCount };
}

interface Session {
  lastRead?: Step;
  /** The latest one of each value. */
  readonly plainReads: Map<number, Step>;
  /** The step that the client's next write must follow. */
  last?: Step;
  /** The spare writes since then, by value. */
  readonly spares: Map<number, Step>;
}

/**
 * Lists the steps that must occur in the order of their answers, and then the others by value.
 *
 * With `kept`, the problem is made easier, so that if it has no solution, the whole history has none. Other reads are
 * dropped. Other writes become spare: they may occur any number of times, between the kept operations of their client.
 */
export function stepsOf(promise: WeakConsistency, { all }: Registers, kept?: ReadonlySet<Numbered>): Step[] {
  const wanted = new Set([...(kept ?? [])].flatMap(({ reads }) => (reads === NONE ? [] : reads)));
  const isAtomic = promise === 'sequential' || promise === 'sequential-across-keys';
  const sessions = new Map<number, Session>();
  const steps: Step[] = [];
  const implied = new Set<Step>();
  for (const one of all) {
    const { operation, key, reads, writes } = one;
    const isSpare = kept !== undefined && !kept.has(one);
    if (isSpare && !wanted.has(writes)) continue;
    const session: Session = sessions.get(operation.process) ?? { plainReads: new Map(), spares: new Map() };
    sessions.set(operation.process, session);
    // An operation of unknown outcome may take effect after its client's later ones.
    const isOk = operation.outcome === 'ok';
    const occurs = isSpare ? 'any number of times' : isOk ? 'once' : 'at most once';
    const add = (from: number, to: number, ...earlier: (Step | undefined)[]): Step => {
      const after = earlier.filter((step) => step !== undefined);
      const step: Step = { id: 0, operation, key, reads: from, writes: to, occurs, after, until: null };
      steps.push(step);
      return step;
    };
    if (isSpare) {
      if (!isOk) add(NONE, writes, session.last);
      else if (!session.spares.has(writes)) session.spares.set(writes, add(NONE, writes, session.last));
      continue;
    }
    let [read, last]: (Step | undefined)[] = [];
    if (isAtomic) last = add(reads, writes === reads ? NONE : writes, session.last);
    else {
      if (reads !== NONE) read = add(reads, NONE, promise === 'monotonic-reads' ? session.lastRead : session.last);
      if (writes !== NONE) last = add(NONE, writes, session.last, read);
    }
    if (isOk && read !== undefined) session.lastRead = read;
    if (isOk && read !== undefined && promise === 'read-your-writes') {
      // The write that explains this read also explains the client's earlier reads of the value.
      const earlier = session.plainReads.get(reads);
      if (earlier !== undefined) implied.add(earlier);
      if (writes === NONE) session.plainReads.set(reads, read);
    }
    if (isOk && last !== undefined) {
      session.last = last;
      for (const spare of session.spares.values()) spare.until = last;
      session.spares.clear();
    }
  }
  const answeredAt = ({ operation }: Step): number => Number(operation.completedAt);
  const sorted = [
    ...steps.filter((step) => isRequired(step) && !implied.has(step)).sort((a, b) => answeredAt(a) - answeredAt(b)),
    ...steps.filter((step) => !isRequired(step)).sort((a, b) => a.writes - b.writes || a.reads - b.reads),
  ];
  for (const [id, step] of sorted.entries()) step.id = id;
  return sorted;
}

export const isRequired = ({ occurs }: Step): boolean => occurs === 'once';

/** Nothing follows a write that need not occur, so one can stand in for another. */
export const areAlike = (a: Step, b: Step | undefined): boolean =>
  !isRequired(a) && a.occurs === b?.occurs && a.reads === b.reads && a.writes === b.writes;
