/**
 * When nodes do not serve after healing, finds out whether the system file is in the way: a `client()` that never
 * returns, a `close()` that leaks connections, or a `ready` that misses a node which serves. From outside, each looks
 * just like a store that is down. So the nodes are asked in every other way that the file offers.
 */

import { because, type Reason } from '../../history/reasons/reason.ts';
import { isResponse, messageOf } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import { acceptsConnections } from '../../world/processes/supervisor/readiness.ts';
import type { NodeId, World } from '../../world/world.ts';
import type { Answer } from '../running-system.ts';
import { isMistake } from './client/client-mistakes.ts';
import type { ClientWatcher } from './client/user-client.ts';
import { functionOf } from './roles.ts';
import type { AnySystem, Node } from './system.ts';

const ANSWER_MS = 2000;

/** What came of a call of `ready` or `status`. */
interface Check {
  readonly result: 'yes' | 'no' | 'threw' | 'mistake' | 'silent';
  readonly words: string;
}

/** What a node shows now. A check is missing if the file has none. */
interface Signs {
  readonly id: NodeId;
  readonly accepts: boolean;
  readonly ready: Check | undefined;
  readonly status: Check | undefined;
  /** A `ready` that was never true may be wrong, so it is no evidence against the node. */
  readonly wasReady: boolean;
}

export interface OutageParts {
  readonly system: AnySystem;
  readonly nodes: readonly Node[];
  readonly world: Pick<World, 'view'>;
  /** Whether `status` has ever answered for a node. */
  hadStatus(node: NodeId): boolean;
  /** Why the client program cannot show that the store was down; null if it can. */
  readonly doubtOfProgram?: (() => Reason | null) | undefined;
  /** Where a function is defined: "my-store.js:12", or the system's name if it has no file. */
  placeOf(name: 'client' | 'ready' | 'close'): string;
}

/** `seen` has sentences for the report of a violation. */
export type Examined = { readonly mistake: Reason } | { readonly seen: readonly string[] };

export class OutageCheck implements ClientWatcher {
  readonly #parts: OutageParts;
  /** The latest answer of a client of each node. */
  readonly #answers = new Map<NodeId, Answer>();
  /** For each node, the calls of `close()` that have not returned or had a mistake. */
  readonly #unclosed = new Map<NodeId, number>();
  /** Nodes that Ordeal starts have all been ready. Null stands for that. */
  readonly #readyAtFirst: ReadonlyMap<NodeId, Promise<Check | undefined>> | null;

  constructor(parts: OutageParts) {
    this.#parts = parts;
    const { system, nodes } = parts;
    this.#readyAtFirst = system.urls ? new Map(nodes.map((node) => [node.id, this.#ask('ready', node)])) : null;
  }

