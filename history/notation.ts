/**
 * How an imported history file names its clients and writes its times. The reader converts both to numbers, and
 * verdicts and reports use this record to show them again as the file did.
 */

import type { z } from 'zod';
import type { fileClockSchema, fileTraitsSchema, notationSchema } from './schemas/notation.ts';

export type FileClock = Readonly<z.output<typeof fileClockSchema>>;

/** Properties of a file that affect how it is judged. The reader's notes describe them to the user. */
export type FileTraits = Readonly<z.output<typeof fileTraitsSchema>>;

export type Notation = Readonly<z.output<typeof notationSchema>>;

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
