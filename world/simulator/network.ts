/**
 * The network between nodes on virtual time: decides for every message whether it arrives, how often, and when. It
 * schedules nothing itself; the world does. Faults have two sources: `options` has the trial's background faults, and a
 * link's `rule` is set by the nemesis. Draws are keyed by (seed, link, number of the message on that link, kind of
 * decision).
 */

import { chance, type Draw, draws } from '../../runtime/draw.ts';
import type { PeerFrame } from '../hosted-node.ts';
import { CLEAR_LINK, type LinkCounts, type LinkRule, type NodeId } from '../world.ts';
import type { InclusiveRange, NetworkOptions } from './options.ts';
import { digestOfName } from './trace.ts';

/** The keys of a message's seeded draws. Changing one changes every trace. */
const LOSS = 0;
const DUPLICATE = 1;
const REORDER = 2;
const LATENCY = 3;
const HOLD = 4;
const VERY_LATE = 5;
const VERY_LATE_BY = 6;
const CLOG = 7;
const CLOG_FOR = 8;
const RULE_LOSS = 9;
const RULE_DUPLICATE = 10;
const RULE_REORDER = 11;
const RULE_JITTER = 12;
const RULE_HOLD = 13;

/** Messages that one link may hold at a time; more are dropped, as by a full buffer. */
export const IN_FLIGHT_MAX = 20_000;

/** Why a message did not arrive. */
export type MessageLoss = 'dropped' | 'cut' | 'lost' | 'link-full';

/** Maps a draw to an inclusive range, even one wider than 32 bits. */
export function scaleToRange(range: InclusiveRange, drawn: number): number {
  return range.min + Math.floor((drawn / 4294967296) * (range.max - range.min + 1));
}

export class SimulatedLink {
  readonly from: NodeId;
  readonly to: NodeId;
  rule: LinkRule = CLEAR_LINK;
  /** Messages sent before the link was last cut carry an older number and are lost with their connection. */
  connection = 0;

  /** The results of `decideDelivery`: arrival times, or -1 for none. */
  firstArrival = -1;
  secondArrival = -1;
  loss: MessageLoss | null = null;

  sent = 0;
  delivered = 0;
  dropped = 0;
  /** The part of `dropped` that was lost at random. */
  lost = 0;
  delayed = 0;
  duplicated = 0;
  reordered = 0;
  inFlight = 0;

  private readonly draw: Draw;
  private readonly bytesOf: (frame: PeerFrame) => number;
  /** Arrival time of the last message that was not reordered. */
  private lastArrival = 0;
  /** When the throttled line is free again. */
  private freeAt = 0;
  private cloggedUntil = 0;
  private highestArrived = -1;

  constructor(from: NodeId, to: NodeId, seed: number, bytesOf = frameBytes) {
    this.bytesOf = bytesOf;
    this.from = from;
    this.to = to;
    this.draw = draws(seed, `simulator.link ${from}>${to}`);
  }

  /** Decides whether and when a message sent now arrives. */
  decideDelivery(now: number, options: NetworkOptions, frame: PeerFrame): void {
    this.firstArrival = -1;
    this.secondArrival = -1;
    this.loss = this.route(this.sent++, now, options, frame);
    if (this.loss !== null) this.dropped++;
    if (this.loss === 'lost') this.lost++;
  }

  /** Sets the arrival times, or returns why the message is lost. */
  private route(number: number, now: number, options: NetworkOptions, frame: PeerFrame): MessageLoss | null {
    const { rule, draw } = this;
    if (rule.drop || rule.cut) return rule.cut ? 'cut' : 'dropped';
    if (this.inFlight >= IN_FLIGHT_MAX) return 'link-full';
    const isFaultTarget = now < (options.troubledUntilNs ?? Infinity) && isTargetedType(frame.type, options);
    if (isFaultTarget && options.lossPpm > 0 && chance(draw(number, LOSS), options.lossPpm)) return 'lost';
    if (rule.lossPpm > 0 && chance(draw(number, RULE_LOSS), rule.lossPpm)) return 'lost';
    if (options.clogPpm > 0 && chance(draw(number, CLOG), options.clogPpm))
      this.cloggedUntil = Math.max(this.cloggedUntil, now + scaleToRange(options.clogNs, draw(number, CLOG_FOR)));
    this.firstArrival = this.drawArrival(now, options, number, 0, frame, isFaultTarget);
    this.inFlight++;
    const isDuplicated =
      (isFaultTarget && options.duplicatePpm > 0 && chance(draw(number, DUPLICATE), options.duplicatePpm)) ||
      (rule.duplicatePpm > 0 && chance(draw(number, RULE_DUPLICATE), rule.duplicatePpm));
    if (isDuplicated) {
      this.duplicated++;
      this.inFlight++;
      this.secondArrival = this.drawArrival(now, options, number, 1, frame, isFaultTarget);
    }
    return null;
  }

