/**
 * Builds the I/O events of simulated servers from the tracer's reports. It adds what only the models know: the other
 * end of a connection, and what a power cut has undone. It only observes, and so cannot change a trace.
 */

import {
  type CallFrame,
  CLIENT_NODE,
  type IoEvent,
  type IoRecord,
  sizeOfEvent,
} from '../../../../history/io-events.ts';
import type { UndoListener } from '../../../disk/undo-log.ts';
import type { Clock } from '../../../world.ts';
import type { EmittedRecord } from '../../programs/records.ts';
import type { ConnectionEnd, ServerNetwork } from '../network/network.ts';
import type { RunningProgram } from '../running-program.ts';
import { type GoSymbols, loadGoSymbols } from './go-symbols.ts';
import { NativeCode } from './native-code.ts';
import { OutputOrder } from './output-order.ts';
import { decodeIoReport } from './records.ts';

/** Beyond this, the oldest events are dropped. Which ones matter is known only after the trial. */
const MEMORY_BYTES_MAX = 192 * 2 ** 20;

export class IoRecorder {
  readonly nativeCode = new NativeCode();
  #clock: Clock;
  #network: ServerNetwork;
  readonly #events = new Map<number, IoEvent>();
  readonly #streamOffsets = new WeakMap<ConnectionEnd, { send: number; receive: number }>();
  readonly #goProcesses = new Map<number, { readonly symbols: GoSymbols | null; readonly entryAddress: number }>();
  readonly #outputOrder = new OutputOrder();
  #nextStack: readonly CallFrame[] | null = null;
  #oldestNumber = 1;
  #lastNumber = 0;
  #lastWrittenNumber = 0;
  #lastFileCallNumber = 0;
  #fileCallCount = 0;
  #memoryBytes = 0;

  constructor(clock: Clock, network: ServerNetwork) {
    this.#clock = clock;
    this.#network = network;
  }

  /** The trial goes on in another world, from an image. */
  moveTo(clock: Clock, network: ServerNetwork): this {
    this.#clock = clock;
    this.#network = network;
    return this;
  }

  /** A snapshot: the servers run on for the final poll of their roles. */
  toRecord(): IoRecord {
    return {
      events: Array.from(this.#events.values(), (event) => ({ ...event })),
      total: this.#lastNumber,
      fileCallCount: this.#fileCallCount,
    };
  }

  /** Takes a step's stdout and stderr before its records. Returns the function to call after them. */
  watchOutput(node: string, streams: readonly Buffer[]): (loggedCount: number) => void {
    const before = this.#lastNumber;
    this.#outputOrder.beginStep(streams, before);
    return (loggedCount) => {
      const output = this.#outputOrder.endStep(node, this.#clock.now(), loggedCount);
      if (output !== undefined) this.#update(before + 1, { output });
    };
  }

  onRecord(program: RunningProgram, record: EmittedRecord): void {
    const report = decodeIoReport(record);
    // A program's own time is ahead while it runs, and behind if it is killed while it waits.
    const at = Math.max(record.atNs, this.#clock.now());
    const node = program.node ?? CLIENT_NODE;
    const end = { at, after: this.#lastNumber };
    switch (report.kind) {
      case 'executable':
        this.#goProcesses.set(report.process, {
          symbols: loadGoSymbols(report.path),
          entryAddress: report.entryAddress,
        });
        break;
      case 'stack': {
        const process = this.#goProcesses.get(report.process);
        this.#nextStack = process?.symbols?.resolveStack(report.returnAddresses, process.entryAddress) ?? null;
        break;
      }
      case 'output':
        this.#outputOrder.noteEvent(this.#lastNumber + 1, report.written);
        break;
      case 'caller':
      case 'library':
      case 'signal':
      case 'crashed':
        if (program.node !== null) this.nativeCode.onReport(report, { node, at, nextEvent: this.#lastNumber + 1 });
        break;
      case 'send':
      case 'receive': {
        const { socket, ...transfer } = report;
        this.#add({ ...transfer, at, node, ...this.#advanceStream(program, socket, report.kind, report.length) });
        break;
      }
      case 'write':
        this.#add({ ...report, kind: 'write', at, node, end: null });
        break;
      case 'sync':
        this.#add({ ...report, at, node, end: null });
        break;
      case 'written':
        this.#lastWrittenNumber = report.number;
        this.#update(report.number, { offset: report.offset, length: report.length, bytes: report.bytes, end });
        break;
      case 'ended':
        this.#update(report.number, { end: report.error === null ? end : { ...end, error: report.error } });
        break;
      case 'kill':
        this.#add({ ...report, at, node, isPowerCut: !this.#network.hasPower(node) });
        break;
      default:
        this.#lastFileCallNumber = report.number;
        this.#fileCallCount++;
        this.#add({ ...report, at, node, end: null });
    }
  }

  /** Returns the function that marks bytes as lost, for the write that has just reached its file. */
  watchLastWrite(): UndoListener {
    const number = this.#lastWrittenNumber;
    return (start, end) => {
      const event = this.#events.get(number);
      if (event?.kind !== 'write') return;
      // A power cut undoes the parts of a write from last to first.
      this.#update(number, { lost: { at: this.#clock.now(), ranges: [[start, end], ...(event.lost?.ranges ?? [])] } });
    };
  }

  /** Returns the function that marks a file call as undone, for the one that has just been made. */
  watchLastFileCall(): () => void {
    const number = this.#lastFileCallNumber;
    return () => this.#update(number, { lost: { at: this.#clock.now() } });
  }

  /** Counts transferred bytes, and returns their connection and their position in it. */
  #advanceStream(program: RunningProgram, socket: number, direction: 'send' | 'receive', length: number) {
    const end = this.#network.requireConnectionEnd(program, socket);
    if (end.datagramTo !== undefined) return { ...end, peer: end.peer ?? CLIENT_NODE, offset: 0 };
    const offsets = this.#streamOffsets.get(end) ?? { send: 0, receive: 0 };
    this.#streamOffsets.set(end, { ...offsets, [direction]: offsets[direction] + length });
    return { peer: end.peer ?? CLIENT_NODE, connection: end.connection, offset: offsets[direction] };
  }

  #add(event: IoEvent): void {
    this.#events.set(event.number, this.#nextStack === null ? event : { ...event, stack: this.#nextStack });
    this.#nextStack = null;
    this.#lastNumber = event.number;
    this.#memoryBytes += sizeOfEvent(event);
    while (this.#memoryBytes > MEMORY_BYTES_MAX) {
      const oldest = this.#events.get(this.#oldestNumber);
      this.nativeCode.callers.delete(this.#oldestNumber);
      this.#events.delete(this.#oldestNumber++);
      if (oldest !== undefined) this.#memoryBytes -= sizeOfEvent(oldest);
    }
  }

  #update(number: number, change: Partial<IoEvent>): void {
    const event = this.#events.get(number);
    if (event === undefined) return;
    this.#memoryBytes -= sizeOfEvent(event);
    Object.assign(event, change);
    this.#memoryBytes += sizeOfEvent(event);
  }
}
