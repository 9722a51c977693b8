/** Keeps the signs of life of a running cluster: how the clients of each node fare, and what the probes say. */

import { MS } from '../../history/time-units.ts';
import { inTime } from '../../runtime/in-time.ts';
import { type Clock, type NodeId, nodeIn, type Witness } from '../world.ts';
import { failureOfHook, PROBE_TIMEOUT_MS, type Probe } from './probes.ts';
import { Sign } from './sign.ts';

const STEP_MS_MAX = 100;

export class ProbedSign extends Sign {
  readonly probe: Probe;
  askedAt = Number.NEGATIVE_INFINITY;
  /** The probe in flight. */
  answer: Promise<void> | null = null;
  hasSaidYes = false;
  lastError: string | null = null;

  constructor(probe: Probe) {
    super(probe.node, probe.words);
    this.probe = probe;
  }
}

type ClientSigns = Readonly<Record<'operations' | 'reads' | 'writes', Sign>>;

export class Signs {
  readonly probed: readonly ProbedSign[];
  /** True until the first fault. */
  isCalm = true;
  readonly #clock: Clock;
  readonly #ofClients: ReadonlyMap<NodeId, ClientSigns>;
  #time = { ms: 0, readAtNs: 0 };

  constructor(clock: Clock, nodes: readonly NodeId[], probes: readonly Probe[]) {
    const signsOf = (node: NodeId): ClientSigns => ({
      operations: new Sign(node, `${node} served no client`),
      reads: new Sign(node, `${node} served no reads`),
      writes: new Sign(node, `${node} served no writes`),
    });
    this.#clock = clock;
    this.#ofClients = new Map(nodes.map((node) => [node, signsOf(node)]));
    this.probed = probes.map((probe) => new ProbedSign(probe));
  }

  /** Milliseconds without Ordeal's own stalls, in which no node could be heard. It must be read often. */
  now(): number {
    const { ms, readAtNs } = this.#time;
    const nowNs = this.#clock.now();
    this.#time = { ms: ms + Math.min(STEP_MS_MAX, (nowNs - readAtNs) / MS), readAtNs: nowNs };
    return this.#time.ms;
  }

  ofClients(node: NodeId): ClientSigns {
    return nodeIn(this.#ofClients, node);
  }

  /** A client that turns to another node was not served by the first. */
  readonly operation: Witness['operation'] = (asked, kind) => {
    const at = this.now();
    const begin = (node: NodeId) => {
      const signs = this.#ofClients.get(node);
      return signs === undefined ? [] : [signs.operations.asked(at), signs[kind].asked(at)];
    };
    const open = begin(asked);
    return (last, succeeded) => {
      for (const end of open) end(succeeded && last === asked, this.now(), this.isCalm);
      if (last !== asked) for (const end of begin(last)) end(succeeded, this.now(), this.isCalm);
    };
  };

  /** Sends a probe, unless one is in flight. */
  ask(sign: ProbedSign): void {
    const answer = sign.answer === null ? sign.probe.ask() : null;
    if (answer === null) return;
    const isFirst = sign.askedAt < 0;
    sign.askedAt = this.now();
    const end = sign.asked(sign.askedAt);
    sign.answer = inTime(answer, PROBE_TIMEOUT_MS, 'it timed out')
      .catch((error) => {
        sign.lastError = failureOfHook(error);
        return false;
      })
      .then((isYes) => {
        sign.answer = null;
        sign.hasSaidYes ||= isYes;
        end(isYes, this.now(), isFirst && isYes);
      });
  }
}
