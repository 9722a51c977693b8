/**
 * The part of a Maelstrom cluster that is the same on real processes and in the simulator. It connects each incarnation
 * of a node (one run of its process) to the router, performs its handshake (`init`, and `topology` for the broadcast
 * workload), and reports protocol errors.
 */

import { because } from '../../history/reasons/reason.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { maskSecrets } from '../../runtime/secrets/mask.ts';
import { createStatusOnlyOperator } from '../../world/operator.ts';
import type { NodeId, World } from '../../world/world.ts';
import type { RunningSystem, StartPlan, SystemObserver } from '../running-system.ts';
import { MaelstromClient, type MaelstromClientContext } from './client.ts';
import { Inbox } from './inbox.ts';
import type { MessageBody } from './message.ts';
import type { MaelstromOptions } from './options.ts';
import type { RaftMonitor } from './raft/monitor.ts';
import { ACK_REPLY, OPERATIONS } from './requests.ts';
import { type MaelstromTransport, Router, type RouterContext } from './router.ts';
import { buildTopology } from './topology.ts';

/** Timeout for a node's reply to `init`. The startup timeout expires first. */
const HANDSHAKE_TIMEOUT_NS = 3_600_000_000_000;
/** The clients that send `init` are numbered from here, far above those of the workload. */
const FIRST_HANDSHAKE_CLIENT = 1_000_000;

export interface MaelstromClusterContext extends RouterContext, Pick<StartPlan, 'workload'> {
  readonly options: MaelstromOptions;
  readonly observer: SystemObserver;
  readonly transport: MaelstromTransport;
  readonly raft: RaftMonitor;
}

/** Prints a line if one of the `log-…` options asks for it. */
export function printIfEnabled(
  options: MaelstromOptions,
  flag: keyof MaelstromOptions,
  prefix: string,
  text: string,
): void {
  if (options[flag]) process.stderr.write(`${prefix}: ${escapeToOneLine(maskSecrets(text))}\n`);
}

export function withLogPrinting(observer: SystemObserver, options: MaelstromOptions): SystemObserver {
  return {
    ...observer,
    logLine(line) {
      printIfEnabled(options, 'log-stderr', line.node, line.text);
      observer.logLine(line);
    },
  };
}

export class MaelstromCluster {
  readonly router: Router;
  /** A node has broken the protocol, which ends the trial. */
  hasProtocolError = false;
  readonly #context: MaelstromClusterContext;
  readonly #clientContext: MaelstromClientContext;
  readonly #inboxes: Map<NodeId, Inbox>;
  readonly #started = new Set<NodeId>();
  #handshakeCount = 0;

  constructor(context: MaelstromClusterContext) {
    const { nodes, clock, options, workload, transport, raft } = context;
    this.#context = context;
    this.#inboxes = new Map(nodes.map((node) => [node, new Inbox()]));
    const onProtocolError = (node: NodeId, problem: string): void => this.#reportProtocolError(node, problem);
    this.router = new Router(context, options, transport, {
      writeLine: (node, line, isFromPeer) => this.#inboxes.get(node)?.put(line, isFromPeer) ?? false,
      incarnationOf: (node) => this.#inboxes.get(node),
      onSendToPeer: (routed) => {
        this.#inboxes.get(routed.from)?.onSendToPeer(clock);
        raft.onSend(routed);
      },
      onProtocolError,
      onSend: (line) => printIfEnabled(options, 'log-net-send', 'send', line),
      onReceive: (line) => printIfEnabled(options, 'log-net-recv', 'recv', line),
    });
    this.#clientContext = {
      router: this.router,
      clock,
      workload,
      isReady: (node) => this.isReady(node),
      onProtocolError,
    };
  }

  /** Whether the node's current incarnation has completed the handshake. */
  isReady(node: NodeId): boolean {
    return this.#inboxes.get(node)?.isReady === true;
  }

  /** Whether the node has ever answered `init`. Until then, its failures count as setup errors, not as violations. */
  hasStarted(node: NodeId): boolean {
    return this.#started.has(node);
  }

  /**
   * Connects a new incarnation of a node. `writeLine` writes to its standard input. Returns a function that starts the
   * handshake, to be called once the program runs.
   */
  attach(node: NodeId, writeLine: (line: string) => boolean): (onHandshakeDone?: () => void) => void {
    // Messages sent before the node's first start are kept. Those held for an earlier incarnation are lost with it.
    const existing = this.#inboxes.get(node);
    const inbox = existing?.writeLine === null ? existing : new Inbox();
    inbox.writeLine = writeLine;
    this.#inboxes.set(node, inbox);
    this.#context.raft.onRestart(node);
    return (onHandshakeDone) =>
      this.#runHandshake(node, () => {
        onHandshakeDone?.();
        inbox.onHandshakeDone();
      });
  }

  createRunningSystem(world: World, status: RunningSystem['operator']['status']): RunningSystem {
    return {
      world,
      operations: OPERATIONS,
      connectingProvesService: false,
      operator: createStatusOnlyOperator(world.clock, status),
      traffic: this.router,
      connect: ({ home, process }) => new MaelstromClient(this.#clientContext, home, process),
      elections: () => this.#context.raft.elections,
    };
  }

  #runHandshake(node: NodeId, done: () => void): void {
    const { nodes, workload, options, clock } = this.#context;
    const client = new MaelstromClient(this.#clientContext, node, FIRST_HANDSHAKE_CLIENT + this.#handshakeCount++);
    const requests: MessageBody[] = [{ type: 'init', node_id: node, node_ids: nodes }];
    if (workload === 'broadcast')
      requests.push({ type: 'topology', topology: buildTopology(options.topology ?? 'line', nodes) });
    const sendNext = (): void => {
      const body = requests.shift();
      if (body === undefined) done();
      else
        client.sendRequest(
          { body, replySchema: ACK_REPLY, mustSucceed: true },
          clock.now() + HANDSHAKE_TIMEOUT_NS,
          ({ error }) => {
            // The world reports a node that is down or silent.
            if (error !== null) return;
            this.#started.add(node);
            sendNext();
          },
        );
    };
    sendNext();
  }

  #reportProtocolError(node: NodeId, problem: string): void {
    if (this.hasProtocolError) return;
    this.hasProtocolError = true;
    const report = (): void =>
      this.#context.observer.failure(
        because('node-broke-protocol', { node, how: problem }),
        // A failure that names a node is a violation by that node. Any other blames the test setup.
        this.hasStarted(node) ? { node } : null,
      );
    // An answer to `init` on the line before may still be on its way.
    if (this.hasStarted(node)) report();
    else this.#context.transport.afterClientLatency(report);
  }
}
