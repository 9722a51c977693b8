/**
 * What the Maelstrom nodes of one simulated trial share: a tracer (the ptrace program that runs them), their
 * environment variables, and a directory for each node. Also checks whether this machine can run the tracer at all.
 */

import fs from 'node:fs';
import path from 'node:path';
import { because, ReasonError } from '../../../history/reasons/reason.ts';
import { copyNodeFiles } from '../../../history/store/node-files.ts';
import { messageOf } from '../../../runtime/user-code/user-results.ts';
import { type EnvVariables, FIXED_VARIABLES, inheritedVariables, type NodeEnvironment } from '../../environment.ts';
import { LogLimit } from '../../log-limit.ts';
import { removeLoadedFilesLog, startLoadedFilesLog } from './loaded-files.ts';
import { RefusalLog } from './refusals.ts';
import { Tracer } from './tracer.ts';

/** A user's own value wins. */
const DEFAULT_VARIABLES: EnvVariables = {
  // An added print allocates, and would shift Go's garbage collections. With these, a short trial has none, and a long
  // one still has bounded memory.
  GOGC: '1600',
  GOMEMLIMIT: '512MiB',
  // OpenSSL and BoringSSL then leave the processor's random instructions alone.
  OPENSSL_ia32cap: '~0x4000000000000000:~0x40000',
};
/** The JVM names a file in /tmp after its process id, which is the same in trials that run side by side. */
const JAVA_OPTION = '-XX:+PerfDisableSharedMem';

export class ProgramSite {
  readonly tracer: Tracer;
  readonly environment: readonly string[];
  readonly dateMs: number | undefined;
  readonly refusals = new RefusalLog();
  readonly threadedNodes = new Set<string>();
  readonly #directories = new Map<number, string>();
  readonly #logLimits: LogLimit[] = [];

  private constructor(tracer: Tracer, environment: NodeEnvironment, dateMs: number | undefined) {
    this.dateMs = dateMs;
    this.environment = buildProgramEnvironment(environment);
    this.tracer = tracer;
  }

  /** Rejects with the reason why this machine cannot simulate programs. */
  static async open(
    environment: NodeEnvironment = { added: {} },
    listsFiles = false,
    dateMs?: number,
  ): Promise<ProgramSite> {
    const cause = await whyNoSimulator();
    if (cause !== null) throw new ReasonError(because('simulator-unavailable', { cause }));
    const tracer = await Tracer.acquire();
    if (listsFiles) startLoadedFilesLog(tracer.folder);
    return new ProgramSite(tracer, environment, dateMs);
  }

  /** The node's directory, which starts empty and outlasts a kill. `slot` is the node's number in the tracer. */
  directoryOf(slot: number, node: string): string {
    const directory = path.join(this.tracer.folder, node);
    if (!this.#directories.has(slot)) fs.mkdirSync(directory, { recursive: true });
    this.#directories.set(slot, directory);
    return directory;
  }

  logLimitOf(slot: number): LogLimit {
    this.#logLimits[slot] ??= new LogLimit();
    return this.#logLimits[slot];
  }

  /** Kills the programs. The nodes' directories are copied to `nodes/` in `targetFolder`, unless that is "". */
  close(targetFolder = ''): void {
    try {
      for (const [slot, directory] of this.#directories) {
        this.tracer.kill(slot);
        if (targetFolder !== '') copyNodeFiles(directory, path.join(targetFolder, 'nodes', path.basename(directory)));
        fs.rmSync(directory, { recursive: true, force: true });
      }
      removeLoadedFilesLog(this.tracer.folder);
      this.tracer.release();
    } catch {
      // The next trial must not find what this one has left.
      this.tracer.close();
    }
  }
}

/**
 * Returns NAME=value entries, sorted by size. A rerun may replace a variable by padding of the same size, which then
 * takes the same place in memory.
 */
export function buildProgramEnvironment({ added, inherited = inheritedVariables() }: NodeEnvironment): string[] {
  const variables = { ...DEFAULT_VARIABLES, ...inherited, ...added, ...FIXED_VARIABLES };
  const JAVA_TOOL_OPTIONS = `${JAVA_OPTION} ${variables.JAVA_TOOL_OPTIONS ?? ''}`.trim();
  return Object.entries({ ...variables, JAVA_TOOL_OPTIONS })
    .map(([name, value]) => `${name}=${value}`)
    .sort()
    .sort((a, b) => Buffer.byteLength(a) - Buffer.byteLength(b) || a.indexOf('=') - b.indexOf('='));
}

let cachedReason: Promise<string | null> | undefined;

/** Why this machine cannot simulate programs; null if it can. */
export function whyNoSimulator(): Promise<string | null> {
  cachedReason ??= requireWorkingPtrace().then(() => null, messageOf);
  return cachedReason;
}

async function requireWorkingPtrace(): Promise<void> {
  const tracer = await Tracer.acquire();
  try {
    const launch = { command: ['/bin/sh', '-c', 'exit 7'], environment: [], directory: '/', seed: 0, run: 0 };
    const started = tracer.start(0, launch);
    const { outcome, detail, errors } = started.outcome === 'waiting' ? tracer.step(0, 0, 0, '') : started;
    // `detail` is the wait status, which has the exit code in its second byte.
    if (outcome !== 'exited' || detail !== 7 << 8) throw new Error(String(errors).trim() || `a shell ${outcome}`);
    tracer.release();
  } catch (error) {
    tracer.close();
    throw new Error(
      `ptrace does not work here (${messageOf(error)}); it needs Linux 5.6 or newer, and in Docker --cap-add SYS_PTRACE`,
    );
  }
}
