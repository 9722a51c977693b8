/**
 * Decides a weak consistency model for one register with unique values, without a search. Each session constrains the
 * order of the register's versions, and the model holds exactly if these constraints have no cycle.
 *
 * Under every model the initial version is first, each client's writes keep their order, and a compare-and-set follows
 * the version that it replaced. Real time across clients does not count, so sequential consistency implies
 * read-your-writes and monotonic reads.
 */

import { mentionProcess } from '../../history/notation.ts';
import type { Operation } from '../../history/operation.ts';
import type { PerKeyConsistency } from '../expectations.ts';
import { classifyAs, formatBriefly, withPremises } from '../explain/detection.ts';
import { buildGraph, findComponents } from '../isolation/src/graph/graph.ts';
import type { Finding } from '../models/user/user-model.ts';
import { INITIAL_VERSION, type RegisterVersions } from './versions.ts';

interface VersionUse {
  readonly operation: Operation;
  readonly version: number;
  readonly verb: 'read' | 'wrote';
}

/** One client read or wrote these versions in this order, so the later one must not be older. */
interface Constraint {
  readonly earlier: VersionUse;
  readonly later: VersionUse;
}

const ANOMALY_KINDS = {
  sequential: 'not-sequential',
  'read-your-writes': 'own-write-missed',
  'monotonic-reads': 'read-went-back',
} as const;

export function findVersionOrderViolations(
  consistency: PerKeyConsistency,
  versions: RegisterVersions,
): readonly Finding[] {
  return findContradictions(consistency, versions).map((finding) => {
    // Without the reads that saw them, writes of unknown outcome need not have happened.
    const core = new Set(finding.operations);
    for (const operation of core) core.add(versions.seenBy.get(operation) ?? operation);
    // A finding's last operation is its culprit, so that one is repeated at the end.
    return { ...finding, operations: [...core, ...finding.operations.slice(-1)] };
  });
}

function findContradictions(consistency: PerKeyConsistency, versions: RegisterVersions): readonly Finding[] {
  if (versions.unexplained.length > 0) return versions.unexplained.slice(0, 1);
  // Reading a version again orders nothing. But writing a version after reading it is a contradiction, and must stay.
  const constraints = buildConstraints(consistency, versions).filter(
    ({ earlier, later }) => earlier.version !== later.version || later.verb === 'wrote',
  );
  const chains = buildCasChains(versions, consistency === 'sequential');
  const isFinding = 'text' in chains;
  if (isFinding) return [chains];
  const { head, depth } = chains;
  // One constraint is a contradiction by itself if it points backwards within a chain, or into the initial chain.
  const backwards = constraints.find(({ earlier: { version: a }, later: { version: b } }) =>
    head[a] === head[b] ? (depth[a] as number) >= (depth[b] as number) : head[b] === INITIAL_VERSION,
  );
  const cycle = backwards === undefined ? findCycle(constraints, head) : [backwards];
  return cycle === null ? [] : [explainCycle(consistency, cycle, versions)];
}

function buildConstraints(consistency: PerKeyConsistency, { accesses }: RegisterVersions): Constraint[] {
  const constraints: Constraint[] = [];
  const lastRead = new Map<number, VersionUse>();
  const lastWrite = new Map<number, VersionUse>();
  for (const { operation, reads, writes } of accesses) {
    const { process, outcome } = operation;
    const read = reads === null ? undefined : ({ operation, version: reads, verb: 'read' } as const);
    const write = writes === null ? undefined : ({ operation, version: writes, verb: 'wrote' } as const);
    const addConstraint = (first: VersionUse | undefined, second: VersionUse | undefined): void => {
      if (first !== undefined && second !== undefined) constraints.push({ earlier: first, later: second });
    };
    if (consistency !== 'monotonic-reads') addConstraint(lastWrite.get(process), read);
    if (consistency !== 'read-your-writes') addConstraint(lastRead.get(process), read);
    if (consistency === 'sequential') addConstraint(lastRead.get(process), write);
    addConstraint(lastWrite.get(process), write);
    addConstraint(read, write);
    // An operation of unknown outcome may take effect after its client's later ones.
    if (outcome === 'ok' && read !== undefined) lastRead.set(process, read);
    if (outcome === 'ok' && write !== undefined) lastWrite.set(process, write);
  }
  return constraints;
}

/**
 * If a compare-and-set is atomic, nothing comes between it and the version that it replaced, so a chain of such
 * versions is one vertex of the graph. Returns, for each version, the first version of its chain (`head`) and its
 * distance from it (`depth`), or a finding if two operations replaced the same version.
 */
