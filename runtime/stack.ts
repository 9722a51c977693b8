/** Reads stack traces, and tells Ordeal's frames from the user's. */

import path from 'node:path';
import { unescape as percentDecoded } from 'node:querystring';
import { compiledPath, ordealDirectory } from './compiled.ts';
import { IS_AGENT } from './is-agent.ts';
import { IS_WINDOWS } from './platform.ts';
import { relativePath } from './slashes.ts';

export interface StackFrame {
  /** An absolute path, or the name of a part of Node. */
  readonly file: string;
  /** Line and column, such as "12:7". */
  readonly position: string;
}

const FRAMES_MAX = 100;

export function parseFrames(stack: string): StackFrame[] {
  // Matches "FILE:12:7" at the end of a line. FILE starts with "file:///", "/", a drive letter or "node:".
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
export function captureFrames(): StackFrame[] {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = FRAMES_MAX;
  const trace: { stack?: string } = {};
  Error.captureStackTrace(trace, captureFrames);
  Error.stackTraceLimit = limit;
  return parseFrames(String(trace.stack));
}

/**
 * How messages name a file. The agent, which runs inside the simulator, does not know the user's folder, so its paths
 * are shortened later.
 */
export const formatFileName = (file: string): string => (IS_AGENT ? file : relativePath(process.cwd(), file));

/** "my-store.js:12:7" */
export const formatFrameLocation = ({ file, position }: StackFrame): string => `${formatFileName(file)}:${position}`;

export function isOrdealFile(file: string): boolean {
  return [compiledPath(path.sep), path.join(ordealDirectory(), 'bin', path.sep)].some((folder) =>
    file.startsWith(folder),
  );
}

/** The innermost frame in the user's own files, or else in a library. Null if there are only Ordeal's and Node's. */
export function findUserLocation(frames: readonly StackFrame[]): string | null {
  const external = frames.filter(({ file }) => path.isAbsolute(file) && !isOrdealFile(file));
  const frame = external.find(({ file }) => !file.includes('node_modules')) ?? external[0];
  return frame === undefined ? null : formatFrameLocation(frame);
}
