/**
 * Corrects lines that gdb places in a header. For `write(fd, s.data(), s.size())`, GCC gives one address the lines of
 * the inlined accessors and then that of the call. gdb drops the last, which begins no statement. addr2line keeps it.
 */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { isOwnFunctionInSystemHeader } from '../../diagnosis/io/own-frames.ts';
import { findTextOffset } from './elf-symbols.ts';
import type { GdbFrame } from './gdb.ts';

export interface MappedFrame extends GdbFrame {
  readonly binary: string;
  /** The position of its instruction in the binary's file. */
  readonly offset: number;
  readonly isRuntime: boolean;
}

type Place = Pick<GdbFrame, 'file' | 'line'>;

/** Those of the C++ library may have no extension. */
const HEADER = /\.(?:h|hh|hpp|hxx|inl|ipp|tcc)$|\/\w+$/;

/** Returns only the corrections. Without addr2line, a store's function only loses a system header's line. */
export async function correctHeaderLines(
  stacks: readonly (readonly MappedFrame[])[],
  signal: AbortSignal,
): Promise<Map<MappedFrame, Place>> {
  // Inlined frames share their address, and only the innermost has its line from the line table.
  const suspects = stacks.flatMap((stack) =>
    stack.flatMap((frame, index) =>
      !frame.isRuntime && HEADER.test(frame.file ?? '') && frame.address !== stack[index - 1]?.address
        ? { frame, isInlined: frame.address === stack[index + 1]?.address }
        : [],
    ),
  );
  const corrections = new Map<MappedFrame, Place>();
  for (const [binary, group] of Map.groupBy(suspects, ({ frame }) => frame.binary)) {
    const offsets = group.map(({ frame }) => frame.offset);
    const places = await lookUpLines(binary, offsets, signal).catch(() => []);
    for (const [index, { frame, isInlined }] of group.entries()) {
      const found = places[index];
      const place = found && found.line !== frame.line ? found : frame;
      if (isOwnFunctionInSystemHeader(frame.name, place.file ?? '', isInlined))
        corrections.set(frame, { file: undefined, line: 0 });
      else if (place !== frame) corrections.set(frame, place);
    }
  }
  return corrections;
}

async function lookUpLines(binary: string, offsets: readonly number[], signal: AbortSignal): Promise<(Place | null)[]> {
  const textOffset = findTextOffset(binary);
  if (textOffset === undefined) return [];
  const addresses = offsets.map((offset) => (offset - textOffset).toString(16));
  const args = ['-e', binary, '-j', '.text', '--', ...addresses];
  const { stdout } = await promisify(execFile)('addr2line', args, { signal });
  return stdout.split('\n').map((text) => {
    const [, file, line] = /^(.+):([1-9]\d*)/.exec(text) ?? [];
    return file === undefined ? null : { file, line: Number(line) };
  });
}
