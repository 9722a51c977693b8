/**
 * How an imported history file names its clients and writes its times. The reader converts both to numbers, and
 * verdicts and reports use this record to show them again as the file did.
 */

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

/** Properties of a file that affect how it is judged. The reader's notes describe them to the user. */
export type FileTraits = {
  /** The file has no times, so positions of events stand for them. */
  readonly timeless?: boolean;
  /** The file begins in the middle of a run, so what the store held at its start is unknown. */
  readonly excerpt?: boolean;
  /** An operation that empties a queue (Jepsen's `:drain`) succeeded, and was expanded into dequeues. */
  readonly drained?: boolean;
  /** Set if some ok operations have no recorded result: the note that says so. */
  readonly untold?: string;
  /** Set if some operations have no client: a sentence that says so, and how to name the clients. */
  readonly unnamed?: string;
  /** The ignored fields that seem to hold arguments or answers, separated by commas. */
  readonly unjudgedFields?: string;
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
export function formatFileTime(time: number, { style, zero, unitNs, zoneMinutes, showsZone }: FileClock): string {
  const ns = BigInt(zero) + BigInt(Math.round(time));
  const unit = BigInt(style === 'time' ? 1e9 : (unitNs ?? 1));
  const magnitude = ns < 0n ? -ns : ns;
  // Adding `unit` and dropping its leading 1 pads the remainder with zeros.
  const fraction = `.${String(unit + (magnitude % unit)).slice(1)}`.replace(/\.?0*$/, '');
  if (style === 'number') return `${ns < 0n ? '-' : ''}${magnitude / unit}${fraction}`;
  const secondOfDay = (Number(ns / unit) + 60 * zoneMinutes) % 86_400;
  const timeOfDay = new Date(secondOfDay * 1000).toISOString().slice(11, 19);
  return `${timeOfDay}${fraction}${showsZone ? formatZone(zoneMinutes) : ''}`;
}

function formatZone(minutes: number): string {
  if (minutes === 0) return 'Z';
  return `${minutes < 0 ? '-' : '+'}${new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16)}`;
}

/**
 * Formats a reference to a client in a verdict's text, which a page later replaces by the client's name. The wording is
 * stored, and user-defined judges write it too: never change it.
 */
export const mentionProcess = (process: number | undefined, isFirstWord = false): string =>
  `${isFirstWord ? 'P' : 'p'}rocess ${process}`;

export function replaceProcessMentions(text: string, name: (process: number, isFirstWord: boolean) => string): string {
  return text.replace(/\b([Pp])rocess (\d+)\b/g, (_, first, process) => name(Number(process), first === 'P'));
}
