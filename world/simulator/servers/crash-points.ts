/**
 * A crash point crashes a simulated server just before or after its n-th sync, rename or send, or at a crash site. This
 * class arms one node's crash point, and collects the report. The tracer, which intercepts the node's system calls,
 * counts them and halts the node (tracer/disk/crash-points.c).
 */

import { isSendSite, withoutPhase } from '../../../history/crash-sites.ts';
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
import { RECOVERY_AFTER_READY_MAX_NS, SiteCalls, type StartConditions } from './node/site-calls.ts';

export interface CrashPointPlan {
  readonly clock: Clock;
  /** In the order of their machines. */
  readonly nodes: readonly NodeId[];
  /** Whether a call at a site ends the program's step, until the site is routine (node/changes.ts). */
  readonly endsStepAtSites?: boolean | undefined;
  /** Sends the record to all running programs of the node, before they run again. */
  readonly sendRecord: (record: StepRecord) => void;
}

interface ArmedCrashPoint {
  readonly point: CrashPoint;
  readonly atNs: number;
  /** The sites that count, or for a point at new sites, those that do not. */
  readonly sites: readonly string[];
  readonly callsBySite: Map<string, number>;
  readonly done: Done<CrashLocation | null>;
  /** Files with a write still in progress when the node halted. */
  readonly unwritten: Set<string>;
  readonly unsynced: Set<string>;
  cancelTimer: () => void;
  isReached: boolean;
}

export const isSiteReport = ({ subject, kind }: EmittedRecord): boolean =>
  subject === 'crash-point' && decodeEnum(CRASH_REPORTS, kind) === 'site';

export class NodeCrashPoint {
  readonly calls = new SiteCalls();
  readonly #plan: CrashPointPlan;
  #armed: ArmedCrashPoint | null = null;
  #forNextStart: ArmedCrashPoint | null = null;
  #forClosing: ArmedCrashPoint | null = null;
  #lastSite = '';
  /** All programs of the node get the same records. The tracer ignores a version that it has already seen. */
  #version = 0;

  constructor(plan: CrashPointPlan) {
    this.#plan = plan;
  }

