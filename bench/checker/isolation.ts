/**
 * Measures the time and memory needed to judge list-append transactions, with and without reading the file. Each part
 * runs in its own process. CPU time is also reported, because other load on the machine does not affect it.
 *
 *   node bench/checker/isolation.ts [transactions] [clients]
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { checkFiles } from '../../checker/files/check-files.ts';
import { runLoad } from '../../checker/isolation/bench/list-append-load.ts';
import { checkIsolation, HistoryBuilder } from '../../checker/isolation/src/index.ts';
import { buildCheckedFileJson } from '../../cli/check/json.ts';
import { writeListAppend } from './history-files.ts';

// The script runs itself with "judge" or "check" as its first argument. A user passes a number of transactions there.
const [part = '1000000', ...rest] = process.argv.slice(2);

if (part === 'judge') measureCheckOnly(Number(rest[0]), Number(rest[1]));
else if (part === 'check') await measureFromFile(rest[0] ?? '');
else {
  const transactions = Number(part);
  const clients = Number(rest[0] ?? 20);
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const runPart = (...args: readonly (string | number)[]) =>
    spawnSync(process.execPath, [...process.execArgv, fileURLToPath(import.meta.url), ...args.map(String)], {
      stdio: 'inherit',
    });
  try {
    runPart('judge', transactions, clients);
    const file = join(directory, 'history.edn');
    writeListAppend(file, transactions, clients);
    runPart('check', file);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

function measureCheckOnly(transactions: number, clients: number): void {
  const builder = new HistoryBuilder('list-append');
  const openTransactions = new Map<number, number>();
  let elements = 0;
  runLoad(
    { transactions, clients },
    {
      invoke: (client) => openTransactions.set(client, builder.invoke(client)),
      complete(client, steps) {
        builder.complete(openTransactions.get(client) ?? 0, 'ok');
        for (const { isRead, key, element, list, length } of steps ?? []) {
          if (!isRead) {
            builder.write(key, element);
            continue;
          }
          builder.readList(key, list, length);
          elements += length;
        }
      },
    },
  );
  const history = builder.finish();
  const readStopwatch = startStopwatch();
  const { strongest } = checkIsolation(history);
  const { seconds, text } = readStopwatch();
  const rate = Math.round(transactions / seconds);
  console.log(
    `judged ${transactions} transactions of ${clients} clients, ${elements} elements read: ${text}, ${rate} a second of processor time, ${strongest}`,
  );
}

async function measureFromFile(file: string): Promise<void> {
  const readStopwatch = startStopwatch();
  for await (const checked of checkFiles([file], { onlyVerdict: true })) {
    const { outcome, strongest } = buildCheckedFileJson(checked) as {
      readonly outcome: string;
      readonly strongest: string;
    };
    console.log(`from the file to the verdict: ${readStopwatch().text}, ${outcome}, ${strongest}`);
  }
}

function startStopwatch(): () => { readonly seconds: number; readonly text: string } {
  const started = performance.now();
  const before = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(before);
    const seconds = (user + system) / 1e6;
    const wall = (performance.now() - started) / 1000;
    const megabytes = process.resourceUsage().maxRSS / 1024;
    return {
      seconds,
      text: `${wall.toFixed(2)} s (${seconds.toFixed(2)} s of processor time), ${megabytes.toFixed(0)} MB in all`,
    };
  };
}