  /**
   * A warning if `ready` rejects every node of a running cluster from the start. Only a warning: they may be starting.
   */
  async doubtOfReady(): Promise<string | null> {
    const checks = await Promise.all(this.#readyAtFirst?.values() ?? []);
    const [first] = checks;
    if (first === undefined || checks.some((check) => check?.result === 'yes' || check?.result === 'silent'))
      return null;
    return (
      `before any fault, ready() of ${this.#parts.placeOf('ready')} finds no node ready: it ${first.words}. ` +
      'If the cluster is up, correct ready(); Ordeal waits for it after each restart'
    );
  }

  answered(home: NodeId, answer: Answer): void {
    this.#answers.set(home, answer);
  }

  closing(home: NodeId, closed: Promise<unknown>): void {
    const count = (change: number): void => void this.#unclosed.set(home, (this.#unclosed.get(home) ?? 0) + change);
    count(1);
    // It is normal that a connection which a fault has broken cannot be closed.
    closed.then(
      () => count(-1),
      (error) => isMistake(error) || count(-1),
    );
  }

  /**
   * `ids` are the nodes that did not serve, or did not become ready. One that is really down is enough to blame the
   * store.
   */
  async examine(ids: readonly NodeId[]): Promise<Examined> {
    const turnedTo = ids.map((id) => this.#answers.get(id)?.node);
    const asked = this.#parts.nodes.filter(({ id }) => ids.includes(id) || turnedTo.includes(id));
    const all = await Promise.all(asked.map((node) => this.#signsOf(node)));
    const mistakes = all.map((signs) => this.#mistakeOf(signs));
    const mistake = this.#parts.doubtOfProgram?.() ?? mistakes.find((one) => one !== null);
    const isDown = all.some((signs, at) => mistakes[at] === null && this.#isDown(signs));
    if (mistake !== undefined && !isDown) return { mistake };
    return { seen: all.map((signs) => `At the end, ${wordsOf(signs)}${this.#leakWords(signs.id)}.`) };
  }

  #isDown({ id, accepts, ready, status, wasReady }: Signs): boolean {
    if (this.#parts.world.view(id).state === 'starting') return true;
    const checks = [wasReady && ready, this.#parts.hadStatus(id) && status].flatMap((check) => check || []);
    const results = checks.map(({ result }) => result).filter((result) => result !== 'mistake');
    if (wasReady && (ready?.result === 'no' || ready?.result === 'threw')) return true;
    // A node may have no port, but then its `ready` says that it is up.
    if (!accepts && ready?.result !== 'yes') return true;
    return results.length > 0 && !results.includes('yes');
  }

  #mistakeOf(signs: Signs): Reason | null {
    const { id, accepts, ready, status, wasReady } = signs;
    const answer = this.#answers.get(id);
    const about = (name: 'client' | 'ready' | 'close') => ({
      name,
      place: this.#parts.placeOf(name),
      node: id,
      seen: wordsOf(signs),
    });
    if (ready !== undefined && this.#parts.world.view(id).state === 'starting') {
      const serves = accepts && answer?.outcome === 'ok' && answer.node === id;
      const isWrong =
        ready.result === 'mistake' ||
        (serves && !(wasReady && ready.result === 'no') && ready.result !== 'yes') ||
        (ready.result === 'silent' && status?.result === 'yes');
      const served = serves ? `${wordsOf(signs)}, yet it served a client` : wordsOf(signs);
      return isWrong ? because('ready-mistaken', { ...about('ready'), seen: served }) : null;
    }
    if (answer?.noClient === undefined || this.#isDown(signs)) return null;
    if (answer.noClient === 'waiting') return because('client-hung', about('client'));
    const count = this.#unclosed.get(id) ?? 0;
    return count === 0 ? null : because('close-hung', { ...about('close'), count, cause: answer.error ?? '' });
  }

  #leakWords(id: NodeId): string {
    const count = this.#unclosed.get(id) ?? 0;
    return count === 0 ? '' : `; close() has not returned for ${count} of its clients, which may still be connected`;
  }

  async #signsOf(node: Node): Promise<Signs> {
    const [accepts, ready, status, first] = await Promise.all([
      node.port > 0 && acceptsConnections(node.host, node.port),
      this.#ask('ready', node),
      this.#ask('status', node),
      this.#readyAtFirst?.get(node.id),
    ]);
    return { id: node.id, accepts, ready, status, wasReady: this.#readyAtFirst === null || first?.result === 'yes' };
  }

  async #ask(name: 'ready' | 'status', node: Node): Promise<Check | undefined> {
    const ask = functionOf(this.#parts.system, node.role, name);
    if (ask === undefined) return undefined;
    const call = async (): Promise<Check> => {
      const answer: unknown = await ask(node);
      if (isResponse(answer)) answer.arrayBuffer().catch(() => {});
      if (isResponse(answer) && !answer.ok) return { result: 'no', words: `gets HTTP ${answer.status}` };
      return answer === false ? { result: 'no', words: 'returns false' } : { result: 'yes', words: 'answers' };
    };
    const checked = call().catch(
      (error): Check => ({ result: isMistake(error) ? 'mistake' : 'threw', words: `throws "${messageOf(error)}"` }),
    );
    return withTimeout(checked, ANSWER_MS, '').catch((): Check => ({ result: 'silent', words: 'does not answer' }));
  }
}

/** "n1 accepts connections, ready() answers, status() does not answer" */
function wordsOf({ id, accepts, ready, status }: Signs): string {
  const checks = Object.entries({ ready, status }).flatMap(([name, check]) =>
    check ? `${name}() ${check.words}` : [],
  );
  return [`${id} accepts ${accepts ? 'connections' : 'no connection'}`, ...checks].join(', ');
}
