/**
 * Measures `ordeal logs` and the report of a failure with very many log lines. The command gets a heap that is smaller
 * than the log, so it ends only if it streams.
 *
 *   node bench/reports/node-logs.ts [lines] [report.html]
 */

import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { writeBundle } from '../../history/bundle/bundle.ts';
import { emptyBatch } from '../../history/store/batch.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { runTrial } from '../../trial/run.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { writeReport } from '../../trial/trial-report.ts';

const HEAP_MB = 48;
const COMMAND = fileURLToPath(new URL('../../bin/ordeal.mjs', import.meta.url));

const lines = Number(process.argv[2] ?? 1e6);
const reportCopyPath = process.argv[3];
const database = openResultsDatabase(mkdtempSync(join(tmpdir(), 'ordeal-bench-')), 'write');
const formatElapsed = (began: number): string => `${((performance.now() - began) / 1000).toFixed(1)} s`;
try {
  const id = await recordFailureWithLogs();
  const began = performance.now();
  const { reportPath, reportError } = writeReport(database, id);
  if (reportPath === null) throw new Error(`no report: ${reportError}`);
  console.log(
    `report of ${lines} lines: ${(statSync(reportPath).size / 1e6).toFixed(2)} MB, in ${formatElapsed(began)}`,
  );
  if (reportCopyPath !== undefined) copyFileSync(reportPath, reportCopyPath);
  await measureLogsCommand('the store', id);
  const bundle = join(database.directory, 'failure.ordeal');
  writeBundle(database, id, bundle);
  await measureLogsCommand('a bundle', bundle);
} finally {
  database.close();
  rmSync(database.directory, { recursive: true, force: true });
}

async function recordFailureWithLogs(): Promise<string> {
  const spec = parseSpec({ seed: 1, world: 'simulator', bugs: ['follower-read'], faults: ['partition'], timeMs: 2000 });
  const { id } = await runTrial(spec, { store: database });
  const { nodes, durationNs } = database.getTrial(id);
  const batch = emptyBatch();
  for (let n = 0; n < lines; n++) {
    const digest = createHash('sha1').update(`${n}`).digest('hex');
    const text = `\u001b[32mstored\u001b[0m k${n % 200} = <b>${n}</b> ${digest}`;
    const at = Math.round((n / lines) * (durationNs ?? 0));
    batch.logLines.push({ at, node: nodes[n % nodes.length] as string, level: 'info', text });
  }
  database.writeBatch(id, batch);
  return id;
}

async function measureLogsCommand(name: string, trial: string): Promise<void> {
  const began = performance.now();
  const args = [`--max-old-space-size=${HEAP_MB}`, COMMAND, 'logs', trial, '--store', database.directory];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let bytes = 0;
  let timeToFirstLine = '';
  child.stdout.on('data', (chunk: Buffer) => {
    timeToFirstLine ||= formatElapsed(began);
    bytes += chunk.length;
  });
  const [code] = await once(child, 'close');
  if (code !== 0) throw new Error(`ordeal logs failed on ${name}`);
  const size = `${(bytes / 1e6).toFixed(0)} MB with a heap of ${HEAP_MB} MB`;
  console.log(`logs of ${name}: ${size}, first line after ${timeToFirstLine}, last after ${formatElapsed(began)}`);
}
