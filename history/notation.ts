/** How a file names its clients and writes its times, so that verdicts can speak in the same words. */

export type FileClock = {
  /** Plain numbers, or times of day. */
  readonly style: 'number' | 'time';
  /** The file's time at the operations' time 0, in nanoseconds, as digits. */
  readonly zero: string;
  /**
   * Nanoseconds in one of the file's units. Null if the unit is unknown: operations then hold the file's own numbers.
   */
  readonly unitNs: number | null;
  /** The offset from UTC in which times of day are written. */
  readonly zoneMinutes: number;
  /** Set if the file writes some times in another zone. */
  readonly showsZone?: boolean;
};

/** What the reader found out about a file. Its notes tell the user the same in words. */
export type FileTraits = {
  /** The file has no times, so positions of events stand for them. */
  readonly timeless?: boolean;
  /** The file begins in the middle of a run, so what the store held at its start is unknown. */
  readonly excerpt?: boolean;
  /** A drain succeeded, and was read as dequeues. */
  readonly drained?: boolean;
  /** Set if some ok operations have no recorded result: the note that says so. */
  readonly untold?: string;
  /** Set if some operations have no client: a sentence that says so, and how to name the clients. */
  readonly unnamed?: string;
};

export type Notation = {
  readonly traits?: FileTraits;
  /** By process number, for clients that have a name. */
  readonly clients?: { readonly [process: string]: string };
  /** Set if the file names no clients, so that each operation has a process of its own. */
  readonly anonymous?: boolean;
  /** Absent if times are nanoseconds since the start, as in Jepsen's files and ours. */
  readonly clock?: FileClock;
};

/** Writes an operation's time as its file does. */
export function timeInFile(time: number, { style, zero, unitNs, zoneMinutes, showsZone }: FileClock): string {
  const ns = BigInt(zero) + BigInt(Math.round(time));
  const unit = BigInt(style === 'time' ? 1e9 : (unitNs ?? 1));
  const size = ns < 0n ? -ns : ns;
  const fraction = `.${String(unit + (size % unit)).slice(1)}`.replace(/\.?0*$/, '');
  if (style === 'number') return `${ns < 0n ? '-' : ''}${size / unit}${fraction}`;
  return `${new Date(((Number(ns / unit) + 60 * zoneMinutes) % 86_400) * 1000).toISOString().slice(11, 19)}${fraction}${showsZone ? zoneOf(zoneMinutes) : ''}`;
}

function zoneOf(minutes: number): string {
  if (minutes === 0) return 'Z';
  return `${minutes < 0 ? '-' : '+'}${new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16)}`;
}

/**
 * How a verdict's texts refer to a client, so that a page can put in the client's name. This is a mark in stored data,
 * which users' judges write too: never reword it.
 */
export const mention = (process: number | undefined, isFirstWord = false): string =>
  `${isFirstWord ? 'P' : 'p'}rocess ${process}`;

export function replaceMentions(text: string, name: (process: number, isFirstWord: boolean) => string): string {
  return text.replace(/\b([Pp])rocess (\d+)\b/g, (_, first, process) => name(Number(process), first === 'P'));
}
