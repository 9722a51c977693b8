/** What the simulated programs of one trial share: a supervisor, an environment, and a directory for each node. */

import fs from 'node:fs';
import path from 'node:path';
import { because, ReasonError } from '../../../history/reasons/reason.ts';
import { copyNodeFiles } from '../../../history/store/node-files.ts';
import { messageOf } from '../../../runtime/user-code/user-results.ts';
import { type EnvVariables, FIXED_VARIABLES, inheritedVariables, type NodeEnvironment } from '../../environment.ts';
import { LogLimit } from '../../log-limit.ts';
import { Supervisor } from './bridge.ts';
import { beginList, endList } from './loaded-files.ts';

/** A user's own value wins. */
const DEFAULTS: EnvVariables = {
  // A print allocates, and would move Go's collections. A short trial then has none, and a long one bounded memory.
  GOGC: '1600',
  GOMEMLIMIT: '512MiB',
  // OpenSSL and BoringSSL then leave the processor's random instructions alone.
  OPENSSL_ia32cap: '~0x4000000000000000:~0x40000',
};
/** The JVM names a file in /tmp after its process id, which is the same in trials that run side by side. */
const JAVA_OPTION = '-XX:+PerfDisableSharedMem';

export class ProgramSite {
  readonly supervisor: Supervisor;
  readonly environment: readonly string[];
  readonly #directories = new Map<number, string>();
  readonly #logLimits: LogLimit[] = [];

  private constructor(supervisor: Supervisor, environment: NodeEnvironment) {
    this.environment = environmentOfPrograms(environment);
    this.supervisor = supervisor;
  }

  /** Rejects with the reason why this machine cannot simulate programs. */
  static async open(environment: NodeEnvironment = { added: {} }, listsFiles = false): Promise<ProgramSite> {
    const refusal = await refusalOfSimulator();
    if (refusal !== null) throw new ReasonError(because('simulator-unavailable', { cause: refusal }));
    const supervisor = await Supervisor.take();
    if (listsFiles) beginList(supervisor.folder);
    return new ProgramSite(supervisor, environment);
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
      endList(this.supervisor.folder);
      this.supervisor.giveBack();
    } catch {
      // The next trial must not find what this one has left.
      this.supervisor.close();
    }
  }
}

/** Sorted by size, so that a blank that stands for a variable takes its place in memory. */
export function environmentOfPrograms({ added, inherited = inheritedVariables() }: NodeEnvironment): string[] {
  const variables = { ...DEFAULTS, ...inherited, ...added, ...FIXED_VARIABLES };
  const JAVA_TOOL_OPTIONS = `${JAVA_OPTION} ${variables.JAVA_TOOL_OPTIONS ?? ''}`.trim();
  return Object.entries({ ...variables, JAVA_TOOL_OPTIONS })
    .map(([name, value]) => `${name}=${value}`)
    .sort()
    .sort((a, b) => Buffer.byteLength(a) - Buffer.byteLength(b) || a.indexOf('=') - b.indexOf('='));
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
