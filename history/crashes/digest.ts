/**
 * Digests of what identifies a crash. They are computed before secrets are masked, and are numbers, which are never
 * masked. So they do not depend on the variables of a machine.
 */

import { createHash } from 'node:crypto';
import type { CRASH_DIGESTS } from './digest-names.ts';
import { maskValues, normalizeFrame } from './text.ts';

export type CrashDigests = { readonly [name in (typeof CRASH_DIGESTS)[number]]?: number };

/** A frame of the store's own code. */
export interface CrashFrame {
  readonly name: string;
  readonly file?: string;
  /** The text of its line, which tells two failures in one function apart, and stays the same if the line moves. */
  readStatement(): string | undefined;
}

const DIGEST_BYTES = 6;
const NAMED_FRAMES = 3;
const QUOTED_FRAMES = 2;
/** How deep the functions may be nested through which a store ends itself. */
const HELPER_FRAMES_MAX = 6;
const FAILURE_HELPER =
  /abort|assert|fatal|panic|fail(?!over)|throw|raise|exit|unreachable|(?<![a-z])die|^(?:check|must|require|ensure|verify)(?:_?(?:err|error|ok))?$/i;

/** Whether a function's name suggests that the store reports failures of every kind through it. */
export const isFailureHelper = (name: string): boolean => FAILURE_HELPER.test(name);

/** Whether a function's name or an error suggests code that runs only once enough data or time has built up. */
export const namesCheckpoint = (text: string): boolean => /checkpoint|snapshot|compact/i.test(text);

export const computeDigest = (...parts: readonly unknown[]): number =>
  createHash('sha256').update(JSON.stringify(parts)).digest().readUIntBE(0, DIGEST_BYTES);

/** A word with a digit may be a generated name, or a password that differs between machines. */
export const normalizeMessage = (message: string): string =>
  maskValues(maskValues(message).replace(/[\w#+-]+/g, (word) => (word.includes('#') ? '#' : word)));

/** The position of the frame that failed. Those before it, such as `die` or `LogFatal`, serve every failure. */
export const findFailingFrame = (frames: readonly Pick<CrashFrame, 'name'>[]): number =>
  frames
    .slice(0, -1)
    .slice(0, HELPER_FRAMES_MAX)
    .findLastIndex(({ name }) => isFailureHelper(name)) + 1;

/** Programs return all their errors to `main`, and give up there. And Rust names no caller of a function like `die`. */
export function hidesCause(frames: readonly CrashFrame[]): boolean {
  const name = frames[findFailingFrame(frames)]?.name ?? '';
  return name === 'main' || isFailureHelper(name);
}

/** What counts of a stack, whose innermost frame comes first. */
export function listFrameParts(frames: readonly CrashFrame[]): unknown[] {
  const failing = findFailingFrame(frames);
  return frames
    .slice(0, failing + NAMED_FRAMES)
    .map(({ name, file = '', readStatement }, depth) => [
      name,
      normalizeFrame(file),
      depth < failing + QUOTED_FRAMES ? readStatement()?.replace(/\s+/g, '') : null,
    ]);
}
