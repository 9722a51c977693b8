import { describe, expect, it } from 'vitest';
import { COMMAND } from '../../cli/command.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { lacks, lacksPtrace } from '../../needs.ts';
import { keepStoresYoung } from '../../series/hunt/aged/young-stores.ts';
import { seriesLength } from '../../series-length.ts';
import type { execute } from '../run-case.ts';
import { type CrashWindowCase, findWindowFailure } from './window.ts';

const AT_START = { logBytes: null, seed: 1, shrinks: false, huntsTwin: false };
const SHORT: CrashWindowCase[] = [{ ...AT_START, flaw: 'checkpoint-loses', faults: 'kill', shrinks: true }];
const LONG: CrashWindowCase[] = [
  { ...AT_START, flaw: 'checkpoint-rewrites', faults: 'kill', logBytes: 600, huntsTwin: true },
  { ...AT_START, flaw: 'checkpoint-removes', faults: 'kill' },
  { ...AT_START, flaw: 'checkpoint-syncs-file-late', faults: 'power', logBytes: 600 },
];

const executeInProcess: typeof execute = async (_, folder, words) => {
  const { code, out, err } = await ordealInProcess(folder, ...words);
  return { words, exitCode: code, out, err };
};

describe.skipIf(lacks('cc') || (await lacksPtrace()))(
  'a branch finds a loss that needs a crash between two calls',
  () => {
    it.each(seriesLength({ suite: SHORT, nightly: [...SHORT, ...LONG] }))('with $flaw and $faults', async (window) => {
      if (window.logBytes === null) keepStoresYoung();
      const failure = await findWindowFailure(COMMAND, window, executeInProcess);
      expect(failure, failure ?? '').toBeNull();
    });
  },
);
