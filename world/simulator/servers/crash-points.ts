/** One node's crash point. The supervisor counts the calls, and halts the node (supervisor/disk/crash-points.c). */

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
  /** Tells all running programs of the node, before they run again. */
  readonly tell: (record: StepRecord) => void;
}

interface Armed {
  readonly point: CrashPoint;
  readonly atNs: number;
  readonly done: Done<CrashLocation | null>;
  readonly unwritten: Set<string>;
  readonly unsynced: Set<string>;
  cancelTimer: () => void;
}

export class NodeCrashPoint {
  readonly #plan: CrashPointPlan;
  #armed: Armed | null = null;
  #orders = 0;

  constructor(plan: CrashPointPlan) {
    this.#plan = plan;
  }

  launchRecords(): StepRecord[] {
    return [this.#order()];
  }

  /** After a halt, `done` must kill the node, which cannot go on. */
  arm(point: CrashPoint, limitNs: number, done: Done<CrashLocation | null>): void {
    const { clock, tell } = this.#plan;
    if (this.#armed !== null) return void clock.after(0, () => done(null));
    const cancelTimer = clock.after(limitNs, () => {
      this.#set(null);
      tell(this.#order());
      done(null);
    });
    this.#set({ point, atNs: clock.now(), done, unwritten: new Set(), unsynced: new Set(), cancelTimer });
    tell(this.#order());
  }

  take({ kind, atNs, values: [machine], data }: EmittedRecord): void {
    const armed = this.#armed;
    const report = decodeEnum(CRASH_REPORTS, kind);
    if (armed === null) throw new Error('a node halted without a crash point');
    if (report !== 'halted') return void armed[report].add(String(data));
    const { clock, nodes } = this.#plan;
    const place: CrashLocation = {
      ...(armed.point.call === 'send' ? { peer: nodes[machine - 1] ?? 'clients' } : { file: String(data) || '.' }),
      unwritten: [...armed.unwritten],
      unsynced: [...new Set([...armed.unwritten, ...armed.unsynced])],
    };
    armed.cancelTimer();
    // The node's own time is a little ahead, and all that it has sent must be under way first.
    armed.cancelTimer = clock.after(Math.max(0, atNs - clock.now()), () => {
      this.#set(null);
      armed.done(place);
    });
  }

  noteDown(): void {
    const armed = this.#armed;
    if (armed === null) return;
    armed.cancelTimer();
    this.#set(null);
    this.#plan.clock.after(0, () => armed.done(null));
  }

  #set(armed: Armed | null): void {
    this.#armed = armed;
    this.#orders++;
  }

  #order(): StepRecord {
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
      values: [this.#orders, count, this.#armed?.atNs ?? 0],
      data: Uint8Array.of(CRASH_SIDES.indexOf(when), CRASH_RECEIVERS.indexOf(to), CRASH_CONDITIONS.indexOf(condition)),
    };
  }
}
