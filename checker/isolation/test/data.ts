/** Reads the histories in data/. */

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { HistoryKind } from '../src/history/history.ts';
import type { Case, Transaction } from './cases.ts';

export const readDataFile = (name: string): string => {
  const bytes = readFileSync(new URL(`./data/${name}`, import.meta.url));
  return (name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString('utf8');
};

const linesOf = (name: string): readonly unknown[] =>
  readDataFile(name)
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

export const readCases = (kind: HistoryKind): readonly Case[] =>
  [...linesOf(`${kind}.ndjson`), ...linesOf(`${kind}-random.ndjson.gz`)] as readonly Case[];

export const readRecordedHistory = (name: string): readonly Transaction[] => linesOf(name) as readonly Transaction[];
