/** The files of a replica that is a program. They are synced only in cases with power cuts. */

import fs from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cutsPower } from '../case.ts';
import { entriesIn } from './journal.ts';
import type { Log, LogEntry } from './machine.ts';
import { thisCase } from './this-case.ts';

export const isSimulatedServer = process.env.HOME === '/ordeal/home';

const DIAGNOSTICS_EVERY_MS = 50;

const entriesOf = (file: string) => entriesIn<LogEntry>(fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '');

export function openLog(): Log {
  const isElsewhere = thisCase.mistake === 'data-elsewhere';
  const folder = isElsewhere ? folderElsewhere() : '.';
  const log = join(folder, 'log');
  // What a simulated server writes to its directory is part of the trace, so the trial's number goes to its private
  // /tmp.
  const trialLog = join(isSimulatedServer ? '/tmp' : folder, 'trial');
  const recovered = fs.existsSync(log) ? [trialLog, log].flatMap(entriesOf) : [];
  const flag = cutsPower(thisCase) && !isElsewhere ? 'as' : 'a';
  // On processes, Ordeal names a spared file only if it is open at the cut: see docs/internals/simulator.md.
  if (thisCase.diagnostics === 'synced') fs.openSync(log, 'a');
  return {
    recovered,
    append: (entry) => fs.appendFileSync('trial' in entry ? trialLog : log, `\n${JSON.stringify(entry)}`, { flag }),
    sync: (done) => done(),
  };
}

/** A folder outside the node's directory, reached through a link or by its own path. */
function folderElsewhere(): string {
  const prefix = isSimulatedServer ? '/tmp/data-' : fileURLToPath(new URL('data-', import.meta.url));
  if (!fs.existsSync('data')) fs.symlinkSync(fs.mkdtempSync(prefix), 'data');
  return thisCase.seed % 2 === 0 ? 'data' : fs.readlinkSync('data');
}

/** Gives a power cut something to hit that is not the store's data. */
export function writeDiagnostics(): void {
  const { diagnostics } = thisCase;
  if (diagnostics === null) return;
  const file = fs.openSync('diagnostics', diagnostics === 'synced' ? 'as' : 'a');
  fs.writeSync(file, 'started\n');
  if (diagnostics === 'synced-at-start') fs.fsyncSync(file);
  setInterval(() => fs.writeSync(file, 'alive\n'), DIAGNOSTICS_EVERY_MS);
}
