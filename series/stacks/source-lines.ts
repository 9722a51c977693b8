/**
 * Copies a few lines of the project's source into the frames of a stack. This happens only when a trial is recorded. A
 * report reads no source, so it stays true after an edit, and a stranger's bundle cannot make it show a local file.
 */

import fs from 'node:fs';
import path from 'node:path';
import { selectOwnFrames } from '../../diagnosis/io/own-frames.ts';
import type { CallFrame } from '../../history/io-events.ts';
import { maskPrivateKeyBytes } from '../../runtime/secrets/mask.ts';
import { maskSourceLines } from '../../runtime/secrets/source-code.ts';
import { isInside } from '../../runtime/slashes.ts';
import { truncate } from '../../runtime/text.ts';

/** The first frame is often a small wrapper of the system call, and one of its callers decides. */
const FRAMES_MAX = 3;
const CONTEXT_LINES = 2;
/** The name of a secret may stand this far above its value. */
const STATEMENT_LINES = 30;
const LINE_CHARACTERS_MAX = 200;
const FILE_BYTES_MAX = 16 * 2 ** 20;
/** A program's line table may name any file. */
const SOURCE_FILE = /\.(?:[ch](?:c|h|pp|xx|\+\+)?|inc|inl|ipp|tcc|rs|go|zig)$/i;

export function addSourceLines(stack: readonly CallFrame[], projectRoot: string): CallFrame[] {
  const quoted = new Map<CallFrame, CallFrame>();
  for (const frame of selectOwnFrames(stack)) {
    if (quoted.size === FRAMES_MAX) break;
    const lines = readSource(frame.file, projectRoot);
    if (frame.line < 1 || frame.line > lines.length) continue;
    const firstLine = Math.max(1, frame.line - CONTEXT_LINES);
    const above = Math.min(firstLine - 1, STATEMENT_LINES);
    const near = maskSourceLines(lines.slice(firstLine - 1 - above, frame.line + CONTEXT_LINES)).slice(above);
    const source = { firstLine, lines: near.map((line) => truncate(line, LINE_CHARACTERS_MAX)) };
    quoted.set(frame, { ...frame, source });
  }
  return stack.map((frame) => quoted.get(frame) ?? frame);
}

/** Returns no lines unless it is a source file that really lies in the project. */
function readSource(file: string, projectRoot: string): string[] {
  try {
    const real = fs.realpathSync(path.resolve(projectRoot, file));
    if (!SOURCE_FILE.test(real) || !isInside(fs.realpathSync(projectRoot), real)) return [];
    const status = fs.statSync(real);
    return status.isFile() && status.size <= FILE_BYTES_MAX
      ? maskPrivateKeyBytes(fs.readFileSync(real, 'utf8')).trimEnd().split(/\r?\n/)
      : [];
  } catch {
    return [];
  }
}
