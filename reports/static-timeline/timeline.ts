/**
 * What a static timeline shows: faults as bands, lanes below them, and a time axis. This folder draws every such
 * picture, as SVG that needs no script. A `style` is a class of picture.css.
 */

import type { NodeSpan } from '../../diagnosis/nodes/timeline.ts';
import type { Operation } from '../../history/operation.ts';
import type { TimeScale } from '../times.ts';

export interface StaticTimeline {
  /** For screen readers. */
  readonly title: string;
  readonly bands?: readonly Band[];
  readonly lanes: readonly StaticLane[];
  /** A range to draw to scale, or else the times that the axis keeps apart, the most important first. */
  readonly times: { readonly from: number; readonly to: number } | readonly number[];
  readonly scale: TimeScale;
  readonly note?: string | null;
}

interface Interval {
  readonly from: number;
  /** Null if it has no known end. */
  readonly to: number | null;
}

export interface Band extends Interval {
  readonly style: 'fault' | 'stall' | 'no-effect' | 'lost';
  readonly label?: string;
}

/** Its label is a tooltip. */
export interface Block extends Band {
  /** The first that fits is written on the block, or between it and the next. */
  readonly texts?: readonly string[];
}

/** Its parts, from the top. */
export interface StaticLane {
  readonly name?: string;
  readonly histogram?: Histogram;
  readonly blocks?: readonly Block[];
  readonly marks?: readonly Mark[];
  readonly spans?: readonly NodeSpan[];
  /** They tint the whole lane. A label becomes a caption at the start. */
  readonly shades?: readonly Band[];
  readonly restarts?: readonly number[];
}

/** Stacked bars, whose bins divide the axis evenly. */
export interface Histogram {
  readonly title: string;
  /** From the bottom up. */
  readonly layers: readonly {
    readonly style: 'ok' | 'info' | 'fail' | 'lost';
    readonly label: string;
    readonly counts: readonly number[];
  }[];
  /** The count that fills the height, if several histograms share a scale. */
  readonly peak?: number;
  /** The length of a bin. If it is given, a scale shows the rate. */
  readonly binNs?: number;
}

/** A labelled bar: an operation, or a finding such as a crash. */
export interface Mark extends Interval {
  readonly label: string;
  readonly note: string;
  readonly isWrong: boolean;
  readonly operation?: Operation;
  /** The operation's name in the steps of the proof. */
  readonly letter?: string;
}
