/** A folder in which tests execute short nightly runs. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NightlyRun } from '../../../history/store/nightly-run.ts';
import type { CommandResult } from '../../cli/command.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { scratchDirectory } from '../../history/scratch.ts';

/** A night that takes seconds: small trials in the simulator, no hunt. */
export const TINY_CONFIG = `budget: 10m
corpus: null
canaries: [{ bug: ack-at-append, time: 300ms }]
matrices: [{ world: simulator, workloads: [register], faults: [[], [kill]], nodes: [3], time: 1s, seeds: 2 }]
hunt: { share: 0 }
`;
export const WITHOUT_CANARY = TINY_CONFIG.replace(/canaries: .*/, 'canaries: []');

interface Result {
  readonly outcome: string;
  readonly exitCode: number;
  readonly failures: readonly { readonly title: string; readonly new: boolean }[];
  readonly night: NightlyRun;
}

export class NightlyWorkspace {
  readonly directory = scratchDirectory();
  readonly config = join(this.directory, 'ordeal.yaml');
  readonly store = join(this.directory, 'store');

  constructor(config: string) {
    writeFileSync(this.config, config);
  }

  arguments(out: string, ...more: readonly string[]): string[] {
    const fixed = ['--config', this.config, '--out', join(this.directory, out), '--store', this.store];
    return ['nightly', ...fixed, '--seed-of', '2026-11-20', ...more];
  }

  nightly(out: string, ...more: readonly string[]): Promise<CommandResult> {
    return ordealInProcess(this.directory, ...this.arguments(out, '--quiet', ...more));
  }

  result(out: string): Result {
    return JSON.parse(readFileSync(join(this.directory, out, 'result.json'), 'utf8')) as Result;
  }

  written(out: string): boolean {
    return existsSync(join(this.directory, out, 'result.json'));
  }

  ids(out: string): string[] {
    return this.result(out).night.items.map(({ id }) => id);
  }
}

export const OUTPUT_FILES = ['index.html', 'junit.xml', 'result.json', 'summary.md'];
