/**
 * When a simulated server exits or does not start, this decides whether a network feature that the simulator lacks,
 * such as DNS, is the likely cause. The trial then reports a limit of the simulator, and not a bug in the store.
 */

import { because, type Reason } from '../../../../history/reasons/reason.ts';
import { SECOND } from '../../../../history/time-units.ts';
import type { NodeId } from '../../../world.ts';
import type { ServerSite } from '../site.ts';

/** Once the node has been ready, only a call this shortly before the failure can explain it. */
const BLAME_WINDOW_NS = SECOND;

export class UnsimulatedCallTracker {
  readonly #node: NodeId;
  readonly #site: ServerSite;
  /**
   * Unsupported features that the node tried before it became ready, and so does not need. For example, many runtimes
   * try IPv6 at each start. Null until it has been ready.
   */
  #harmlessFeatures: Set<string> | null = null;

  constructor(node: NodeId, site: ServerSite) {
    this.#node = node;
    this.#site = site;
  }

  /** Call this whenever the node becomes ready. */
  noteServing(): void {
    this.#harmlessFeatures = new Set(this.#listCalls().map(({ name }) => name));
  }

  /** `failure` says what the node did, as a sentence without its subject. Returns null if no call explains it. */
  explainFailure(failure: string): Reason | null {
    const sinceNs = this.#harmlessFeatures === null ? 0 : this.#site.clock.now() - BLAME_WINDOW_NS;
    const suspect = this.#listCalls().findLast(
      ({ name, atNs }) => atNs >= sinceNs && !this.#harmlessFeatures?.has(name),
    );
    if (suspect === undefined) return null;
    const how = `${failure}; before that it ${suspect.how}`;
    return because('program-unfit', { node: this.#node, name: suspect.name, how });
  }

  #listCalls() {
    return this.#site.network.listUnsimulatedCalls().filter(({ node }) => node === this.#node);
  }
}