  /** Called when message `number` reaches the receiver. Returns false if the link was closed meanwhile. */
  onArrival(number: number, connection: number): boolean {
    this.inFlight--;
    if (this.rule.drop || connection !== this.connection) {
      this.dropped++;
      return false;
    }
    if (number < this.highestArrived) this.reordered++;
    else this.highestArrived = number;
    return true;
  }

  setRule(rule: LinkRule): void {
    if (rule.cut && !this.rule.cut) this.connection++;
    this.rule = rule;
    this.freeAt = 0;
  }

  /** Clears any clog for messages sent from now on. */
  unclog(): void {
    this.cloggedUntil = 0;
  }

  counts(): LinkCounts {
    const { from, to, sent, delivered, dropped, delayed, duplicated, reordered } = this;
    return { from, to, sent, delivered, dropped, delayed, duplicated, reordered };
  }

  /** `copy` is 0 for the message itself, and 1 for its duplicate. */
  private drawArrival(
    now: number,
    options: NetworkOptions,
    number: number,
    copy: number,
    frame: PeerFrame,
    isFaultTarget: boolean,
  ): number {
    const { rule, draw } = this;
    if (isFaultTarget && options.veryLatePpm > 0 && chance(draw(number, VERY_LATE, copy), options.veryLatePpm)) {
      if (copy === 0) this.delayed++;
      return now + scaleToRange(options.veryLateNs, draw(number, VERY_LATE_BY, copy));
    }
    let at = now;
    let delayed = false;
    if (rule.bytesPerSecond > 0) {
      this.freeAt = Math.max(now, this.freeAt) + Math.ceil((this.bytesOf(frame) * 1e9) / rule.bytesPerSecond);
      at = this.freeAt;
      delayed = true;
    }
    at += scaleToRange(options.latencyNs, draw(number, LATENCY, copy));
    if (rule.delayNs > 0 || rule.jitterNs > 0) {
      at += rule.delayNs + scaleToRange({ min: 0, max: rule.jitterNs }, draw(number, RULE_JITTER, copy));
      delayed = true;
    }
    let mayReorder = false;
    if (isFaultTarget && options.reorderPpm > 0 && chance(draw(number, REORDER, copy), options.reorderPpm)) {
      at += scaleToRange(options.reorderNs, draw(number, HOLD, copy));
      mayReorder = true;
    }
    if (rule.reorderPpm > 0 && chance(draw(number, RULE_REORDER, copy), rule.reorderPpm)) {
      at +=
        Math.max(options.latencyNs.max, rule.delayNs) +
        scaleToRange({ min: 0, max: rule.jitterNs }, draw(number, RULE_HOLD, copy));
      mayReorder = true;
    }
    if (this.cloggedUntil > at) {
      at = this.cloggedUntil;
      delayed = true;
    }
    if (!mayReorder) {
      if (at < this.lastArrival) at = this.lastArrival;
      this.lastArrival = at;
    }
    if (delayed && copy === 0) this.delayed++;
    return at + (frame.delayNs ?? 0);
  }
}

/** Bytes of a frame as it would travel on a socket: its JSON after a four-byte length. */
export function frameBytes(frame: PeerFrame): number {
  return JSON.stringify(frame).length + 4;
}

const choiceDraw = draws(0, 'simulator.troubled types');

/**
 * Whether background faults apply to this type of message. A positive `troubledChoice` seeds the choice of a third of
 * all types. Otherwise `troubledFrames` lists the types, and is empty for all.
 */
function isTargetedType(type: string, { troubledFrames, troubledChoice = 0 }: NetworkOptions): boolean {
  if (troubledChoice > 0) return chance(choiceDraw(troubledChoice, digestOfName(type) >>> 0), 333_333);
  return troubledFrames.length === 0 || troubledFrames.includes(type);
}