function buildCasChains(
  { accesses, values, writers }: RegisterVersions,
  isAtomic: boolean,
): { head: number[]; depth: number[] } | Finding {
  const next = new Map<number, number>();
  for (const { operation, reads, writes } of isAtomic ? accesses : []) {
    if (reads === null || writes === null) continue;
    // The operation that already replaced this version, if any. The initial version has no writer.
    const first = writers[next.get(reads) ?? INITIAL_VERSION];
    if (first !== undefined)
      return {
        text: 'Both replaced the same value.',
        operations: [first, operation],
        found: classifyAs('double-cas', { second: operation.index, first: first.index }),
      };
    next.set(reads, writes);
  }
  const head = [...values.keys()];
  const depth = values.map(() => 0);
  const followers = new Set(next.values());
  for (const first of next.keys())
    if (!followers.has(first))
      for (let at = next.get(first), steps = 1; at !== undefined; at = next.get(at)) {
        head[at] = first;
        depth[at] = steps++;
      }
  return { head, depth };
}

/** The shortest cycle through the last constraint that lies on one. */
function findCycle(constraints: readonly Constraint[], head: readonly number[]): Constraint[] | null {
  const endpointOf = (side: keyof Constraint) => (edge: number) =>
    head[(constraints[edge] as Constraint)[side].version] as number;
  const source = endpointOf('earlier');
  const target = endpointOf('later');
  const graph = buildGraph(head.length, constraints.length, source, target);
  const { componentOf } = findComponents(graph);
  const closingEdge = constraints.findLastIndex(
    (_, edge) => source(edge) !== target(edge) && componentOf[source(edge)] === componentOf[target(edge)],
  );
  if (closingEdge < 0) return null;
  const reachedBy = new Map([[target(closingEdge), closingEdge]]);
  for (const node of reachedBy.keys())
    for (const edge of graph.edges.subarray(graph.offsets[node], graph.offsets[node + 1]))
      if (!reachedBy.has(target(edge))) reachedBy.set(target(edge), edge);
  const cycle: Constraint[] = [];
  for (let edge = closingEdge; cycle.length === 0 || edge !== closingEdge; edge = reachedBy.get(source(edge)) as number)
    cycle.push(constraints[edge] as Constraint);
  return cycle.reverse();
}

function explainCycle(
  consistency: PerKeyConsistency,
  cycle: readonly Constraint[],
  versions: RegisterVersions,
): Finding {
  const { values, writers } = versions;
  // Blame the read that goes furthest back by the order in which the writes began. The penalty ranks every write below
  // every read.
  const regressionOf = ({ earlier, later }: Constraint): number =>
    earlier.version - later.version - (later.verb === 'read' ? 0 : 2 * values.length);
  const { earlier, later } = cycle.reduce((worst, constraint) =>
    regressionOf(constraint) > regressionOf(worst) ? constraint : worst,
  );
  const describeUse = ({ operation, verb, version }: VersionUse): string =>
    operation.f === 'delete' ? 'deleted the key' : `${verb} ${formatBriefly(values[version] ?? null)}`;
  const argument = cycle.map(({ earlier: a, later: b }) => ({
    text: `${mentionProcess(a.operation.process, true)} ${describeUse(a)}, then ${describeUse(b)}.`,
    operations: [...new Set([a.operation.index, b.operation.index])],
  }));
  const hasChain = cycle.some((edge, at) => edge.later.version !== cycle[(at + 1) % cycle.length]?.earlier.version);
  const why =
    later.version === INITIAL_VERSION
      ? ': the initial value comes before every write'
      : hasChain
        ? ', given that each compare-and-set directly follows the value that it replaced'
        : '';
  const text = `No order of the values allows this${why}.`;
  const uses = cycle.flatMap((edge) => [edge.earlier, edge.later]);
  const shownWriters = uses.flatMap(({ version }) => writers[version] ?? []);
  const anomaly = classifyAs(
    ANOMALY_KINDS[later.verb === 'read' ? consistency : 'sequential'],
    { read: later.operation.index, earlier: earlier.operation.index },
    {
      before: formatBriefly(values[earlier.version] ?? null),
      ...(later.version !== earlier.version && { after: formatBriefly(values[later.version] ?? null) }),
    },
  );
  return {
    text,
    operations: [...shownWriters, ...uses.map(({ operation }) => operation), later.operation],
    argument: [...argument, { text, operations: [] }],
    found: withPremises(anomaly, findPremises(uses, versions)),
  };
}

/** The operations of a cycle, except the writes that its reads refer to. */
function findPremises(uses: readonly VersionUse[], { writers, seenBy }: RegisterVersions): { id: number }[] {
  const referred = new Set(uses.filter(({ verb }) => verb === 'read').map(({ version }) => writers[version]));
  const premises = new Set(
    uses
      .filter(({ verb, operation }) => verb === 'read' || !referred.has(operation))
      .map((premise) => premise.operation),
  );
  // A write of unknown outcome counts only with a read that saw it.
  for (const premise of premises) if (!referred.has(premise)) premises.add(seenBy.get(premise) ?? premise);
  return [...premises].map(({ index }) => ({ id: index }));
}
