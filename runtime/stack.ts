/** Reads stack traces, and tells Ordeal's frames from the user's. */

import path from 'node:path';
import { unescape as percentDecoded } from 'node:querystring';
import { compiled, ordealDirectory } from './compiled.ts';
import { IS_AGENT } from './is-agent.ts';
import { IS_WINDOWS } from './platform.ts';
import { relativePath } from './slashes.ts';

export interface Frame {
  /** An absolute path, or the name of a part of Node. */
  readonly file: string;
  /** "12:7" */
  readonly position: string;
}

const FRAMES_MAX = 100;

export function framesOf(stack: string): Frame[] {
  const found = stack.matchAll(/((?:file:\/\/\/|\/|\b[A-Za-z]:\\|node:)[^()\n]*?):(\d+:\d+)\)?$/gm);
  return Array.from(found, ([, file = '', position = '']) => ({ file: pathOf(file), position }));
}

/** The frames of an ES module have its URL, in which a space is "%20". */
function pathOf(name: string): string {
  if (!name.startsWith('file://')) return name;
  const file = percentDecoded(name.slice('file://'.length));
  // A slash stands before the drive.
  return IS_WINDOWS ? path.normalize(file.slice(1)) : file;
}

/** The frames of the caller, innermost first. */
export function stackFrames(): Frame[] {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = FRAMES_MAX;
  const trace: { stack?: string } = {};
  Error.captureStackTrace(trace, stackFrames);
  Error.stackTraceLimit = limit;
  return framesOf(String(trace.stack));
}

/** How messages name a file. The agent does not know the user's folder, so its names are shortened outside. */
export const nameOfFile = (file: string): string => (IS_AGENT ? file : relativePath(process.cwd(), file));

/** "my-store.js:12:7" */
export const placeOfFrame = ({ file, position }: Frame): string => `${nameOfFile(file)}:${position}`;

export function isOrdeals(file: string): boolean {
  return [compiled(path.sep), path.join(ordealDirectory(), 'bin', path.sep)].some((own) => file.startsWith(own));
}

/** The innermost frame in the user's own files, or else in a library. Null if there are only Ordeal's and Node's. */
export function foreignPlace(frames: readonly Frame[]): string | null {
  const foreign = frames.filter(({ file }) => path.isAbsolute(file) && !isOrdeals(file));
  const frame = foreign.find(({ file }) => !file.includes('node_modules')) ?? foreign[0];
  return frame === undefined ? null : placeOfFrame(frame);
}