  launchRecords(): StepRecord[] {
    return [this.#encodeState({ isStarting: true })];
  }

  /** `done` gets null if the point is not reached within `limitNs`. Otherwise it must kill the halted node. */
  arm(point: CrashPoint, limitNs: number, done: Done<CrashLocation | null>): void {
    const { clock, sendRecord } = this.#plan;
    const awaitsSignal = point.whileClosing && !this.calls.isClosing;
    const rival = point.inRecovery ? this.#forNextStart : awaitsSignal ? this.#forClosing : this.#armed;
    if (rival !== null) return void clock.after(0, () => done(null));
    const cancelTimer = clock.after(limitNs, () => this.#giveUp(armed));
    const files = { unwritten: new Set<string>(), unsynced: new Set<string>() };
    const oldSites = point.firstStart ? [] : this.calls.listSites();
    const sites = point.atNewSites ? oldSites : (point.sites ?? []).map(withoutPhase);
    const armed: ArmedCrashPoint = {
      point,
      atNs: clock.now(),
      sites,
      callsBySite: new Map(),
      done,
      ...files,
      cancelTimer,
      isReached: false,
    };
    if (point.inRecovery) this.#forNextStart = armed;
    else if (awaitsSignal) this.#forClosing = armed;
    else {
      this.#setArmed(armed);
      sendRecord(this.#encodeState());
    }
  }

  /** Gives up this point, or without one, any wait for a site. */
  disarm(point?: CrashPoint): void {
    for (const armed of [this.#armed, this.#forNextStart, this.#forClosing])
      if (armed !== null && (point ? armed.point === point : armed.point.call === 'site')) this.#giveUp(armed);
  }

  get isAwaitingSite(): boolean {
    return this.#armed?.point.call === 'site' || this.#forNextStart !== null || this.#forClosing !== null;
  }

  noteStart(start: StartConditions): void {
    this.calls.noteStart(this.#plan.clock.now(), start);
    if (start.isFirstStart && !this.#forNextStart?.point.firstStart) return;
    this.#setArmed(this.#forNextStart);
    this.#forNextStart = null;
  }

  /** Call this before the programs get SIGTERM. */
  noteClosing(): void {
    this.calls.isClosing = true;
    if (this.#forClosing === null || this.#armed !== null) return;
    this.#setArmed(this.#forClosing);
    this.#forClosing = null;
    this.#plan.sendRecord(this.#encodeState());
  }

  noteReady(): void {
    this.calls.noteReady(this.#plan.clock.now());
    this.#endRecoveryAfter(RECOVERY_AFTER_READY_MAX_NS);
  }

  /**
   * The tracer reports each site by its name. At the point, it reports each unwritten or unsynced file by its path, and
   * then 'halted'. For a send, `peerNumber` is the receiving node, counted from 1, or 0 for the clients.
   */
  onRecord({ kind, atNs, values: [peerNumber], data }: EmittedRecord): void {
    const armed = this.#armed;
    const report = decodeEnum(CRASH_REPORTS, kind);
    if (report === 'site') return void this.#noteSite(String(data), atNs);
    if (armed === null) throw new Error('a node halted without a crash point');
    if (report !== 'halted') return void armed[report].add(String(data));
    const { clock, nodes } = this.#plan;
    const { sites, atNewSites, firstStart } = armed.point;
    const lastName = withoutPhase(this.#lastSite);
    const site = atNewSites ? this.#lastSite : sites?.find((name) => withoutPhase(name) === lastName);
    const isSend = site === undefined ? armed.point.call === 'send' : isSendSite(site);
    const location: CrashLocation = {
      ...(site !== undefined && { site }),
      ...(atNewSites && { count: armed.callsBySite.get(lastName) ?? 1 }),
      ...(firstStart && { firstStart }),
      ...(isSend ? { peer: nodes[peerNumber - 1] ?? 'clients' } : { file: String(data) || '.' }),
      unwritten: [...armed.unwritten],
      unsynced: [...new Set([...armed.unwritten, ...armed.unsynced])],
    };
    armed.isReached = true;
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

  #noteSite(name: string, atNs: number): void {
    this.#lastSite = this.calls.noteCall(name, atNs);
    this.#armed?.callsBySite.set(name, (this.#armed.callsBySite.get(name) ?? 0) + 1);
    if (!this.calls.isRecovering(atNs)) this.#endRecoveryAfter(0);
  }

  #endRecoveryAfter(delayNs: number): void {
    const armed = this.#armed;
    if (armed?.point.inRecovery) this.#plan.clock.after(delayNs, () => this.#giveUp(armed));
  }

  /** Does nothing once the node has halted, or the wait has ended. */
  #giveUp(armed: ArmedCrashPoint): void {
    if (armed === this.#forNextStart) this.#forNextStart = null;
    else if (armed === this.#forClosing) this.#forClosing = null;
    else if (armed === this.#armed && !armed.isReached) {
      this.#setArmed(null);
      this.#plan.sendRecord(this.#encodeState());
    } else return;
    armed.cancelTimer();
    armed.done(null);
  }

  #setArmed(armed: ArmedCrashPoint | null): void {
    this.#armed = armed;
    this.#version++;
  }

  #encodeState({ isStarting = false } = {}): StepRecord {
    const {
      call = 'none',
      when = 'before',
      to = 'any',
      while: condition = 'none',
      count = 0,
      atNewSites = false,
    } = this.#armed?.point ?? {};
    const fields = [CRASH_SIDES.indexOf(when), CRASH_RECEIVERS.indexOf(to), CRASH_CONDITIONS.indexOf(condition)];
    const flags = [isStarting, atNewSites, this.#plan.endsStepAtSites ?? false].map(Number);
    const names = Buffer.from(`\n${(this.#armed?.sites ?? []).join('\n')}\n`);
    return {
      subject: 'crash-point',
      kind: CRASH_CALLS.indexOf(call),
      values: [this.#version, count, this.#armed?.atNs ?? 0],
      data: Buffer.concat([Uint8Array.of(...fields, ...flags), names]),
    };
  }
}
