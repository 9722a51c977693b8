/**
 * One direction of a link that carries whole messages, in either world: decides for every message whether it arrives,
 * how often, and when. It has no sockets or timers; the world supplies the time and delivers. The nemesis sets a link's
 * `rule`, and the simulator adds the trial's background latency and faults. Draws are keyed by (seed, link, number of
 * the message on that link, kind of decision).
 */

import { chance, type Draw, draws, scaleToRange } from '../runtime/draw.ts';
import type { PeerFrame } from './hosted-node.ts';
import type { NetworkOptions } from './simulator/options.ts';
import { digestOfName } from './simulator/trace.ts';
import { CLEAR_LINK, type LinkCounts, type LinkRule, type NodeId } from './world.ts';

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
const IN_FLIGHT_MAX = 20_000;
/** Real timers are no finer than a millisecond, so a shorter hold would not let another message overtake. */
const REAL_HOLD_MIN_NS = 2_000_000;

/** Why a message did not arrive. */
export type MessageLoss = 'dropped' | 'cut' | 'lost' | 'link-full';

export class MessageLink<Frame extends Pick<PeerFrame, 'type' | 'delayNs'> = PeerFrame> {
  readonly from: NodeId;
  readonly to: NodeId;
  rule: LinkRule = CLEAR_LINK;
  /** Messages sent before the link was last cut carry an older number and are lost with their connection. */
  connection = 0;
  /** Arrival time of the last message that was not reordered. Later ones do not arrive before it. */
  lastArrival = 0;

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
  private readonly bytesOf: (frame: Frame) => number;
  /** When the throttled line is free again. */
  private freeAt = 0;
  private cloggedUntil = 0;
  private highestArrived = -1;

  constructor(from: NodeId, to: NodeId, seed: number, bytesOf: (frame: Frame) => number) {
    this.bytesOf = bytesOf;
    this.from = from;
    this.to = to;
    this.draw = draws(seed, `simulator.link ${from}>${to}`);
  }

  /** Decides whether and when a message sent now arrives. `background` is null on a real network. */
  decideDelivery(now: number, background: NetworkOptions | null, frame: Frame): void {
    this.firstArrival = -1;
    this.secondArrival = -1;
    this.loss = this.route(this.sent++, now, background, frame);
    if (this.loss !== null) this.dropped++;
    if (this.loss === 'lost') this.lost++;
  }

  /** Sets the arrival times, or returns why the message is lost. */
  private route(number: number, now: number, background: NetworkOptions | null, frame: Frame): MessageLoss | null {
    const { rule, draw } = this;
    if (rule.drop || rule.cut) return rule.cut ? 'cut' : 'dropped';
    if (this.inFlight >= IN_FLIGHT_MAX) return 'link-full';
    const faults = background !== null && isFaultTarget(frame.type, now, background) ? background : null;
    if (faults !== null && faults.lossPpm > 0 && chance(draw(number, LOSS), faults.lossPpm)) return 'lost';
    if (rule.lossPpm > 0 && chance(draw(number, RULE_LOSS), rule.lossPpm)) return 'lost';
    if (background !== null && background.clogPpm > 0 && chance(draw(number, CLOG), background.clogPpm))
      this.cloggedUntil = Math.max(this.cloggedUntil, now + scaleToRange(background.clogNs, draw(number, CLOG_FOR)));
    this.firstArrival = this.drawArrival(now, background, number, 0, frame, faults);
    this.inFlight++;
    const isDuplicated =
      (faults !== null && faults.duplicatePpm > 0 && chance(draw(number, DUPLICATE), faults.duplicatePpm)) ||
      (rule.duplicatePpm > 0 && chance(draw(number, RULE_DUPLICATE), rule.duplicatePpm));
    if (isDuplicated) {
      this.duplicated++;
      this.inFlight++;
      this.secondArrival = this.drawArrival(now, background, number, 1, frame, faults);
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

  /** `copy` is 0 for the message itself, and 1 for its duplicate. `faults` is the background, if it applies. */
  private drawArrival(
    now: number,
    background: NetworkOptions | null,
    number: number,
    copy: number,
    frame: Frame,
    faults: NetworkOptions | null,
  ): number {
    const { rule, draw } = this;
    if (faults !== null && faults.veryLatePpm > 0 && chance(draw(number, VERY_LATE, copy), faults.veryLatePpm)) {
      if (copy === 0) this.delayed++;
      return now + scaleToRange(faults.veryLateNs, draw(number, VERY_LATE_BY, copy));
    }
    let at = now;
    let delayed = false;
    if (rule.bytesPerSecond > 0) {
      this.freeAt = Math.max(now, this.freeAt) + Math.ceil((this.bytesOf(frame) * 1e9) / rule.bytesPerSecond);
      at = this.freeAt;
      delayed = true;
    }
    if (background !== null) at += scaleToRange(background.latencyNs, draw(number, LATENCY, copy));
    if (rule.delayNs > 0 || rule.jitterNs > 0) {
      at += rule.delayNs + scaleToRange({ min: 0, max: rule.jitterNs }, draw(number, RULE_JITTER, copy));
      delayed = true;
    }
    let mayReorder = false;
    if (faults !== null && faults.reorderPpm > 0 && chance(draw(number, REORDER, copy), faults.reorderPpm)) {
      at += scaleToRange(faults.reorderNs, draw(number, HOLD, copy));
      mayReorder = true;
    }
    if (rule.reorderPpm > 0 && chance(draw(number, RULE_REORDER, copy), rule.reorderPpm)) {
      at +=
        Math.max(background?.latencyNs.max ?? REAL_HOLD_MIN_NS, rule.delayNs) +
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

const choiceDraw = draws(0, 'simulator.troubled types');

/**
 * Whether background faults apply to this type of message. A positive `troubledChoice` seeds the choice of a third of
 * all types. Otherwise `troubledFrames` lists the types, and is empty for all.
 */
function isFaultTarget(type: string, now: number, background: NetworkOptions): boolean {
  const { troubledFrames, troubledChoice = 0, troubledUntilNs = Infinity } = background;
  if (now >= troubledUntilNs) return false;
  if (troubledChoice > 0) return chance(choiceDraw(troubledChoice, digestOfName(type) >>> 0), 333_333);
  return troubledFrames.length === 0 || troubledFrames.includes(type);
}
