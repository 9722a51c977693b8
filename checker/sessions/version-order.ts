/**
 * A weaker promise holds if a register's versions have an order that meets its constraints, so exactly if these have no
 * cycle. Under every promise the initial version is first, each client's writes keep their order, and a compare-and-set
 * follows the version that it replaced. Time across clients does not count, so sequential consistency implies the other
 * two.
 */

import { mentionProcess } from '../../history/notation.ts';
import type { Operation } from '../../history/operation.ts';
import type { PerKeyConsistency } from '../expectations.ts';
import { found, shown, withPremises } from '../explain/part.ts';
import { componentsOf, graphOf } from '../isolation/src/graph/graph.ts';
import type { Finding } from '../models/own-model.ts';
import { INITIAL, type Versions } from './versions.ts';

interface Touch {
  readonly operation: Operation;
  readonly version: number;
  readonly verb: 'read' | 'wrote';
}

/** One client touched these versions in this order, so the second must not be older. */
type Constraint = readonly [Touch, Touch];

const KIND = {
  sequential: 'not-sequential',
  'read-your-writes': 'own-write-missed',
  'monotonic-reads': 'read-went-back',
} as const;

export function findBroken(promise: PerKeyConsistency, versions: Versions): readonly Finding[] {
  return contradictions(promise, versions).map((finding) => {
    // Without the reads that saw them, writes of unknown outcome need not have happened.
    const core = new Set(finding.operations);
    for (const operation of core) core.add(versions.seenBy.get(operation) ?? operation);
    return { ...finding, operations: [...core, ...finding.operations.slice(-1)] };
  });
}

function contradictions(promise: PerKeyConsistency, versions: Versions): readonly Finding[] {
  if (versions.unexplained.length > 0) return versions.unexplained.slice(0, 1);
  const constraints = constraintsOf(promise, versions).filter(
    ([a, b]) => a.version !== b.version || b.verb === 'wrote',
  );
  const chains = chainsOf(versions, promise === 'sequential');
  if ('text' in chains) return [chains];
  const { head, depth } = chains;
  const backwards = constraints.find(([{ version: a }, { version: b }]) =>
    head[a] === head[b] ? (depth[a] as number) >= (depth[b] as number) : head[b] === INITIAL,
  );
  const cycle = backwards === undefined ? cycleIn(constraints, head) : [backwards];
  return cycle === null ? [] : [findingOf(promise, cycle, versions)];
}

function constraintsOf(promise: PerKeyConsistency, { accesses }: Versions): Constraint[] {
  const constraints: Constraint[] = [];
  const lastRead = new Map<number, Touch>();
  const lastWrite = new Map<number, Touch>();
  for (const { operation, reads, writes } of accesses) {
    const { process, outcome } = operation;
    const read = reads === null ? undefined : ({ operation, version: reads, verb: 'read' } as const);
    const write = writes === null ? undefined : ({ operation, version: writes, verb: 'wrote' } as const);
    const order = (first: Touch | undefined, second: Touch | undefined): void => {
      if (first !== undefined && second !== undefined) constraints.push([first, second]);
    };
    if (promise !== 'monotonic-reads') order(lastWrite.get(process), read);
    if (promise !== 'read-your-writes') order(lastRead.get(process), read);
    if (promise === 'sequential') order(lastRead.get(process), write);
    order(lastWrite.get(process), write);
    order(read, write);
    // An operation of unknown outcome may take effect after its client's later ones.
    if (outcome === 'ok' && read !== undefined) lastRead.set(process, read);
    if (outcome === 'ok' && write !== undefined) lastWrite.set(process, write);
  }
  return constraints;
}

/**
 * If a compare-and-set is atomic, nothing comes between it and the version that it replaced. Such a chain of versions
 * moves as one.
 */
