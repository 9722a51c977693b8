/** `ordeal export`: print a trial's history for other tools, or write the whole trial to one file. */

import { once } from 'node:events';
import { Command } from 'commander';
import { buildExportedJudging } from '../checker/files/exported-judging.ts';
import type { Judging } from '../checker/verdict.ts';
import { openBundle, writeBundle } from '../history/bundle/bundle.ts';
import { rangeOf } from '../history/declarations/keys-and-values.ts';
import { writeJepsenEdn } from '../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../history/formats/writers/ndjson.ts';
import { groupByKey } from '../history/lists.ts';
import type { Operation } from '../history/operation.ts';
import { hasReason } from '../history/reasons/reason.ts';
import { describeHistoryChange } from '../history/store/changed-history.ts';
import { openResultsDatabase } from '../history/store/results-database.ts';
import type { TrialRow } from '../history/store/stored-trial.ts';
import { escapeInvisible, escapeToOneLine } from '../runtime/escape-invisible.ts';
import { describeUnknownName, InputError } from '../trial/input-error.ts';
import { formatSpecFile } from '../trial/spec/spec-file.ts';
import { parseStoredVerdict } from '../trial/stored.ts';
import { readStoredJudging } from '../trial/verdict/stored-judging.ts';
import { DEFAULT_RESULTS_FOLDER } from './flags/parsers.ts';
import { print, printProblem, printStderr } from './output/print.ts';
import { findBundle } from './trial-argument.ts';

const FORMATS = ['ndjson', 'edn', 'spec'];

export function createExportCommand(setExitCode: (exitCode: number) => void): Command {
  return new Command('export')
    .description("print a trial's history as NDJSON (one operation per line) or as Jepsen's EDN, for Knossos and Elle")
    .argument('<trial>', 'name of a trial, a unique part of it, "latest", or a bundle')
    .option(
      '--format <name>',
      'ndjson or edn; or spec, which prints its settings, faults and script for `run --spec`',
      'ndjson',
    )
    .option('--key <key>', "with --format edn: only this key's operations, as Knossos and Jepsen's checkers need them")
    .option('--bundle <file>', 'write the whole trial (spec, schedule, history, messages, logs) to this file instead')
    .option('--store <dir>', 'the results folder', DEFAULT_RESULTS_FOLDER)
    .action(async (reference: string, flags: { format: string; key?: string; bundle?: string; store: string }) => {
      setExitCode(0);
      if (!FORMATS.includes(flags.format)) throw new InputError(describeUnknownName('format', flags.format, FORMATS));
      if (flags.key !== undefined && (flags.format !== 'edn' || flags.bundle !== undefined))
        throw new InputError('--key needs --format edn, and no --bundle');
      const bundle = findBundle(reference);
      if (bundle !== null && flags.bundle !== undefined)
        throw new InputError(`--bundle: ${bundle} is a file already; copy it`);
      using database = bundle === null ? openResultsDatabase(flags.store, 'read') : openBundle(bundle);
      const trial = database.getTrial(bundle === null ? reference : 'latest');
      const change = describeHistoryChange(database, trial);
      if (change !== null) printProblem(change);
      if (flags.bundle !== undefined) {
        const bytes = writeBundle(database, trial.id, flags.bundle);
        printStderr(`${escapeToOneLine(flags.bundle)}: ${bytes} bytes\n`);
        return;
      }
      if (flags.format === 'spec') return printSpec(trial);
      const whole = [...database.readOperations(trial.id)];
      const operations = flags.key === undefined ? whole : selectKey(whole, flags.key);
      const settings = buildExportedJudging(readJudgingForExport(trial), operations);
      const texts =
        flags.format === 'ndjson'
          ? writeNdjson(operations, settings)
          : writeJepsenEdn(operations, settings, flags.key === undefined ? undefined : whole);
      // Escape control characters on a terminal; pipes get the history unchanged.
      const { isTTY } = process.stdout;
      for (const text of texts)
        if (!process.stdout.write(isTTY ? escapeInvisible(text) : text)) await once(process.stdout, 'drain');
    });
}

/** Throws InputError unless the key's operations are a history of their own. */
function selectKey(operations: readonly Operation[], key: string): Operation[] {
  const spanning = operations.find((operation) => operation.key === null || rangeOf(operation) !== null);
  if (spanning !== undefined)
    throw new InputError(`--key: a ${spanning.f} of this history belongs to no single key; export it without --key`);
  const byKey = groupByKey(operations);
  const selected = byKey.get(key);
  if (selected !== undefined) return selected.map((operation, index) => ({ ...operation, index }));
  throw new InputError(describeUnknownName('key', key, [...byKey.keys()].map(String)));
}

function printSpec({ id, spec, workload }: TrialRow): void {
  if (workload === null) throw new InputError(`trial ${id} is an imported history, which has no spec`);
  print(formatSpecFile(Object(spec)));
}

/** Returns the checker settings to write into the export, so that `ordeal check` judges it as the trial was judged. */
function readJudgingForExport(trial: TrialRow): Judging {
  if (trial.verdict === null) {
    try {
      return readStoredJudging(trial);
    } catch (error) {
      // The trial's system or workload is a user's file, which an export does not load.
      if (error instanceof InputError) return { model: 'auto', cutShort: true };
      throw error;
    }
  }
  return { ...readStoredJudging(trial), ...(hasReason(parseStoredVerdict(trial), 'cut-short') && { cutShort: true }) };
}
