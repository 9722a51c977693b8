/**
 * One incarnation of a Maelstrom node in the simulator. It runs the user's unmodified program under the tracer,
 * connects its standard input and output to the router, and reports if it exits or never answers `init`. With
 * `raft-state`, its lines pass through a `StatePoller`.
 */

import { because, type Reason } from '../../../history/reasons/reason.ts';
import { MS } from '../../../history/time-units.ts';
import type { HostedNode, HostedStatus, PeerFrame } from '../../../world/hosted-node.ts';
import { SanitizerReader } from '../../../world/lifecycle/sanitizers/reader.ts';
import { quoteOutput } from '../../../world/processes/supervisor/exit-output.ts';
import type { SimulatedIncarnation } from '../../../world/simulator/node.ts';
import type { ProgramEnding } from '../../../world/simulator/programs/ending.ts';
import { SimulatedProgram } from '../../../world/simulator/programs/program.ts';
import type { ProgramSite } from '../../../world/simulator/programs/site.ts';
import type { SimulatedWorld } from '../../../world/simulator/world.ts';
import type { RaftReport } from '../../define/hosted/node.ts';
import { ReportedState, type ReportWithLog } from '../../define/raft/reported-state.ts';
import type { SystemObserver } from '../../running-system.ts';
import type { MaelstromCluster } from '../cluster.ts';
import type { MessageBody } from '../message.ts';
import type { RaftMonitor } from '../raft/monitor.ts';
import { StatePoller } from '../raft/state-poller.ts';
import type { LineFrame, SimulatedTransport } from './transport.ts';

export interface ProgramNodeContext {
  readonly world: SimulatedWorld;
  readonly site: ProgramSite;
  readonly cluster: MaelstromCluster;
  readonly transport: SimulatedTransport;
  readonly raft: RaftMonitor;
  readonly observer: SystemObserver;
  readonly command: readonly string[];
  readonly seed: number;
  readonly startMs: number;
  readonly asksForState: boolean;
}

const STATE_TIMEOUT_MS = 2000;
const NO_STATUS: HostedStatus = { role: 'running', term: 0, voters: [] };

export class ProgramNode implements HostedNode {
  readonly #context: ProgramNodeContext;
  readonly #incarnation: SimulatedIncarnation;
  readonly #id: string;
  readonly #program: SimulatedProgram;
  #poller: StatePoller | null = null;
  #lastReport: ReportWithLog | undefined;

  constructor(context: ProgramNodeContext, incarnation: SimulatedIncarnation) {
    const { world, site, cluster, command, seed } = context;
    this.#context = context;
    this.#incarnation = incarnation;
    this.#id = incarnation.node.id;
    const sanitizers = new SanitizerReader(this.#id, world.clock, context.observer);
    this.#program = new SimulatedProgram(site, incarnation, command, seed, {
      onLine: (line) => {
        world.traceOutput(incarnation.node, line);
        if (this.#poller === null) cluster.router.onLine(this.#id, line);
        else this.#poller.onOutputLine(line);
      },
      onErrorLine: (line) => sanitizers.read(line),
      onIdle: () => this.#poller?.onIdle(),
      onEnd: (ending) => this.#onProgramEnd(ending),
    });
    const startHandshake = cluster.attach(this.#id, (line) => {
      if (incarnation.alive) (this.#poller ?? this.#program).sendLine(line);
      return incarnation.alive;
    });
    startHandshake(context.asksForState ? () => this.#startPolling() : undefined);
    world.clock.after(context.startMs * MS, () => this.#requireStart());
  }

  /** How many Raft states this incarnation has reported. */
  get reportCount(): number {
    return this.#poller?.replyCount ?? 0;
  }

  onFrame(from: string, frame: PeerFrame): void {
    const { cluster, raft } = this.#context;
    const isDelivered = cluster.router.deliver(from, this.#id, (frame as LineFrame).line);
    if (isDelivered && raft.isRecognised) raft.onReceive(from, this.#id, frame.message as MessageBody);
  }

  /** Clients reach it through the router, because any node may answer them. */
  onRequest(): void {}

  onEnd(): void {
    this.#program.kill();
  }

  status(): HostedStatus {
    if (this.#lastReport === undefined)
      return (!this.#context.asksForState && this.#context.raft.statusOf(this.#id)) || NO_STATUS;
    const { role, term, lastIndex, commit: commitIndex } = new ReportedState(this.#lastReport, 1);
    return { role, term, voters: [], firstIndex: 0, lastIndex, commitIndex };
  }

  raftReport(): ReportWithLog | undefined {
    return this.#lastReport;
  }

  #startPolling(): void {
    const { world, cluster } = this.#context;
    if (!this.#incarnation.alive) return;
    this.#poller = new StatePoller(this.#id, world.nodes, {
      writeLine: (line) => this.#program.sendLine(line),
      forwardLine: (line) => cluster.router.onLine(this.#id, line),
      onState: (report) => this.#onReport(report),
      onMistake: (cause) => this.#fail(because('raft-state-unusable', { node: this.#id, cause })),
    });
    world.clock.after(STATE_TIMEOUT_MS * MS, () => {
      const { number, node, alive } = this.#incarnation;
      const isFirstIncarnation = number === 0;
      if (this.reportCount === 0 && isFirstIncarnation && node.state === 'running' && alive)
        this.#fail(because('raft-state-unusable', { node: this.#id, cause: 'it did not answer the request' }));
    });
  }

  #onReport(report: RaftReport): void {
    const previous = this.#lastReport;
    this.#lastReport = report as ReportWithLog;
    if (previous?.role !== report.role || previous.term !== report.term) this.#incarnation.statusChanged(this.status());
  }

  /** Checks only the first start. A node that stays silent after a restart is found by the trial's recovery phase. */
  #requireStart(): void {
    const { cluster, startMs } = this.#context;
    if (!this.#incarnation.alive || cluster.hasStarted(this.#id)) return;
    const why = `did not answer "init" within ${startMs / 1000} s of virtual time (does it flush its output after each message?)`;
    const output = quoteOutput(this.#program.stderrLines) ?? 'it has written nothing';
    this.#fail(because('node-not-ready', { node: this.#id, why, output }));
  }

  #fail(reason: Reason): void {
    this.#context.observer.failure(reason, null);
  }

  #onProgramEnd({ reason, exit }: ProgramEnding): void {
    const { world, cluster, transport, observer } = this.#context;
    const node = this.#id;
    if (!this.#incarnation.alive) return;
    world.onProgramExit(this.#incarnation.node, { ...exit, reason: reason.text, expected: false });
    if (exit === undefined) this.#fail(reason);
    // Wait for its last line to arrive, since that may be the reply to `init`.
    else
      transport.afterClientLatency(() =>
        observer.failure(reason, cluster.hasStarted(node) ? { node, ...exit, expected: false } : null),
      );
  }
}
