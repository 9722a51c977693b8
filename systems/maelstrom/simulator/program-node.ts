/** One run of a Maelstrom program as a node of the simulator. */

import { because, type Reason } from '../../../history/reasons/reason.ts';
import { MS } from '../../../history/time-units.ts';
import type { HostedNode, HostedStatus, PeerFrame } from '../../../world/hosted-node.ts';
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
import type { Body } from '../message.ts';
import type { RaftMessages } from '../raft/messages.ts';
import { StateQuestions } from '../raft/state-questions.ts';
import type { LineFrame, SimulatedTransport } from './transport.ts';

export interface NodeParts {
  readonly world: SimulatedWorld;
  readonly site: ProgramSite;
  readonly cluster: MaelstromCluster;
  readonly transport: SimulatedTransport;
  readonly raft: RaftMessages;
  readonly observer: SystemObserver;
  readonly command: readonly string[];
  readonly seed: number;
  readonly startMs: number;
  readonly asksForState: boolean;
}

const STATE_TIMEOUT_MS = 2000;
const NO_STATUS: HostedStatus = { role: 'running', term: 0, voters: [] };

export class ProgramNode implements HostedNode {
  readonly #parts: NodeParts;
  readonly #life: SimulatedIncarnation;
  readonly #id: string;
  readonly #program: SimulatedProgram;
  #questions: StateQuestions | null = null;
  #shown: ReportWithLog | undefined;

  constructor(parts: NodeParts, life: SimulatedIncarnation) {
    const { world, site, cluster, command, seed } = parts;
    this.#parts = parts;
    this.#life = life;
    this.#id = life.node.id;
    this.#program = new SimulatedProgram(site, life, command, seed, {
      onLine: (line) => {
        world.traceOutput(life.node, line);
        if (this.#questions === null) cluster.router.take(this.#id, line);
        else this.#questions.heard(line);
      },
      onIdle: () => this.#questions?.stepped(),
      onEnd: (ending) => this.#ended(ending),
    });
    const greet = cluster.attach(this.#id, (line) => {
      if (life.alive) (this.#questions ?? this.#program).sendLine(line);
      return life.alive;
    });
    greet(parts.asksForState ? () => this.#beginQuestions() : undefined);
    world.clock.after(parts.startMs * MS, () => this.#requireStart());
  }

  /** How many states this run has shown. */
  get statesShown(): number {
    return this.#questions?.answered ?? 0;
  }

  onFrame(from: string, frame: PeerFrame): void {
    const { cluster, raft } = this.#parts;
    const isDelivered = cluster.router.deliver(from, this.#id, (frame as LineFrame).line);
    if (isDelivered && raft.isRecognised) raft.received(from, this.#id, frame.message as Body);
  }

  /** Clients reach it through the router, because any node may answer them. */
  onRequest(): void {}

  onEnd(): void {
    this.#program.kill();
  }

  status(): HostedStatus {
    if (this.#shown === undefined)
      return (!this.#parts.asksForState && this.#parts.raft.statusOf(this.#id)) || NO_STATUS;
    const { role, term, lastIndex, commit: commitIndex } = new ReportedState(this.#shown, 1);
    return { role, term, voters: [], firstIndex: 0, lastIndex, commitIndex };
  }

  shownLog(): ReportWithLog | undefined {
    return this.#shown;
  }

  #beginQuestions(): void {
    const { world, cluster } = this.#parts;
    if (!this.#life.alive) return;
    this.#questions = new StateQuestions(this.#id, world.nodes, {
      say: (line) => this.#program.sendLine(line),
      pass: (line) => cluster.router.take(this.#id, line),
      shown: (report) => this.#show(report),
      mistaken: (cause) => this.#fail(because('raft-state-unusable', { node: this.#id, cause })),
    });
    world.clock.after(STATE_TIMEOUT_MS * MS, () => {
      if (this.statesShown === 0 && this.#life.number === 0 && this.#life.node.state === 'running' && this.#life.alive)
        this.#fail(because('raft-state-unusable', { node: this.#id, cause: 'it did not answer the request' }));
    });
  }

  #show(report: RaftReport): void {
    const before = this.#shown;
    this.#shown = report as ReportWithLog;
    if (before?.role !== report.role || before.term !== report.term) this.#life.statusChanged(this.status());
  }

  /** After a restart, the recovery finds a node that stays silent. */
  #requireStart(): void {
    const { cluster, startMs } = this.#parts;
    if (!this.#life.alive || cluster.hasStarted(this.#id)) return;
    const why = `did not answer "init" within ${startMs / 1000} s of virtual time (does it flush its output after each message?)`;
    const output = quoteOutput(this.#program.stderrLines) ?? 'it has written nothing';
    this.#fail(because('node-not-ready', { node: this.#id, why, output }));
  }

  #fail(reason: Reason): void {
    this.#parts.observer.failure(reason, null);
  }

  #ended({ reason, exit }: ProgramEnding): void {
    const { world, cluster, transport, observer } = this.#parts;
    const node = this.#id;
    if (!this.#life.alive) return;
    world.onProgramExit(this.#life.node, { ...exit, reason: reason.text, expected: false });
    if (exit === undefined) this.#fail(reason);
    // Its last line may be the answer to `init`.
    else
      transport.crossToClient(() =>
        observer.failure(reason, cluster.hasStarted(node) ? { node, ...exit, expected: false } : null),
      );
  }
}
