/**
 * Times the whole command `ordeal check` on a million register operations in three formats, and on a folder of logs.
 * With `--other`, another checkout takes turns with this one, and the ratios are the medians of the pairs. It needs GNU
 * time.
 *
 *   node bench/history/file-formats.ts [--other CHECKOUT] [--logs FOLDER] [--operations 1000000] [--rounds 5]
 */

import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { parseArgs } from 'node:util';
import { writeJepsenEdn } from '../../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../../history/formats/writers/ndjson.ts';
import type { Operation } from '../../history/operation.ts';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { COMMAND, describeLoadAverage, measureCheck, scratchDirectory } from '../command.ts';

const { values } = parseArgs({
  options: {
    other: { type: 'string' },
    logs: { type: 'string', default: join(ordealDirectory(), 'test/checker/histories/porcupine-etcd') },
    operations: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '5' },
  },
});

/** Wall seconds, processor seconds and megabytes. */
function measure(command: string, path: string): number[] {
  const { exitCode, wallSeconds, processorSeconds, megabytes } = measureCheck(command, [path]);
  if (exitCode !== 0 && exitCode !== 1) throw new Error(`check exited with ${exitCode}`);
  return [wallSeconds, processorSeconds, megabytes];
}

function compare(name: string, path: string, rounds: number): void {
  const commands = [COMMAND, ...(values.other === undefined ? [] : [join(values.other, 'bin/ordeal.mjs')])];
  // The first round compiles, and fills the caches.
  const runs = Array.from({ length: rounds + 1 }, () => commands.map((command) => measure(command, path))).slice(1);
  const median = (figureOf: (run: number[][]) => number): number =>
    runs.map(figureOf).sort((a, b) => a - b)[rounds >> 1] ?? 0;
  const figures = ['s', 's of processor time', 'MB'].map((unit, at) => {
    const ratio = median(([current, other]) => Number(current?.[at]) / Number(other?.[at]));
    return `${median(([current]) => Number(current?.[at])).toPrecision(3)} ${unit}${commands.length > 1 ? ` (${ratio.toFixed(2)})` : ''}`;
  });
  console.log(`${name}: ${figures.join(', ')}; ${describeLoadAverage()}`);
}

/** Turns Ordeal's EDN into what Jepsen writes: no `:ordeal/` fields, and integer keys. */
function* stripOrdealFields(pieces: Iterable<string>): Generator<string> {
  for (const piece of pieces)
    yield piece
      .replace(/, :ordeal\/key [^}]*/g, '')
      .replaceAll('["k', '[')
      .replaceAll('" ', ' ');
}

function generateHistory(count: number): Operation[] {
  const operations: Operation[] = [];
  for (let index = 0; index < count; index++) {
    const isRead = index % 2 === 0;
    operations.push({
      index,
      process: index % 30,
      f: isRead ? 'read' : 'write',
      key: `k${Math.floor(index / 1000)}`,
      value: isRead ? null : index,
      outcome: 'ok',
      result: isRead && index % 1000 > 0 ? index - 1 : null,
      error: null,
      invokedAt: index * 1_000_003,
      completedAt: index * 1_000_003 + 20_000_019,
      node: `n${(index % 5) + 1}`,
    });
  }
  return operations;
}

const operations = generateHistory(Number(values.operations));
const files = {
  "Jepsen's EDN": stripOrdealFields(writeJepsenEdn(operations)),
  'our EDN': writeJepsenEdn(operations),
  NDJSON: writeNdjson(operations),
};
for (const [name, text] of Object.entries(files)) {
  const file = join(scratchDirectory, 'operations');
  await pipeline(text, createWriteStream(file));
  compare(name, file, Number(values.rounds));
}
compare('logs', values.logs, 3 * Number(values.rounds));
