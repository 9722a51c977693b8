/**
 * Decides whether a node that has exited is started again. Many programs exit when their database is away, and rely on
 * a service manager. That is no crash if a fault on something that the node depends on explains it.
 */

import { MS } from '../../../history/time-units.ts';
import { dependenciesOf, type NodeRole } from '../../roles.ts';
import { CLEAR_LINK, type Clock, isSameLinkRule, type NodeId, type Restarts, type RuledLink } from '../../world.ts';
import { DEFAULT_START_TIMEOUT_MS } from './readiness.ts';

/** A node may notice a fault only after it has ended. */
const NOTICE_MS = 5000;
/** A node that was started again has recovered once it has been ready for this long. */
const STEADY_MS = 3000;

export interface RestartRules {
  readonly roles: readonly NodeRole[];
  readonly failoverMs: number;
  readonly recoveryMs: number;
}

export class RestartPolicy implements Restarts {
  /** How long a restarted node may need to recover after all faults have healed. */
  readonly limitNs: number;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #roles: readonly NodeRole[];
  /**
   * How long after a dependency's fault a node may exit. `again` applies to a node that was just restarted. It may be
   * longer, because a dependency that is ready may not serve yet.
   */
  readonly #graceNs: { readonly first: number; readonly again: number };
  /** For each node, when each of its faults ended; Infinity while one lasts. */
  readonly #faultEnds = new Map<NodeId, Map<string, number>>();
  /** When each node that was started again counts as recovered. */
  readonly #steadyAt = new Map<NodeId, number>();

  constructor(clock: Pick<Clock, 'now'>, rules?: RestartRules, startMs = DEFAULT_START_TIMEOUT_MS) {
    const { roles = [], failoverMs = 0, recoveryMs = 0 } = rules ?? {};
    const first = Math.max(NOTICE_MS, failoverMs) * MS;
    this.#clock = clock;
    this.#roles = roles;
    this.#graceNs = { first, again: Math.max(first, recoveryMs * MS) };
    this.limitNs = this.#graceNs.again + (startMs + STEADY_MS) * MS;
  }

  noteFault(node: NodeId, name: string, isActive: boolean): void {
    const ends = this.#faultEnds.get(node) ?? new Map<string, number>();
    this.#faultEnds.set(node, ends);
    if (isActive) ends.set(name, Infinity);
    else if (ends.get(name) === Infinity) ends.set(name, this.#clock.now());
  }

  noteLinks(rules: readonly RuledLink[]): void {
    for (const { from, to, rule } of rules)
      for (const node of [from, to]) this.noteFault(node, `link ${from} ${to}`, !isSameLinkRule(rule, CLEAR_LINK));
  }

  /**
   * The dependency whose fault would explain an exit of this node now; null if there is none. Of several, the one whose
   * fault ended last.
   */
  faultedDependency(node: NodeId): NodeId | null {
    const since = this.#clock.now() - this.#graceNs[this.unstableNodes().includes(node) ? 'again' : 'first'];
    const lastFaultEndOf = (id: NodeId): number => Math.max(...(this.#faultEnds.get(id)?.values() ?? []));
    const dependencies = dependenciesOf(this.#roles, node).filter((id) => lastFaultEndOf(id) >= since);
    return (
      dependencies.find((id) => dependencies.every((other) => lastFaultEndOf(id) >= lastFaultEndOf(other))) ?? null
    );
  }

  /** For a node whose role names no dependency: another role that is under a fault now, and could be one. */
  possibleDependency(node: NodeId): string | undefined {
    if (dependenciesOf(this.#roles, node).length > 0) return undefined;
    const isCandidate = (id: NodeId): boolean =>
      [...(this.#faultEnds.get(id)?.values() ?? [])].includes(Infinity) &&
      !dependenciesOf(this.#roles, id).includes(node);
    return this.#roles.find(({ nodes }) => !nodes.includes(node) && nodes.some(isCandidate))?.name;
  }

  noteRestart(node: NodeId): void {
    this.#steadyAt.set(node, Infinity);
  }

  noteDown(node: NodeId): void {
    this.noteFault(node, 'down', true);
    this.noteFault(node, 'pause', false);
    if (this.unstableNodes().includes(node)) this.noteRestart(node);
  }

  noteReady(node: NodeId): void {
    this.noteFault(node, 'down', false);
    if (this.unstableNodes().includes(node)) this.#steadyAt.set(node, this.#clock.now() + STEADY_MS * MS);
  }

  /** The nodes that were restarted, and have not yet been ready for STEADY_MS. */
  unstableNodes(): NodeId[] {
    return [...this.#steadyAt].flatMap(([node, at]) => (at > this.#clock.now() ? node : []));
  }
}
