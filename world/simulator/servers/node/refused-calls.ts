/** Whether a node may have failed because the network refused it something that is not simulated, such as DNS. */

import { because, type Reason } from '../../../../history/reasons/reason.ts';
import { SECOND } from '../../../../history/time-units.ts';
import type { NodeId } from '../../../world.ts';
import type { ServerSite } from '../site.ts';

const FATAL_WITHIN_NS = SECOND;

export class RefusedCalls {
  readonly #node: NodeId;
  readonly #site: ServerSite;
  /** What the node has served without; null until it has served. Many runtimes try IPv6 at each start. */
  #harmless: Set<string> | null = null;

  constructor(node: NodeId, site: ServerSite) {
    this.#node = node;
    this.#site = site;
  }

  noteServing(): void {
    this.#harmless = new Set(this.#refusals().map(({ name }) => name));
  }

  /** `failure` says what the node did, without naming it. */
  behind(failure: string): Reason | null {
    const since = this.#harmless === null ? 0 : this.#site.clock.now() - FATAL_WITHIN_NS;
    const refusal = this.#refusals().findLast(({ name, atNs }) => atNs >= since && !this.#harmless?.has(name));
    if (refusal === undefined) return null;
    const how = `${failure}; before that it ${refusal.how}`;
    return because('program-unfit', { node: this.#node, name: refusal.name, how });
  }

  #refusals() {
    return this.#site.network.refusals().filter(({ node }) => node === this.#node);
  }
}
