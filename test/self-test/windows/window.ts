/**
 * A window is a pair of calls in a server's checkpoint between which a crash loses data. A hunt must find it through a
 * branch of an aged store, and the same hunt must pass the server's mended twin.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { draws, pick } from '../../../runtime/draw.ts';
import { quoteForPosixShell } from '../../../runtime/shell-quoting.ts';
import { type Ended, EXIT, execute } from '../run-case.ts';
import { quoteOutput } from '../search.ts';
import { entriesIn } from '../store/journal.ts';
import { writeServerProject } from './project.ts';

/** The flaws of lives/server/server.c, each with the faults that can show it. */
const FAULTS_OF = {
  'checkpoint-loses': ['kill', 'power', 'kill,power'],
  'checkpoint-rewrites': ['kill', 'kill,power'],
  'checkpoint-removes': ['kill', 'kill,power'],
  'checkpoint-syncs-file-late': ['power', 'kill,power'],
} as const;
const FLAWS = Object.keys(FAULTS_OF) as (keyof typeof FAULTS_OF)[];
/** The seed's own trial writes too little for any of them, and crashes no node that is starting. */
const LOG_BYTES = [null, 600, 5000];
const HANG_MS = 1_200_000;

export const windowSchema = z.strictObject({
  flaw: z.enum(FLAWS),
  faults: z.string(),
  /** The server takes a checkpoint after this much log, or with null at each start. */
  logBytes: z.number().int().min(1).nullable(),
  seed: z.number().int().min(0),
  shrinks: z.boolean(),
  /** The hunt of the twin goes through all ages, which takes minutes. */
  huntsTwin: z.boolean(),
});

export type CrashWindowCase = Readonly<z.output<typeof windowSchema>>;

export function windowOfSeed(seed: number): CrashWindowCase {
  const draw = draws(seed, 'self-test.window');
  const flaw = pick(draw(0), FLAWS);
  const faults = pick<string>(draw(1), FAULTS_OF[flaw]);
  // A start has truncated the log once before its checkpoint, so no distinct change lies in the window of a late sync.
  const logBytes = pick(draw(2), flaw === 'checkpoint-syncs-file-late' ? LOG_BYTES.filter(Boolean) : LOG_BYTES);
  // A script that fills a log is long, and might not be reached within the time for shrinking.
  const shrinks = logBytes === null;
  return { flaw, faults, logBytes, seed, shrinks, huntsTwin: true };
}

interface HuntJson {
  readonly ageing?: { readonly outcomes: { readonly violation: number } };
  readonly finds: readonly {
    readonly trial: string;
    readonly traceHash: string;
    readonly shrunk: { readonly trial: string; readonly steps: readonly string[] | null } | null;
  }[];
}

/** `ordeal` is the path of the command. Resolves to null if all holds. Otherwise the project's folder is kept. */
export async function findWindowFailure(
  ordeal: string,
  window: CrashWindowCase,
  runCommand = execute,
): Promise<string | null> {
  const { flaw, faults, logBytes, seed, shrinks, huntsTwin } = window;
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-self-test-'));
  writeServerProject(folder, logBytes, flaw);
  const run = (line: string) => runCommand(ordeal, folder, line.split(' '), { timeout: HANG_MS });
  const hunt = `hunt --scenario aged --seed ${seed} --seeds 1 --faults ${faults} --threads 1`;
  const fail = (property: string, ended: Ended): string =>
    [
      `NOT TRUE: ${property}`,
      `  exit code ${ended.exitCode} from:`,
      `    (cd ${quoteForPosixShell(folder)} && node ${[ordeal, ...ended.words].map(quoteForPosixShell).join(' ')})`,
      ...quoteOutput(ended),
      '  to repeat the case, on any machine:',
      `    node bench/self-test.ts --window ${quoteForPosixShell(JSON.stringify(window))}`,
    ].join('\n');

  const flawed = await run(`${hunt} --set flaw=${flaw} --json${shrinks ? '' : ' --no-shrink'}`);
  const [
    {
      ageing,
      finds: [find],
    } = { finds: [] },
  ] = entriesIn<HuntJson>(flawed.out);
  if (flawed.exitCode !== EXIT.violation || find === undefined) return fail('a hunt finds the flaw', flawed);
  if (!ageing?.outcomes.violation) return fail('a branch finds the flaw', flawed);
  const repeated = await run(`repro ${find.trial}`);
  if (repeated.exitCode !== EXIT.violation || !repeated.out.includes(`${find.traceHash}: the same trial`))
    return fail('the find repeats exactly', repeated);
  if (shrinks && !find.shrunk?.steps?.length) return fail('the find shrinks to a script', flawed);

  const mended = huntsTwin ? await run(hunt) : undefined;
  if (mended && mended.exitCode !== EXIT.pass) return fail('a hunt passes the mended twin', mended);
  if (mended && !/crashed at [1-9]\d* of the \d+ distinct changes/.test(mended.out))
    return fail('a pass says at how many changes it crashed the store', mended);
  rmSync(folder, { recursive: true, force: true });
  return null;
}
