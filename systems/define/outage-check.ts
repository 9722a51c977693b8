/**
 * When nodes do not serve after the faults are healed, decides whether the store is down or the user's system file has
 * a bug: a `client()` that never returns, a `close()` that leaks connections, or a `ready` that rejects a node which
 * serves. To the trial, each looks just like an outage. So each node is checked in every other way available: by a TCP
 * connection, `ready` and `status`.
 */

import { because, type Reason } from '../../history/reasons/reason.ts';
import { isResponse, messageOf } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import { acceptsConnections } from '../../world/processes/supervisor/readiness.ts';
import type { NodeId, World } from '../../world/world.ts';
import type { ClientAnswer } from '../running-system.ts';
import { isUserCodeBug } from './client/client-mistakes.ts';
import type { ClientWatcher } from './client/user-client.ts';
import { findRoleFunction } from './roles.ts';
import type { AnySystem, Node } from './system.ts';

const CHECK_TIMEOUT_MS = 2000;

/** The result of a call of `ready` or `status`. 'mistake' is a bug in the function itself, and 'silent' a timeout. */
interface HealthCheck {
  readonly result: 'yes' | 'no' | 'threw' | 'mistake' | 'silent';
  readonly description: string;
}

/** A node's current health. A check is undefined if the system file lacks that function. */
interface NodeHealth {
  readonly id: NodeId;
  readonly isListening: boolean;
  readonly ready: HealthCheck | undefined;
  readonly status: HealthCheck | undefined;
  /** A `ready` that was never true may be wrong, so it is no evidence against the node. */
  readonly wasReady: boolean;
}

export interface OutageContext {
  readonly system: AnySystem;
  readonly nodes: readonly Node[];
  readonly world: Pick<World, 'view'>;
  /** Whether `status` has ever answered for a node. */
  hadStatus(node: NodeId): boolean;
  /** Returns a reason if a failing client program may explain the outage; otherwise null. */
  readonly clientOutageReason?: (() => Reason | null) | undefined;
  /** Where a function is defined: "my-store.js:12", or the system's name if it has no file. */
  locateFunction(name: 'client' | 'ready' | 'close'): string;
}

/** Either a bug in the system file, or a sentence on each node for the report of the violation. */
export type OutageDiagnosis = { readonly mistake: Reason } | { readonly seen: readonly string[] };

export class OutageCheck implements ClientWatcher {
  readonly #context: OutageContext;
  /** The latest answer of a client of each node. */
  readonly #lastAnswers = new Map<NodeId, ClientAnswer>();
  /** For each node, the calls of `close()` that have not returned or had a mistake. */
  readonly #unclosedCounts = new Map<NodeId, number>();
  /**
   * What `ready` said of an existing cluster when the trial began. Null if Ordeal started the nodes, since all of them
   * were ready then.
   */
  readonly #initialReadyChecks: ReadonlyMap<NodeId, Promise<HealthCheck | undefined>> | null;

