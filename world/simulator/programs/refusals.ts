/**
 * The log of all calls that the simulator has refused in one trial, whether in the tracer (tracer/refusals.c) or in the
 * network model. It sets apart what a node has shown that it can do without, because runtimes test for features at
 * every start. trial/verdict/refusals.ts decides what the rest means for a verdict.
 */

import { constants } from 'node:os';
import { because, type Reason, reword } from '../../../history/reasons/reason.ts';
import type { RefusedCall } from '../../refused-call.ts';
import type { NodeId } from '../../world.ts';
import { findSyscallName } from './build.ts';
import type { EmittedRecord } from './records.ts';

/** The tries of one node at one system call. */
export interface RefusalEntry {
  readonly node: NodeId | null;
  readonly number: number;
  readonly errno: number;
  readonly variant: string;
  /** Runtimes commonly make this call only to learn what the machine offers. */
  readonly isOptional: boolean;
  atNs: number;
  triesSinceStart: number;
  /** How many tries the node had made when it first became ready. */
  toleratedTries: number;
  /** No run of the node has made more tries than that. */
  wasTolerated: boolean;
}

export class RefusalLog {
  readonly #entries = new Map<string, RefusalEntry>();
  /** For each node that has been ready: the features of the network that it had been refused by then. */
  readonly #toleratedFeatures = new Map<NodeId | null, ReadonlySet<string>>();
  /** The nodes whose latest run has not become ready. */
  readonly #starting = new Set<NodeId | null>();
  readonly #listNetworkCalls: () => readonly RefusedCall[];

  /** The network is asked each time, because a connection to a closed port stops counting once a node listens there. */
  constructor(listNetworkCalls: () => readonly RefusedCall[] = () => []) {
    this.#listNetworkCalls = listNetworkCalls;
  }

  save() {
    return structuredClone({ entries: this.#entries, toleratedFeatures: this.#toleratedFeatures });
  }

  load({ entries, toleratedFeatures }: ReturnType<RefusalLog['save']>): void {
    for (const [key, entry] of entries) this.#entries.set(key, entry);
    for (const [node, features] of toleratedFeatures) this.#toleratedFeatures.set(node, features);
  }

  onRecord(node: NodeId | null, { values: [number, errno, optional], data, atNs }: EmittedRecord): void {
    const call = { node, number, errno, variant: data.toString(), isOptional: optional !== 0 };
    const key = JSON.stringify(call);
    const entry = this.#entries.get(key) ?? {
      ...call,
      atNs,
      triesSinceStart: 0,
      toleratedTries: 0,
      wasTolerated: false,
    };
    entry.atNs = atNs;
    if (++entry.triesSinceStart > entry.toleratedTries) entry.wasTolerated = false;
    this.#entries.set(key, entry);
  }

  noteStart(node: NodeId): void {
    this.#starting.add(node);
    for (const entry of this.#entriesOf(node)) entry.triesSinceStart = 0;
  }

  /** Only the first time counts: after a restart, a node may open its port although its recovery has failed. */
  noteReady(node: NodeId): void {
    this.#starting.delete(node);
    if (this.#hasBeenReady(node)) return;
    const networkCalls = this.#listNetworkCalls().filter((call) => call.node === node);
    this.#toleratedFeatures.set(node, new Set(networkCalls.map(({ name }) => name)));
    for (const entry of this.#entriesOf(node)) {
      entry.toleratedTries = entry.triesSinceStart;
      entry.wasTolerated = true;
    }
  }

  /** The latest comes first. An optional call is listed only for a node that has been ready. */
  list(): RefusedCall[] {
    const systemCalls = [...this.#entries.values()]
      .filter(({ node, isOptional }) => !isOptional || this.#hasBeenReady(node))
      .map((entry) => ({ ...toRefusedCall(entry), isRoutine: this.#isRoutine(entry) }));
    const networkCalls = this.#listNetworkCalls().map((call) => ({
      ...call,
      wasTolerated: this.#toleratedFeatures.get(call.node)?.has(call.name) ?? false,
    }));
    // Calls of one step may have the same time.
    return [...systemCalls, ...networkCalls].sort((a, b) => a.atNs - b.atNs).reverse();
  }

  /** If the node has never been ready, adds its latest refusal to the reason why it failed. */
  explainFailedStart(node: NodeId, failure: Reason): Reason {
    if (this.#hasBeenReady(node) || !['program-exited', 'node-not-ready'].includes(failure.code)) return failure;
    const latest = this.list().find((call) => call.node === node);
    if (latest !== undefined) {
      const how = `${reword(failure, { subject: '' }).text}; before that it ${latest.how}`;
      return because('program-unfit', { node, name: latest.name, how });
    }
    const calls = this.#entriesOf(node).map(({ number }) => findSyscallName(number));
    if (calls.length === 0) return failure;
    const hint = `the simulator had refused ${calls.join(' and ')}, which most programs can do without`;
    return { ...failure, text: `${failure.text}; ${hint}` };
  }

  #isRoutine({ node, isOptional, wasTolerated, triesSinceStart }: RefusalEntry): boolean {
    return isOptional && wasTolerated && !(this.#starting.has(node) && triesSinceStart > 0);
  }

  #hasBeenReady(node: NodeId | null): boolean {
    return this.#toleratedFeatures.has(node);
  }

  #entriesOf(node: NodeId): RefusalEntry[] {
    return [...this.#entries.values()].filter((entry) => entry.node === node);
  }
}

function toRefusedCall({ node, number, errno, variant, atNs, wasTolerated }: RefusalEntry): RefusedCall {
  const name = findSyscallName(number);
  const error = Object.entries(constants.errno).find(([, value]) => value === errno)?.[0] ?? `error ${errno}`;
  const how = `made the system call ${name}${variant && ` ${variant}`}, which the simulator refused (${error})`;
  return { node, name, how, atNs, wasTolerated };
}
