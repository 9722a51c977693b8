/**
 * Reads the stacks of stopped processes. gdb needs up to seconds to load a program's symbols, and then milliseconds for
 * a stack. So all processes that have the same code at the same addresses share one gdb. In the simulator, that usually
 * holds for all nodes, with their children and restarts.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { CallFrame } from '../../history/io-events.ts';
import { isInside, relativePath } from '../../runtime/slashes.ts';
import { truncate } from '../../runtime/text.ts';
import type { StopPoint, StoppedProcess } from '../../world/simulator/debug-stops.ts';
import { isRuntimeBinary } from './binaries.ts';
import { Gdb } from './gdb.ts';
import { correctHeaderLines, type MappedFrame } from './header-lines.ts';

/** Each holds the symbols of a whole program in memory. */
const DEBUGGERS_MAX = 3;
const FUNCTION_NAME_MAX = 2000;

export class StackReader {
  readonly #gdbProgram: string;
  readonly #root: string;
  /** By the mappings of their code. The one that was used last comes last. */
  readonly #debuggers = new Map<string, Gdb>();
  readonly #stacks = new Map<StopPoint, readonly MappedFrame[]>();

  constructor(gdbProgram: string, projectRoot: string) {
    this.#gdbProgram = gdbProgram;
    this.#root = fs.realpathSync(projectRoot);
  }

  /** The process then goes on. */
  async read({ point, pid, socket }: StoppedProcess): Promise<void> {
    const executable = fs.readlinkSync(`/proc/${pid}/exe`);
    const mappings = readCodeMappings(pid);
    const gdb = this.#acquireDebugger(JSON.stringify(mappings), executable);
    const stack: MappedFrame[] = [];
    for (const [level, frame] of (await gdb.readStack(socket)).entries()) {
      const mapping = mappings.find(({ start, end }) => start <= frame.address && frame.address < end);
      // Beyond code that was compiled at run time, gdb only guesses. A crash may begin at a wild address, though.
      if (mapping === undefined && stack.length > 0) break;
      if (mapping === undefined) continue;
      // This `main` is the one that Rust's compiler generates.
      if (frame.name === 'main' && /\blang_start|__rust_begin_short_backtrace/.test(stack.at(-1)?.name ?? '')) break;
      // A caller's address lies just after its call.
      const offset = frame.address - mapping.start + mapping.offset - (level > 0 ? 1 : 0);
      stack.push({ ...frame, binary: mapping.file, offset, isRuntime: isRuntimeBinary(mapping.file, executable) });
    }
    this.#stacks.set(point, stack);
  }

  /** Returns all stacks that were read, with their real paths outside the project, and unmasked. */
  async finish(signal: AbortSignal): Promise<Map<StopPoint, CallFrame[]>> {
    const corrections = await correctHeaderLines([...this.#stacks.values()], signal);
    const toCallFrame = (frame: MappedFrame): CallFrame => {
      const { file, line } = corrections.get(frame) ?? frame;
      return {
        function: truncate(frame.name, FUNCTION_NAME_MAX),
        file: file === undefined ? path.basename(frame.binary) : this.#shortenPath(file),
        line,
        ...(frame.isRuntime && { isRuntime: true }),
      };
    };
    return new Map([...this.#stacks].map(([point, stack]) => [point, stack.map(toCallFrame)]));
  }

  close(): void {
    for (const gdb of this.#debuggers.values()) gdb.close();
  }

  #shortenPath(file: string): string {
    return path.isAbsolute(file) && isInside(this.#root, file) ? relativePath(this.#root, file) : file;
  }

  #acquireDebugger(layout: string, executable: string): Gdb {
    const gdb = this.#debuggers.get(layout) ?? new Gdb(this.#gdbProgram, executable);
    this.#debuggers.delete(layout);
    this.#debuggers.set(layout, gdb);
    for (const [oldLayout, old] of [...this.#debuggers].slice(0, -DEBUGGERS_MAX)) {
      old.close();
      this.#debuggers.delete(oldLayout);
    }
    return gdb;
  }
}

function readCodeMappings(pid: number) {
  const lines = fs.readFileSync(`/proc/${pid}/maps`, 'utf8').matchAll(/^(\w+)-(\w+) ..xp (\w+) \S+ \S+ +(\/.*)$/gm);
  return [...lines].map(([, start, end, offset, file = '']) => ({
    start: Number(`0x${start}`),
    end: Number(`0x${end}`),
    offset: Number(`0x${offset}`),
    file,
  }));
}