function chainsOf(
  { accesses, values, writers }: Versions,
  isAtomic: boolean,
): { head: number[]; depth: number[] } | Finding {
  const next = new Map<number, number>();
  for (const { operation, reads, writes } of isAtomic ? accesses : []) {
    if (reads === null || writes === null) continue;
    const first = writers[next.get(reads) ?? INITIAL];
    if (first !== undefined)
      return {
        text: 'Both replaced the same value.',
        operations: [first, operation],
        found: found('double-cas', { second: operation.index, first: first.index }),
      };
    next.set(reads, writes);
  }
  const head = [...values.keys()];
  const depth = values.map(() => 0);
  const followers = new Set(next.values());
  for (const first of next.keys())
    if (!followers.has(first))
      for (let at = next.get(first), steps = 1; at !== undefined; at = next.get(at))
        [head[at], depth[at]] = [first, steps++];
  return { head, depth };
}

/** The shortest cycle through the last constraint that lies on one. */
function cycleIn(constraints: readonly Constraint[], head: readonly number[]): Constraint[] | null {
  const end = (side: 0 | 1) => (edge: number) => head[(constraints[edge] as Constraint)[side].version] as number;
  const source = end(0);
  const target = end(1);
  const graph = graphOf(head.length, constraints.length, source, target);
  const { of } = componentsOf(graph);
  const closing = constraints.findLastIndex(
    (_, edge) => source(edge) !== target(edge) && of[source(edge)] === of[target(edge)],
  );
  if (closing < 0) return null;
  const reachedBy = new Map([[target(closing), closing]]);
  for (const node of reachedBy.keys())
    for (const edge of graph.edges.subarray(graph.offsets[node], graph.offsets[node + 1]))
      if (!reachedBy.has(target(edge))) reachedBy.set(target(edge), edge);
  const cycle: Constraint[] = [];
  for (let edge = closing; cycle.length === 0 || edge !== closing; edge = reachedBy.get(source(edge)) as number)
    cycle.push(constraints[edge] as Constraint);
  return cycle.reverse();
}

function findingOf(promise: PerKeyConsistency, cycle: readonly Constraint[], versions: Versions): Finding {
  const { values, writers } = versions;
  // Blame the read that goes furthest back by the order in which the writes began.
  const setback = ([a, b]: Constraint): number => a.version - b.version - (b.verb === 'read' ? 0 : 2 * values.length);
  const [earlier, later] = cycle.reduce((worst, one) => (setback(one) > setback(worst) ? one : worst));
  const did = ({ operation, verb, version }: Touch): string =>
    operation.f === 'delete' ? 'deleted the key' : `${verb} ${shown(values[version] ?? null)}`;
  const argument = cycle.map(([a, b]) => ({
    text: `${mentionProcess(a.operation.process, true)} ${did(a)}, then ${did(b)}.`,
    operations: [...new Set([a.operation.index, b.operation.index])],
  }));
  const hasChain = cycle.some(([, b], at) => b.version !== cycle[(at + 1) % cycle.length]?.[0].version);
  const why =
    later.version === INITIAL
      ? ': the initial value comes before every write'
      : hasChain
        ? ', given that each compare-and-set directly follows the value that it replaced'
        : '';
  const text = `No order of the values allows this${why}.`;
  const shownWriters = cycle.flat().flatMap(({ version }) => writers[version] ?? []);
  const anomaly = found(
    KIND[later.verb === 'read' ? promise : 'sequential'],
    { read: later.operation.index, earlier: earlier.operation.index },
    {
      before: shown(values[earlier.version] ?? null),
      ...(later.version !== earlier.version && { after: shown(values[later.version] ?? null) }),
    },
  );
  return {
    text,
    operations: [...shownWriters, ...cycle.flat().map(({ operation }) => operation), later.operation],
    argument: [...argument, { text, operations: [] }],
    found: withPremises(anomaly, premisesOf(cycle.flat(), versions)),
  };
}

/** The operations of a cycle, except the writes that its reads refer to. */
function premisesOf(touches: readonly Touch[], { writers, seenBy }: Versions): { id: number }[] {
  const referred = new Set(touches.filter(({ verb }) => verb === 'read').map(({ version }) => writers[version]));
  const premises = new Set(
    touches.filter(({ verb, operation }) => verb === 'read' || !referred.has(operation)).map((one) => one.operation),
  );
  // A write of unknown outcome counts only with a read that saw it.
  for (const one of premises) if (!referred.has(one)) premises.add(seenBy.get(one) ?? one);
  return [...premises].map(({ index }) => ({ id: index }));
}
