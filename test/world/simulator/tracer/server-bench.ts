/** Runs programs as servers, with a clock and a network but without a trial. It needs no test runner. */

import type { EmittedRecord, StepRecord } from '../../../../world/simulator/programs/records.ts';
import type { StepResult, Tracer, TracerLaunch } from '../../../../world/simulator/programs/tracer.ts';
import { ONE_HOST } from '../../../../world/simulator/servers/network/address-space.ts';
import { type NetworkPlan, ServerNetwork } from '../../../../world/simulator/servers/network/network.ts';
import type { UnsimulatedCall } from '../../../../world/simulator/servers/network/unsimulated.ts';
import type { RunningProgram } from '../../../../world/simulator/servers/running-program.ts';
import type { Clock, NodeId } from '../../../../world/world.ts';
import { linesOf, STEPS_MAX, WALL_MS } from './run-cases.ts';

/** Gets the records that are not the network's. */
export type RecordHandler = (program: RunningProgram, record: EmittedRecord) => void;

const WAKE_NS = 50_000;
const NODES = ['n1', 'n2', 'n3'];

export class ServerBench implements Clock {
  readonly tracer: Tracer;
  readonly network: ServerNetwork;
  readonly unfit: UnsimulatedCall[] = [];
  /** By their slots. */
  readonly programs: BenchProgram[] = [];
  #events: { readonly at: number; readonly fire: () => void }[] = [];
  #now = 0;

  constructor(tracer: Tracer, seed: number, plan: Partial<NetworkPlan> = {}) {
    this.tracer = tracer;
    const unfit = (what: UnsimulatedCall): void => void this.unfit.push(what);
    this.network = new ServerNetwork({
      clock: this,
      seed,
      nodes: NODES,
      addresses: ONE_HOST,
      ownerOfPort: () => null,
      onFatalUnsimulatedCall: unfit,
      ...plan,
    });
  }

  now(): number {
    return this.#now;
  }

  after(delayNs: number, fire: () => void): () => void {
    const event = { at: this.#now + Math.max(0, delayNs), fire };
    this.#events.splice(this.#events.findLastIndex(({ at }) => at <= event.at) + 1, 0, event);
    return () => {
      this.#events = this.#events.filter((other) => other !== event);
    };
  }

  /** The node is n1, n2 or n3, or null for a client. */
  start(node: NodeId | null, launch: TracerLaunch, onRecord: RecordHandler = () => {}): BenchProgram {
    const machine = [...NODES, null].indexOf(node) + 1;
    const records = [...this.network.launchRecords(node), ...(launch.records ?? [])];
    const program = new BenchProgram(this, this.programs.length, node, { machine, ...launch, records }, onRecord);
    this.programs.push(program);
    return program;
  }

  /** Also ends when nothing is left to happen. */
  runUntil(isDone: () => boolean): void {
    for (let events = 0; events < STEPS_MAX && !isDone(); events++) {
      const event = this.#events.shift();
      if (event === undefined) return;
      this.#now = event.at;
      event.fire();
    }
  }

  runFor(durationNs: number): void {
    let isOver = false;
    this.after(durationNs, () => (isOver = true));
    this.runUntil(() => isOver);
  }

  close(): void {
    for (const slot of this.programs.splice(0).keys()) this.tracer.kill(slot);
  }
}

export class BenchProgram implements RunningProgram {
  readonly node: NodeId | null;
  readonly records: EmittedRecord[] = [];
  outcome: StepResult['outcome'] = 'waiting';
  detail = 0;
  output = '';
  errors = '';
  readonly #bench: ServerBench;
  readonly #slot: number;
  readonly #onRecord: RecordHandler;
  readonly #pendingRecords: StepRecord[] = [];
  readonly #pendingInput: string[] = [];
  #isPaused = false;
  #cancelStep = (): void => {};

  constructor(bench: ServerBench, slot: number, node: NodeId | null, launch: TracerLaunch, onRecord: RecordHandler) {
    this.node = node;
    this.#bench = bench;
    this.#slot = slot;
    this.#onRecord = onRecord;
    this.#note({ ...bench.tracer.start(slot, launch), nextNs: bench.now() });
  }

  get lines(): string[] {
    return linesOf(this.output);
  }

  sendRecord(record: StepRecord): void {
    this.#pendingRecords.push(record);
    this.#stepIn(0);
  }

  sendLine(line: string): void {
    this.#pendingInput.push(`${line}\n`);
    this.#stepIn(0);
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#stepIn(0);
  }

  kill(): void {
    this.outcome = 'lost';
    this.#pass(this.#bench.tracer.kill(this.#slot));
  }

  #stepIn(delayNs: number): void {
    this.#cancelStep();
    this.#cancelStep = this.#bench.after(delayNs, () => {
      if (this.#isPaused || this.outcome !== 'waiting') return;
      const input = this.#pendingInput.splice(0).join('');
      const records = this.#pendingRecords.splice(0);
      this.#note(this.#bench.tracer.step(this.#slot, this.#bench.now(), WALL_MS, input, undefined, records));
    });
  }

  #note({ outcome, detail, output, errors, nextNs, records }: StepResult): void {
    this.outcome = outcome;
    this.detail = detail;
    this.output += output;
    this.errors += errors;
    if (nextNs !== null) this.#stepIn(nextNs - this.#bench.now());
    this.#pass(records);
  }

  #pass(records: readonly EmittedRecord[]): void {
    for (const slot of this.#bench.tracer.wokenSlots) {
      const neighbour = this.#bench.programs[slot];
      if (neighbour !== undefined) neighbour.#stepIn(WAKE_NS);
    }
    for (const record of records) {
      this.records.push(record);
      if (record.subject === 'network') this.#bench.network.onRecord(this, record);
      else this.#onRecord(this, record);
    }
  }
}

/** Runs one program as node n1, in slot 0, until it ends or waits for input only. */
export function runAsServer(tracer: Tracer, launch: TracerLaunch, onRecord?: RecordHandler): BenchProgram {
  const bench = new ServerBench(tracer, launch.seed);
  const program = bench.start('n1', launch, onRecord);
  bench.runUntil(() => program.outcome !== 'waiting');
  return program;
}