  constructor(context: OutageContext) {
    this.#context = context;
    const { system, nodes } = context;
    this.#initialReadyChecks = system.urls
      ? new Map(nodes.map((node) => [node.id, this.#runHealthCheck('ready', node)]))
      : null;
  }

  /**
   * A warning if `ready` rejects every node of a running cluster from the start. Only a warning: they may be starting.
   */
  async findReadyWarning(): Promise<string | null> {
    const checks = await Promise.all(this.#initialReadyChecks?.values() ?? []);
    const [first] = checks;
    if (first === undefined || checks.some((check) => check?.result === 'yes' || check?.result === 'silent'))
      return null;
    return (
      `before any fault, ready() of ${this.#context.locateFunction('ready')} finds no node ready: it ${first.description}. ` +
      'If the cluster is up, correct ready(); Ordeal waits for it after each restart'
    );
  }

  onAnswer(home: NodeId, answer: ClientAnswer): void {
    this.#lastAnswers.set(home, answer);
  }

  onClosing(home: NodeId, closed: Promise<unknown>): void {
    const adjustCount = (change: number): void =>
      void this.#unclosedCounts.set(home, (this.#unclosedCounts.get(home) ?? 0) + change);
    adjustCount(1);
    // It is normal that a connection which a fault has broken cannot be closed.
    closed.then(
      () => adjustCount(-1),
      (error) => isUserCodeBug(error) || adjustCount(-1),
    );
  }

  /**
   * `ids` are the nodes that did not serve, or did not become ready. One that is really down is enough to blame the
   * store.
   */
  async examine(ids: readonly NodeId[]): Promise<OutageDiagnosis> {
    const lastContacted = ids.map((id) => this.#lastAnswers.get(id)?.node);
    const suspects = this.#context.nodes.filter(({ id }) => ids.includes(id) || lastContacted.includes(id));
    const healths = await Promise.all(suspects.map((node) => this.#checkNode(node)));
    const mistakes = healths.map((health) => this.#findMistake(health));
    const mistake = this.#context.clientOutageReason?.() ?? mistakes.find((reason) => reason !== null);
    const isDown = healths.some((health, index) => mistakes[index] === null && this.#isDown(health));
    if (mistake !== undefined && !isDown) return { mistake };
    return { seen: healths.map((health) => `At the end, ${describeHealth(health)}${this.#describeLeak(health.id)}.`) };
  }

  #isDown({ id, isListening, ready, status, wasReady }: NodeHealth): boolean {
    if (this.#context.world.view(id).state === 'starting') return true;
    // Only a check that has succeeded before is evidence against the node.
    const checks = [wasReady && ready, this.#context.hadStatus(id) && status].flatMap((check) => check || []);
    const results = checks.map(({ result }) => result).filter((result) => result !== 'mistake');
    if (wasReady && (ready?.result === 'no' || ready?.result === 'threw')) return true;
    // A node may have no port, but then its `ready` says that it is up.
    if (!isListening && ready?.result !== 'yes') return true;
    return results.length > 0 && !results.includes('yes');
  }

  #findMistake(health: NodeHealth): Reason | null {
    const { id, isListening, ready, status, wasReady } = health;
    const answer = this.#lastAnswers.get(id);
    const buildReasonData = (name: 'client' | 'ready' | 'close') => ({
      name,
      place: this.#context.locateFunction(name),
      node: id,
      seen: describeHealth(health),
    });
    if (ready !== undefined && this.#context.world.view(id).state === 'starting') {
      const serves = isListening && answer?.outcome === 'ok' && answer.node === id;
      // A plain "no" from a `ready` that has worked before is believed, even if the node serves.
      const isCredibleRefusal = wasReady && ready.result === 'no';
      const rejectsServingNode = serves && !isCredibleRefusal && ready.result !== 'yes';
      const hangsOnLiveNode = ready.result === 'silent' && status?.result === 'yes';
      const isWrong = ready.result === 'mistake' || rejectsServingNode || hangsOnLiveNode;
      const observation = serves ? `${describeHealth(health)}, yet it served a client` : describeHealth(health);
      return isWrong ? because('ready-mistaken', { ...buildReasonData('ready'), seen: observation }) : null;
    }
    // `noClient` is set if the last operation was never sent, because `client()` hung or threw.
    if (answer?.noClient === undefined || this.#isDown(health)) return null;
    if (answer.noClient === 'waiting') return because('client-hung', buildReasonData('client'));
    const count = this.#unclosedCounts.get(id) ?? 0;
    return count === 0
      ? null
      : because('close-hung', { ...buildReasonData('close'), count, cause: answer.error ?? '' });
  }

  #describeLeak(id: NodeId): string {
    const count = this.#unclosedCounts.get(id) ?? 0;
    return count === 0 ? '' : `; close() has not returned for ${count} of its clients, which may still be connected`;
  }

  async #checkNode(node: Node): Promise<NodeHealth> {
    const [isListening, ready, status, initialReady] = await Promise.all([
      node.port > 0 && acceptsConnections(node.host, node.port),
      this.#runHealthCheck('ready', node),
      this.#runHealthCheck('status', node),
      this.#initialReadyChecks?.get(node.id),
    ]);
    return {
      id: node.id,
      isListening,
      ready,
      status,
      wasReady: this.#initialReadyChecks === null || initialReady?.result === 'yes',
    };
  }

  async #runHealthCheck(name: 'ready' | 'status', node: Node): Promise<HealthCheck | undefined> {
    const userFunction = findRoleFunction(this.#context.system, node.role, name);
    if (userFunction === undefined) return undefined;
    const call = async (): Promise<HealthCheck> => {
      const answer: unknown = await userFunction(node);
      if (isResponse(answer)) answer.arrayBuffer().catch(() => {});
      if (isResponse(answer) && !answer.ok) return { result: 'no', description: `gets HTTP ${answer.status}` };
      return answer === false
        ? { result: 'no', description: 'returns false' }
        : { result: 'yes', description: 'answers' };
    };
    const checked = call().catch(
      (error): HealthCheck => ({
        result: isUserCodeBug(error) ? 'mistake' : 'threw',
        description: `throws "${messageOf(error)}"`,
      }),
    );
    return withTimeout(checked, CHECK_TIMEOUT_MS, '').catch(
      (): HealthCheck => ({ result: 'silent', description: 'does not answer' }),
    );
  }
}

/** "n1 accepts connections, ready() answers, status() does not answer" */
function describeHealth({ id, isListening, ready, status }: NodeHealth): string {
  const checks = Object.entries({ ready, status }).flatMap(([name, check]) =>
    check ? `${name}() ${check.description}` : [],
  );
  return [`${id} accepts ${isListening ? 'connections' : 'no connection'}`, ...checks].join(', ');
}
