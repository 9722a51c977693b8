/**
 * Reads the stacks of stopped processes. gdb needs up to seconds to load a program's symbols, and then milliseconds for
 * a stack. So all processes that have the same code at the same addresses share one gdb. In the simulator, that usually
 * holds for all nodes, with their children and restarts.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { CallFrame } from '../../history/io-events.ts';
import { maskSecrets } from '../../runtime/secrets/mask.ts';
import { isInside, relativePath } from '../../runtime/slashes.ts';
import { truncate } from '../../runtime/text.ts';
import type { StoppedProcess } from '../../world/simulator/debug-stops.ts';
import { isRuntimeBinary } from './binaries.ts';
import { Gdb } from './gdb.ts';

/** Each holds the symbols of a whole program in memory. */
const DEBUGGERS_MAX = 3;
const FUNCTION_NAME_MAX = 2000;

export class StackReader {
  readonly #gdbProgram: string;
  readonly #root: string;
  /** By the mappings of their code. The one that was used last comes last. */
  readonly #debuggers = new Map<string, Gdb>();

  constructor(gdbProgram: string, projectRoot: string) {
    this.#gdbProgram = gdbProgram;
    this.#root = fs.realpathSync(projectRoot);
  }

  /** The process then goes on. */
  async read({ pid, socket }: StoppedProcess): Promise<CallFrame[]> {
    const executable = fs.readlinkSync(`/proc/${pid}/exe`);
    const mappings = readCodeMappings(pid);
    const gdb = this.#acquireDebugger(JSON.stringify(mappings), executable);
    const stack: CallFrame[] = [];
    for (const { address, name, file, line } of await gdb.readStack(socket)) {
      const binary = mappings.find(({ start, end }) => start <= address && address < end)?.file;
      // Beyond code that was compiled at run time, gdb only guesses. A crash may begin at a wild address, though.
      if (binary === undefined && stack.length > 0) break;
      if (binary === undefined) continue;
      // This `main` is the one that Rust's compiler generates.
      if (name === 'main' && stack.at(-1)?.function.startsWith('std::rt::lang_start')) break;
      stack.push({
        function: truncate(name, FUNCTION_NAME_MAX),
        file: maskSecrets(file === undefined ? path.basename(binary) : this.#shortenPath(file)),
        line,
        ...(isRuntimeBinary(binary, executable) && { isRuntime: true }),
      });
    }
    return stack;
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
  const lines = fs.readFileSync(`/proc/${pid}/maps`, 'utf8').matchAll(/^(\w+)-(\w+) ..xp \S+ \S+ \S+ +(\/.*)$/gm);
  return [...lines].map(([, start, end, file = '']) => ({
    start: Number(`0x${start}`),
    end: Number(`0x${end}`),
    file,
  }));
}
