/**
 * A node's clock as a piecewise linear function of trial time. The trial computes the pieces, so a killed node keeps
 * its clock across a restart, as a real machine would.
 */

import type { ClockSetting } from '../../world.ts';

/** From trial time `from` on the clock reads `reading + (t - from) * (1 + ratePpm / 10^6)`. Times in nanoseconds. */
export interface ClockPiece {
  readonly from: number;
  readonly reading: number;
  readonly ratePpm: number;
}

/** The trial's own clock. */
export const TRUE_CLOCK: ClockPiece = { from: 0, reading: 0, ratePpm: 0 };

/** The clock's integer reading at trial time `t`. */
export function readClock(piece: ClockPiece, t: number): number {
  const elapsed = t - piece.from;
  return piece.reading + elapsed + Math.floor((elapsed * piece.ratePpm) / 1_000_000);
}

/** Returns the new clock piece after the clock jumps and changes rate at trial time `t`. */
export function adjustClock(piece: ClockPiece, t: number, setting: ClockSetting): ClockPiece {
  return { from: t, reading: readClock(piece, t) + setting.offsetNs, ratePpm: setting.ratePpm };
}

/** Converts a duration on this clock to trial time. */
export function toTrialDuration(piece: ClockPiece, durationNs: number): number {
  return (durationNs * 1_000_000) / (1_000_000 + piece.ratePpm);
}
