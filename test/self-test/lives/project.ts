/** A user's folder, with the store's source, its built file and ordeal.yaml, in which the real command runs. */

import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleFile } from '../project.ts';
import { type Ended, execute } from '../run-case.ts';
import { entriesIn } from '../store/journal.ts';
import { JOURNAL_FILE, type JournalEntry, type StoreSettings } from './code.ts';
import { hasServer, type Life } from './life.ts';

const SERVER_SOURCE = fileURLToPath(new URL('server/server.c', import.meta.url));
/** Each of a server's dozens of reruns takes seconds. */
const SERVER_HANG_MS = 1_200_000;
const SOURCE_FILE = 'source.mjs';
const BUILT_FILE = 'store.mjs';
export const BUILD_COMMAND = `cp ${SOURCE_FILE} ${BUILT_FILE}`;

export interface CommandRun extends Ended {
  /** What the store did in this command's trials. */
  readonly journal: readonly JournalEntry[];
}

/** A command that a step relies on has failed, so the life cannot go on. */
export class CommandError extends Error {
  readonly run: CommandRun;

  constructor(run: CommandRun) {
    super(`"${run.words[0]}" gave no usable result`);
    this.run = run;
  }
}

export function parseOutput<T>(run: CommandRun): T {
  const [output] = entriesIn<T>(run.out);
  if (output === undefined) throw new CommandError(run);
  return output;
}

export class Project {
  readonly #ordeal: string;
  readonly #folder: string;
  readonly #config: object;
  readonly #hasServer: boolean;
  readonly #hasGit: boolean;

  /** `ordeal` is the path of the command. */
  constructor(
    ordeal: string,
    folder: string,
    { workload, flaw, build, isStripped, isRare = false }: Omit<Life, 'steps'>,
  ) {
    this.#ordeal = ordeal;
    this.#folder = folder;
    this.#config = { system: `./${BUILT_FILE}`, workload, ...(build === 'key' && { build: BUILD_COMMAND }) };
    mkdirSync(folder, { recursive: true });
    this.writeJson('package.json', {});
    this.configure({});
    this.#hasGit = isRare;
    if (isRare) {
      this.#git('init');
      writeFileSync(join(folder, '.gitignore'), BUILT_FILE);
    }
    this.#hasServer = hasServer({ flaw });
    if (this.#hasServer)
      execFileSync('cc', [SERVER_SOURCE, ...(isStripped ? ['-s'] : []), '-o', join(folder, 'server')]);
  }

  #git(...args: readonly string[]): string {
    const settings = ['user.name=test', 'user.email=test@example.invalid', 'commit.gpgSign=false'];
    const words = [...settings.flatMap((setting) => ['-c', setting]), ...args];
    return execFileSync('git', words, { cwd: this.#folder, encoding: 'utf8', stdio: 'pipe' });
  }

  has(name: string): boolean {
    return existsSync(join(this.#folder, name));
  }

  readJson<T>(name: string): T {
    return JSON.parse(readFileSync(join(this.#folder, name), 'utf8'));
  }

  writeJson(name: string, value: object): void {
    writeFileSync(join(this.#folder, name), JSON.stringify(value));
  }

  configure(nightlyKeys: object): void {
    this.writeJson('ordeal.yaml', { ...this.#config, ...nightlyKeys });
  }

  /** Leaves the built file as it is, like `git checkout`. */
  checkOut(settings: StoreSettings): void {
    const path = join(this.#folder, SOURCE_FILE);
    // A refactoring also moves every line.
    const padding = settings.latencyNs > 0 ? '\n' : '';
    const code = bundleFile(hasServer(settings) ? 'lives/server/system.ts' : 'lives/store.ts');
    if (settings.obstacle === 'broken-build') rmSync(path, { force: true });
    else writeFileSync(path, `${padding}const SETTINGS = ${JSON.stringify(settings)};\n${code}`);
    if (!this.#hasGit || this.#git('status', '--porcelain', SOURCE_FILE) === '') return;
    this.#git('add', SOURCE_FILE);
    this.#git('commit', '-m', 'Change the store');
  }

  /** Does nothing if ordeal.yaml has the build command, so that Ordeal finds the built file of an earlier version. */
  build(): void {
    if (!('build' in this.#config)) copyFileSync(join(this.#folder, SOURCE_FILE), join(this.#folder, BUILT_FILE));
  }

  async run(...args: readonly string[]): Promise<CommandRun> {
    const journalPath = join(this.#folder, JOURNAL_FILE);
    writeFileSync(journalPath, '');
    // A simulated node does not feel the machine's load. CI's variables would give all versions the same commit.
    const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('GITHUB_'));
    const env = { ...Object.fromEntries(inherited), ORDEAL_IGNORE_OVERLOAD: '1' };
    const ended = await execute(this.#ordeal, this.#folder, args, {
      env,
      ...(this.#hasServer && { timeout: SERVER_HANG_MS }),
    });
    // The node first starts for the preflight, which has a seed of its own and is not a trial.
    const [preflight, ...entries] = entriesIn<JournalEntry>(readFileSync(journalPath, 'utf8'));
    // On processes, the preflight is part of the trial.
    if (this.#hasGit && preflight) return { ...ended, journal: [preflight, ...entries] };
    return { ...ended, journal: entries.filter(({ seedTag }) => seedTag !== preflight?.seedTag) };
  }

  async runOrThrow(...args: readonly string[]): Promise<CommandRun> {
    const run = await this.run(...args);
    if (run.exitCode !== 0) throw new CommandError(run);
    return run;
  }
}
