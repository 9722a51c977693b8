/**
 * A client of the built-in cluster that crashes during some writes. All that survives is the text of its saved request,
 * from which a new client resumes. The history has one operation, from the first call to the resumed client's answer,
 * so the checker rejects a write that is applied twice or gets another answer.
 */

import { type CommandOutcome, KvClient, type KvClientOptions, type SavedRequest } from '../../cluster/client.ts';
import type { KvCommand } from '../../cluster/kv/command.ts';
import { chance, type Draw, pick } from '../../runtime/draw.ts';

/** The indexes of the independent draws for one attempt. */
const DRAW = { crashes: 0, isSent: 1, downtime: 2 };
const SENT_BEFORE_CRASH_PPM = 800_000;
/** These two leave the last client time for an answer. A downtime is a share of the write's remaining time. */
const CRASHES_PER_WRITE_MAX = 2;
const DOWNTIME_SHARES = [0, 0.01, 0.1, 0.4];

export interface ClientCrashes {
  /** The chance of a crash at each attempt to send a write. */
  readonly ppm: number;
  readonly draw: Draw;
  readonly log: (text: string) => void;
}

interface OpenCall {
  readonly deadline: number;
  readonly done: (outcome: CommandOutcome) => void;
  crashes: number;
}

export class CrashingClient implements Pick<KvClient, 'execute' | 'prepare'> {
  readonly #options: KvClientOptions;
  readonly #crashes: ClientCrashes;
  #client: KvClient;
  #savedText = '';
  #call: OpenCall | null = null;
  #starts = 0;
  #attempts = 0;

  constructor(options: KvClientOptions, crashes: ClientCrashes) {
    this.#options = options;
    this.#crashes = crashes;
    this.#client = this.#startClient();
  }

  prepare(timeoutNs: number, done: (opened: boolean) => void): void {
    this.#client.prepare(timeoutNs, done);
  }

  execute(command: KvCommand, timeoutNs: number, done: OpenCall['done']): void {
    this.#call = { deadline: this.#options.world.clock.now() + timeoutNs, done, crashes: 0 };
    this.#client.execute(command, timeoutNs, done);
  }

  #startClient(): KvClient {
    const { world, nonce } = this.#options;
    return new KvClient({
      ...this.#options,
      world: { nodes: world.nodes, clock: world.clock, request: this.#requestOrCrash },
      nonce: `${nonce}-${this.#starts++}`,
      saveRequest: (request) => {
        this.#savedText = JSON.stringify(request);
      },
    });
  }

  /** A client crashes by never being called back. */
  readonly #requestOrCrash: KvClientOptions['world']['request'] = (node, request, timeoutNs, done) => {
    const { world } = this.#options;
    const { ppm, draw, log } = this.#crashes;
    const call = this.#call;
    const attempt = this.#attempts++;
    const mayCrash = request.kind === 'command' && call !== null && call.crashes < CRASHES_PER_WRITE_MAX;
    if (!mayCrash || !chance(draw(attempt, DRAW.crashes), ppm)) return world.request(node, request, timeoutNs, done);
    call.crashes++;
    const isSent = chance(draw(attempt, DRAW.isSent), SENT_BEFORE_CRASH_PPM);
    if (isSent) world.request(node, request, timeoutNs, () => {});
    const name = `request ${request.sequence} of session ${request.session}`;
    log(`crashed ${isSent ? 'after' : 'before'} sending ${name} to ${node}`);
    const remainingNs = (): number => Math.max(0, call.deadline - world.clock.now());
    world.clock.after(Math.floor(remainingNs() * pick(draw(attempt, DRAW.downtime), DOWNTIME_SHARES)), () => {
      log(`restarted, and resumes ${name}`);
      this.#client = this.#startClient();
      this.#client.resume(JSON.parse(this.#savedText) as SavedRequest, remainingNs(), call.done);
    });
  };
}
