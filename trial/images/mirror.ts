/**
 * The system as a trial with images sees it. Each call goes through the journal to the present system, which a crash of
 * all nodes and clients replaces. The mirror then ends the open calls, and repeats those whose effect lasts.
 */

import type { ClientAnswer, ClientIdentity, Connection, RunningSystem } from '../../systems/running-system.ts';
import { INTERRUPTED_CLOSING } from '../../world/lifecycle/closing.ts';
import type { Images, World } from '../../world/world.ts';
import type { Callback, Journal } from './journal.ts';

const CRASHED = 'the clients crashed with the nodes';
/** What the callback of an open call gets at a crash, by the call's name. Others get empty evidence. */
const INTERRUPTED: { readonly [call: string]: unknown } = {
  restart: { served: false, reason: 'was killed while it started' },
  terminate: INTERRUPTED_CLOSING,
  ask: { accepted: false, message: CRASHED, leader: null },
  open: false,
  arm: null,
  counts: [],
  examine: [],
};
const LASTING_CALLS = ['watchSites', 'pollEvery'];

export class SystemMirror {
  readonly system: RunningSystem;
  readonly #journal: Journal;
  readonly #present: () => RunningSystem;
  readonly #interruptions = new Set<() => void>();
  readonly #lastingCalls: (() => void)[] = [];

  constructor(journal: Journal, present: () => RunningSystem, images: Images) {
    this.#journal = journal;
    this.#present = present;
    const { world } = present();
    // The world's methods and the policy of restarts are not own properties, and the rest is no concern of a trial.
    const {
      clock: _,
      restarts,
      layout: __,
      files: ___,
      simulated: ____,
      ...controls
    } = world as World & Record<string, unknown>;
    const mirroredWorld = {
      ...this.#mirror(controls, () => present().world),
      clock: journal.clock,
      images,
      ...(restarts && {
        restarts: {
          limitNs: restarts.limitNs,
          noteFault() {},
          unstableNodes: () => journal.call('unstableNodes', () => present().world.restarts?.unstableNodes() ?? []),
        },
      }),
    } as World;
    const { world: _world, operations, ...parts } = present();
    this.system = {
      ...this.#mirror(parts, present),
      operations,
      world: mirroredWorld,
      connect: (identity) => this.#connect(identity),
    };
  }

  /** Call this once the present system is a new one. */
  endOpenCalls(): void {
    for (const repeat of this.#lastingCalls) repeat();
    for (const interrupt of [...this.#interruptions]) interrupt();
  }

  /** Copies the data of an object, and forwards the calls of its functions and of those in its objects. */
  #mirror<Part extends object>(part: Part, findPresent: () => object): Part {
    const mirrorField = ([name, value]: [string, unknown]): [string, unknown] => {
      const findField = () => Reflect.get(findPresent(), name);
      if (typeof value === 'function') return [name, (...args: unknown[]) => this.#forward(name, args, findField)];
      const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
      return [name, isObject ? this.#mirror(value, findField) : value];
    };
    return Object.fromEntries(Object.entries(part).map(mirrorField)) as Part;
  }

  #forward(
    name: string,
    args: readonly unknown[],
    findFunction: () => Callback,
    interrupted = INTERRUPTED[name] ?? {},
  ) {
    const isLasting = LASTING_CALLS.includes(name);
    const wrapped = args.map((arg) => {
      if (typeof arg !== 'function') return this.#wrapNestedCallbacks(arg);
      if (isLasting) return this.#journal.wrapCallback(arg as Callback, true);
      const interrupt = (): void => void done(interrupted);
      const done = this.#journal.wrapCallback((...results) => {
        this.#interruptions.delete(interrupt);
        arg(...results);
      });
      this.#interruptions.add(interrupt);
      return done;
    });
    const ask = () => findFunction()(...wrapped);
    if (isLasting) this.#lastingCalls.push(ask);
    return this.#journal.call(`${name} ${JSON.stringify(args)}`, ask);
  }

  /** A clean stop's limit has one. */
  #wrapNestedCallbacks(arg: unknown): unknown {
    const fields = typeof arg === 'object' && arg !== null ? Object.entries(arg) : [];
    if (!fields.some(([, value]) => typeof value === 'function')) return arg;
    const wrap = (value: unknown) =>
      typeof value === 'function' ? this.#journal.wrapCallback(value as Callback) : value;
    return Object.fromEntries(fields.map(([name, value]) => [name, wrap(value)]));
  }

  #connect(identity: ClientIdentity): Connection {
    let opened: { readonly system: RunningSystem; readonly connection: Connection } | undefined;
    const findOpened = (): Connection | undefined =>
      opened?.system === this.#present() ? opened.connection : undefined;
    const ensureOpened = (): Connection => {
      opened = { system: this.#present(), connection: findOpened() ?? this.#present().connect(identity) };
      return opened.connection;
    };
    const lost: ClientAnswer = { outcome: 'info', result: null, error: CRASHED, node: identity.home };
    return {
      open: (...args) => void this.#forward('open', args, () => ensureOpened().open as Callback),
      invoke: (operation, timeoutNs, done) =>
        void this.#forward('invoke', [operation, timeoutNs, done], () => ensureOpened().invoke as Callback, lost),
      close: () => this.#journal.call('close', () => findOpened()?.close()),
    };
  }
}
