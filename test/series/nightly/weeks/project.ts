/** A project in git, whose files follow from a few settings. */

import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Bug, formatSystemFile, type PresentBugs } from './store.ts';

export interface Settings {
  readonly name: string;
  readonly file: string;
  readonly bugs: PresentBugs;
  /** The text of a file that has nothing to do with the store. */
  readonly notes: string;
  readonly budgetS: number;
  readonly cache: boolean;
  readonly workloads: readonly string[];
  readonly faults: readonly (readonly string[])[];
  readonly hunts: boolean;
  readonly hasCanary: boolean;
  readonly expected: readonly { readonly bug: Bug; readonly failure: string; readonly until: string }[];
}

const TRIAL = { world: 'simulator', time: '1s' };

const buildConfig = ({ file, budgetS, cache, workloads, faults, hunts, hasCanary, expected }: Settings) => ({
  system: `./${file}`,
  set: cache ? { cache } : {},
  budget: `${budgetS}s`,
  corpus: null,
  matrices: [{ ...TRIAL, workloads, faults, clients: 8, rate: 120, seeds: 1 }],
  hunt: { ...TRIAL, share: hunts ? 0.25 : 0, faults: faults.flat(), finds: 50, largeValues: false },
  canaries: hasCanary ? [{ ...TRIAL, set: { unsafe: true }, workload: 'register', faults: [] }] : [],
  expectedFailures: expected.map(({ failure, until }) => ({ failure, until, reason: 'not fixed yet' })),
});

export class Project {
  readonly folder: string;
  /** Oldest first. */
  readonly commits: Settings[] = [];

  constructor(folder: string, settings: Settings) {
    this.folder = folder;
    this.#git('init');
    this.commit(settings);
  }

  get settings(): Settings {
    return this.commits.at(-1) as Settings;
  }

  get version(): string {
    return JSON.stringify(formatFiles(this.settings));
  }

  /** Makes no empty commit, because that would declare a fix. */
  commit(change: Partial<Settings>): void {
    const before = this.commits.at(-1);
    const settings = { ...this.settings, ...change };
    const files = formatFiles(settings);
    if (before !== undefined && JSON.stringify(files) === this.version) return;
    this.commits.push(settings);
    if (before !== undefined) rmSync(join(this.folder, before.file));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(this.folder, name), text);
    this.#git('add', '--all');
    this.#git('commit', '--no-verify', '--no-gpg-sign', '--message', 'Change');
  }

  #git(...args: string[]): void {
    const author = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'maintenance.auto=false'];
    execFileSync('git', [...author, ...args], { cwd: this.folder, stdio: 'pipe' });
  }
}

const formatFiles = (settings: Settings) => ({
  [settings.file]: formatSystemFile(settings.name),
  'bugs.txt': JSON.stringify(Object.entries(settings.bugs).map(([name, { isRare }]) => [name, isRare])),
  'notes.txt': settings.notes,
  'ordeal.yaml': JSON.stringify(buildConfig(settings)),
  '.gitignore': 'results*\nout*\n',
});
