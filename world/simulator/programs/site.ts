/** What the simulated programs of one trial share: a supervisor, an environment, and a directory for each node. */

import fs from 'node:fs';
import path from 'node:path';
import { because, ReasonError } from '../../../history/reasons/reason.ts';
import { copyNodeFiles } from '../../../history/store/node-files.ts';
import { messageOf } from '../../../runtime/user-answers.ts';
import { LogLimit } from '../../log-limit.ts';
import { Supervisor } from './bridge.ts';

/** Variables that depend on how Ordeal was started. They would move what a program has in memory, and so could change its course. */
const VOLATILE =
  /^(_|PWD|OLDPWD|SHLVL|INIT_CWD|COLOR|NO_COLOR|NODE|NODE_(OPTIONS|V8_COVERAGE|COMPILE_CACHE|CHANNEL_.*)|npm_.*|ORDEAL_.*)$/;
const FIXED = {
  // The first run would differ from the next, which finds the compiled modules.
  PYTHONDONTWRITEBYTECODE: '1',
};
/** The JVM names a file in /tmp after its process id, which is the same in trials that run side by side. */
const JAVA_OPTION = '-XX:+PerfDisableSharedMem';

export class ProgramSite {
  readonly supervisor: Supervisor;
  readonly environment = environmentOfPrograms();
  readonly #directories = new Map<number, string>();
  readonly #logLimits: LogLimit[] = [];

  private constructor(supervisor: Supervisor) {
    this.supervisor = supervisor;
  }

  /** Rejects with the reason why this machine cannot simulate programs. */
  static async open(): Promise<ProgramSite> {
    const refusal = await refusalOfSimulator();
    if (refusal !== null) throw new ReasonError(because('simulator-unavailable', { cause: refusal }));
    return new ProgramSite(await Supervisor.take());
  }

  /** It is empty when the trial begins, and outlasts a kill. */
  directoryOf(slot: number, node: string): string {
    const directory = path.join(this.supervisor.folder, node);
    if (!this.#directories.has(slot)) fs.mkdirSync(directory, { recursive: true });
    this.#directories.set(slot, directory);
    return directory;
  }

  logLimitOf(slot: number): LogLimit {
    this.#logLimits[slot] ??= new LogLimit();
    return this.#logLimits[slot];
  }

  /** The nodes' directories are copied to `nodes/` in `keepIn`, unless that is "". */
  close(keepIn = ''): void {
    try {
      for (const [slot, directory] of this.#directories) {
        this.supervisor.kill(slot);
        if (keepIn !== '') copyNodeFiles(directory, path.join(keepIn, 'nodes', path.basename(directory)));
        fs.rmSync(directory, { recursive: true, force: true });
      }
      this.supervisor.giveBack();
    } catch {
      // The next trial must not find what this one has left.
      this.supervisor.close();
    }
  }
}

function environmentOfPrograms(): string[] {
  const { PATH = '', JAVA_TOOL_OPTIONS = '' } = process.env;
  const own = {
    // npx puts many folders in front.
    PATH: PATH.split(':')
      .filter((folder) => !/node_modules\/\.bin$|node-gyp-bin$/.test(folder))
      .join(':'),
    JAVA_TOOL_OPTIONS: `${JAVA_OPTION} ${JAVA_TOOL_OPTIONS}`.trim(),
  };
  return Object.entries({ ...process.env, ...FIXED, ...own })
    .filter(([name]) => !VOLATILE.test(name))
    .map(([name, value]) => `${name}=${value}`)
    .sort();
}

let refusal: Promise<string | null> | undefined;

/** Why this machine cannot simulate programs; null if it can. */
export function refusalOfSimulator(): Promise<string | null> {
  refusal ??= tryShell().then(() => null, messageOf);
  return refusal;
}

async function tryShell(): Promise<void> {
  const supervisor = await Supervisor.take();
  try {
    const launch = { command: ['/bin/sh', '-c', 'exit 7'], environment: [], directory: '/', seed: 0, run: 0 };
    const started = supervisor.start(0, launch);
    const { outcome, detail, errors } = started.outcome === 'waiting' ? supervisor.step(0, 0, 0, '') : started;
    if (outcome !== 'exited' || detail !== 7 << 8) throw new Error(String(errors).trim() || `a shell ${outcome}`);
    supervisor.giveBack();
  } catch (error) {
    supervisor.close();
    throw new Error(
      `ptrace does not work here (${messageOf(error)}); it needs Linux 5.6 or newer, and in Docker --cap-add SYS_PTRACE`,
    );
  }
}
