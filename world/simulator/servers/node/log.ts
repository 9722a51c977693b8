/**
 * Passes a simulated server's output, across its restarts, to the trial's rate-limited log. A recorded trial also gets
 * one file for each of the node's programs, which `position` numbers.
 */

import fs from 'node:fs';
import path from 'node:path';
import { SECOND } from '../../../../history/time-units.ts';
import type { ProgramOutput } from '../../../lifecycle/program-output.ts';
import { SanitizerReader } from '../../../lifecycle/sanitizers/reader.ts';
import { LogLimit } from '../../../log-limit.ts';
import { OutputFile, outputFileOf } from '../../../processes/supervisor/output-file.ts';
import type { NodeId } from '../../../world.ts';
import type { ServerSite } from '../site.ts';

export class NodeLog {
  readonly #node: NodeId;
  readonly #site: ServerSite;
  readonly #limit = new LogLimit();
  readonly #files = new Map<number, OutputFile>();

  constructor(node: NodeId, site: ServerSite) {
    this.#node = node;
    this.#site = site;
  }

  /** Null unless the trial is recorded. */
  pathOf(position: number): string | null {
    const { directory } = this.#site;
    return directory === '' ? null : outputFileOf(path.resolve(directory, 'nodes', this.#node), position);
  }

  /** Returns the function that logs the lines of one run of a program. */
  open(position: number, output: ProgramOutput): (lines: readonly string[]) => void {
    const node = this.#node;
    const { clock, observer, system } = this.#site;
    const file = this.#fileOf(position);
    const sanitizers = new SanitizerReader(node, clock, observer);
    return (lines) => {
      const at = clock.now();
      file?.write(lines.map((line) => `${line}\n`).join(''));
      const texts = lines.map((line) => output.add(line).text);
      for (const line of texts)
        this.#limit.pass(Math.floor(at / SECOND), 'info', line, (level, text) =>
          observer.logLine({ at, node, level, text }),
        );
      for (const line of texts) sanitizers.read(line);
      system.wrote?.(node, texts);
    };
  }

  close(): Promise<unknown> {
    return Promise.all([...this.#files.values()].map((file) => file.close()));
  }

  #fileOf(position: number): OutputFile | undefined {
    const file = this.pathOf(position);
    if (file !== null && !this.#files.has(position)) {
      fs.mkdirSync(path.dirname(file), { recursive: true });
      this.#files.set(position, new OutputFile(file));
    }
    return this.#files.get(position);
  }
}
