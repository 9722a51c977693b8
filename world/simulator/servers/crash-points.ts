/**
 * A crash point crashes a simulated server just before or after its n-th sync, rename or send. This class arms one
 * node's crash point, and collects the report. The tracer, which intercepts the node's system calls, counts them and
 * halts the node (tracer/disk/crash-points.c).
 */

import type { Clock, CrashLocation, CrashPoint, Done, NodeId } from '../../world.ts';
import type { EmittedRecord, StepRecord } from '../programs/records.ts';
import {
  CRASH_CALLS,
  CRASH_CONDITIONS,
  CRASH_RECEIVERS,
  CRASH_REPORTS,
  CRASH_SIDES,
  decodeEnum,
} from '../protocol/enums.ts';

export interface CrashPointPlan {
  readonly clock: Clock;
  /** In the order of their machines. */
  readonly nodes: readonly NodeId[];
  /** Sends the record to all running programs of the node, before they run again. */
  readonly sendRecord: (record: StepRecord) => void;
}

interface ArmedCrashPoint {
  readonly point: CrashPoint;
  readonly atNs: number;
  readonly done: Done<CrashLocation | null>;
  /** Files with a write still in progress when the node halted. */
  readonly unwritten: Set<string>;
  readonly unsynced: Set<string>;
  cancelTimer: () => void;
}

export class NodeCrashPoint {
  readonly #plan: CrashPointPlan;
  #armed: ArmedCrashPoint | null = null;
  /** All programs of the node get the same records. The tracer ignores a version that it has already seen. */
  #version = 0;

  constructor(plan: CrashPointPlan) {
    this.#plan = plan;
  }

  launchRecords(): StepRecord[] {
    return [this.#encodeState()];
  }

  /** `done` gets null if the point is not reached within `limitNs`. Otherwise it must kill the halted node. */
  arm(point: CrashPoint, limitNs: number, done: Done<CrashLocation | null>): void {
    const { clock, sendRecord } = this.#plan;
    if (this.#armed !== null) return void clock.after(0, () => done(null));
    const cancelTimer = clock.after(limitNs, () => {
      this.#setArmed(null);
      sendRecord(this.#encodeState());
      done(null);
    });
    this.#setArmed({ point, atNs: clock.now(), done, unwritten: new Set(), unsynced: new Set(), cancelTimer });
    sendRecord(this.#encodeState());
  }

  /**
   * The tracer reports each unwritten or unsynced file, with its path as `data`, and then 'halted'. For a send,
   * `peerNumber` is the receiving node, counted from 1, or 0 for the clients.
   */
  onRecord({ kind, atNs, values: [peerNumber], data }: EmittedRecord): void {
    const armed = this.#armed;
    const report = decodeEnum(CRASH_REPORTS, kind);
    if (armed === null) throw new Error('a node halted without a crash point');
    if (report !== 'halted') return void armed[report].add(String(data));
    const { clock, nodes } = this.#plan;
    const location: CrashLocation = {
      ...(armed.point.call === 'send' ? { peer: nodes[peerNumber - 1] ?? 'clients' } : { file: String(data) || '.' }),
      unwritten: [...armed.unwritten],
      unsynced: [...new Set([...armed.unwritten, ...armed.unsynced])],
    };
    armed.cancelTimer();
    // The node's own time is a little ahead, and all that it has sent must be under way first.
    armed.cancelTimer = clock.after(Math.max(0, atNs - clock.now()), () => {
      this.#setArmed(null);
      armed.done(location);
    });
  }

  noteDown(): void {
    const armed = this.#armed;
    if (armed === null) return;
    armed.cancelTimer();
    this.#setArmed(null);
    this.#plan.clock.after(0, () => armed.done(null));
  }

  #setArmed(armed: ArmedCrashPoint | null): void {
    this.#armed = armed;
    this.#version++;
  }

  #encodeState(): StepRecord {
    const {
      call = 'none',
      when = 'before',
      to = 'any',
      while: condition = 'none',
      count = 0,
    } = this.#armed?.point ?? {};
    return {
      subject: 'crash-point',
      kind: CRASH_CALLS.indexOf(call),
      values: [this.#version, count, this.#armed?.atNs ?? 0],
      data: Uint8Array.of(CRASH_SIDES.indexOf(when), CRASH_RECEIVERS.indexOf(to), CRASH_CONDITIONS.indexOf(condition)),
    };
  }
}
