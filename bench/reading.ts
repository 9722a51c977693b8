/**
 * Measures the time and memory needed to read and judge a million operations, in our NDJSON and in Jepsen's EDN. Each format runs in its
 * own process, so that memory is measured separately. On a busy machine, trust CPU time over wall time.
 * Usage: `npx tsx bench/reading.ts [operations]`
 */

import { spawnSync } from 'node:child_process';
import { createWriteStream, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { judge } from '../checker/judge.ts';
import { readHistory } from '../history/files/read-history.ts';
import { writeJepsenEdn } from '../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../history/formats/writers/ndjson.ts';
import type { Operation } from '../history/operation.ts';

const [mode = '1000000', path = ''] = process.argv.slice(2);

if (mode === 'read') {
  const measured = async <Result>(work: () => Result | Promise<Result>): Promise<[Result, string]> => {
    const [start, before] = [performance.now(), process.cpuUsage()];
    const result = await work();
    const { user, system } = process.cpuUsage(before);
    return [
      result,
      `${((performance.now() - start) / 1000).toFixed(2)} s (processor ${((user + system) / 1e6).toFixed(2)} s)`,
    ];
  };
  const [{ operations, format }, read] = await measured(() => readHistory(path));
  const [{ outcome }, judged] = await measured(() => judge(operations));
  const rssMb = process.resourceUsage().maxRSS / 1024;
  console.log(
    `${format.padEnd(10)} ${operations.length} operations, ${(statSync(path).size / 1e6).toFixed(0)} MB: ` +
      `read in ${read}, ${outcome} after ${judged}, ${rssMb.toFixed(0)} MB in all`,
  );
} else {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  try {
    const operations = history(Number(mode));
    const files = { ndjson: writeNdjson(operations), edn: writeJepsenEdn(operations) };
    for (const [name, text] of Object.entries(files)) {
      const file = join(directory, `history.${name}`);
      await pipeline(text, createWriteStream(file));
      const run = [...process.execArgv, fileURLToPath(import.meta.url), 'read', file];
      spawnSync(process.execPath, run, { stdio: 'inherit' });
    }
  } finally {
    rmSync(directory, { recursive: true });
  }
}

function history(count: number): Operation[] {
  const operations: Operation[] = [];
  for (let index = 0; index < count; index++) {
    const read = index % 2 === 0;
    operations.push({
      index,
      process: index % 30,
      f: read ? 'read' : 'write',
      key: `k${Math.floor(index / 1000)}`,
      value: read ? null : index,
      outcome: 'ok',
      result: read && index % 1000 > 0 ? index - 1 : null,
      error: null,
      invokedAt: index * 1_000_003,
      completedAt: index * 1_000_003 + 20_000_019,
      node: `n${(index % 5) + 1}`,
    });
  }
  return operations;
}
