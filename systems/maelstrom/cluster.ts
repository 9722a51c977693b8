/**
 * The nodes of a trial as the protocol sees them, in either world: greets each run of a program, and connects it with
 * peers and clients.
 */

import { because } from '../../history/reasons/reason.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { createStatusOnlyOperator } from '../../world/operator.ts';
import type { NodeId, World } from '../../world/world.ts';
import type { RunningSystem, StartPlan, SystemObserver } from '../running-system.ts';
import { type ClientContext, MaelstromClient } from './client.ts';
import { Inbox } from './inbox.ts';
import type { Body } from './message.ts';
import type { MaelstromOptions } from './options.ts';
import type { RaftMessages } from './raft/messages.ts';
import { DONE, OPERATIONS } from './requests.ts';
import { type Place, Router, type Transport } from './router.ts';
import { topologyOf } from './topology.ts';

/** Timeout for a node's reply to `init`. The startup timeout expires first. */
const GREETING_TIMEOUT_NS = 3_600_000_000_000;
/** The clients that send `init` are numbered from here, far above those of the workload. */
const FIRST_GREETER = 1_000_000;

export interface ClusterParts extends Place, Pick<StartPlan, 'workload'> {
  readonly options: MaelstromOptions;
  readonly observer: SystemObserver;
  readonly transport: Transport;
  readonly raft: RaftMessages;
}

/** Prints a line if one of the `log-…` options asks for it. */
export function show(options: MaelstromOptions, flag: keyof MaelstromOptions, prefix: string, text: string): void {
  if (options[flag]) process.stderr.write(`${prefix}: ${escapeToOneLine(text)}\n`);
}

export function showingLogs(observer: SystemObserver, options: MaelstromOptions): SystemObserver {
  return {
    ...observer,
    logLine(line) {
      show(options, 'log-stderr', line.node, line.text);
      observer.logLine(line);
    },
  };
}

export class MaelstromCluster {
  readonly router: Router;
  /** A node has broken the protocol, which ends the trial. */
  isSpoiled = false;
  readonly #parts: ClusterParts;
  readonly #context: ClientContext;
  readonly #inboxes: Map<NodeId, Inbox>;
  readonly #started = new Set<NodeId>();
  #greeters = 0;

  constructor(parts: ClusterParts) {
    const { nodes, clock, options, workload, transport, raft } = parts;
    this.#parts = parts;
    this.#inboxes = new Map(nodes.map((node) => [node, new Inbox()]));
    const onProtocolError = (node: NodeId, how: string): void => this.#brokeProtocol(node, how);
    this.router = new Router(parts, options, transport, {
      say: (node, line, isFromPeer) => this.#inboxes.get(node)?.put(line, isFromPeer) ?? false,
      runOf: (node) => this.#inboxes.get(node),
      onSendToPeer: (parcel) => {
        this.#inboxes.get(parcel.from)?.wroteToPeer(clock);
        raft.sent(parcel);
      },
      onProtocolError,
      onSend: (line) => show(options, 'log-net-send', 'send', line),
      onReceive: (line) => show(options, 'log-net-recv', 'recv', line),
    });
    this.#context = { router: this.router, clock, workload, isReady: (node) => this.isReady(node), onProtocolError };
  }

  /** Whether its current run has answered the greetings. */
  isReady(node: NodeId): boolean {
    return this.#inboxes.get(node)?.isReady === true;
  }

  /** Whether it has ever answered `init`. Until then, what goes wrong is a setup error and no finding. */
  hasStarted(node: NodeId): boolean {
    return this.#started.has(node);
  }

  /**
   * Connects a new run of a node's program. `say` writes a line to it. Returns the function that greets it, once it
   * runs.
   */
  attach(node: NodeId, say: (line: string) => boolean): (onGreeted?: () => void) => void {
    // What peers sent before the first start is kept. What they sent to an earlier run is lost with it.
    const waiting = this.#inboxes.get(node);
    const inbox = waiting?.say === null ? waiting : new Inbox();
    inbox.say = say;
    this.#inboxes.set(node, inbox);
    this.#parts.raft.restarted(node);
    return (onGreeted) =>
      this.#greet(node, () => {
        onGreeted?.();
        inbox.greeted();
      });
  }

  running(world: World, status: RunningSystem['operator']['status']): RunningSystem {
    return {
      world,
      operations: OPERATIONS,
      provesService: false,
      operator: createStatusOnlyOperator(world.clock, status),
      traffic: this.router,
      connect: ({ home, process }) => new MaelstromClient(this.#context, home, process),
      elections: () => this.#parts.raft.elections,
    };
  }

  #greet(node: NodeId, done: () => void): void {
    const { nodes, workload, options, clock } = this.#parts;
    const client = new MaelstromClient(this.#context, node, FIRST_GREETER + this.#greeters++);
    const greetings: Body[] = [{ type: 'init', node_id: node, node_ids: nodes }];
    if (workload === 'broadcast')
      greetings.push({ type: 'topology', topology: topologyOf(options.topology ?? 'line', nodes) });
    const next = (): void => {
      const body = greetings.shift();
      if (body === undefined) done();
      else
        client.ask({ body, reply: DONE, mustSucceed: true }, clock.now() + GREETING_TIMEOUT_NS, ({ error }) => {
          // The world reports a node that is down or silent.
          if (error !== null) return;
          this.#started.add(node);
          next();
        });
    };
    next();
  }

  #brokeProtocol(node: NodeId, how: string): void {
    if (this.isSpoiled) return;
    this.isSpoiled = true;
    const report = (): void =>
      this.#parts.observer.failure(
        because('node-broke-protocol', { node, how }),
        this.hasStarted(node) ? { node } : null,
      );
    // An answer to `init` on the line before may still be on its way.
    if (this.hasStarted(node)) report();
    else this.#parts.transport.crossToClient(report);
  }
}
