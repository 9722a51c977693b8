/** `ordeal import`: adds a bundle (a trial exported to one file) or an external history to the results database. */

import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { Command } from 'commander';
import { isBundle } from '../history/bundle/bundle.ts';
import { openResultsDatabase } from '../history/store/results-database.ts';
import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import { historySourceOf } from '../trial/imported/history-source.ts';
import { importHistory } from '../trial/imported/import-history.ts';
import { InputError } from '../trial/input-error.ts';
import { parseStoredVerdict } from '../trial/stored.ts';
import { writeReport } from '../trial/trial-report.ts';
import { addJudgeFlags, type JudgeFlags, resolveJudgeFlags } from './flags/checker.ts';
import { createMapOption, resolveMapFlag } from './flags/map.ts';
import { DEFAULT_RESULTS_FOLDER, parseColumnsFlag } from './flags/parsers.ts';
import { listNotes } from './output/notes.ts';
import { print, printJson, printStderr } from './output/print.ts';
import { findOrImportTrial, openDatabaseFor } from './trial-argument.ts';

interface ImportFlags extends JudgeFlags {
  readonly store: string;
  readonly json?: boolean;
  readonly columns?: string;
  readonly map?: string;
}

export function createImportCommand(setExitCode: (exitCode: number) => void): Command {
  return addJudgeFlags(new Command('import'))
    .description('add an exported trial or an external history to the results folder')
    .argument('<file>', 'a bundle from `ordeal export TRIAL --bundle FILE`, or any file that `ordeal check` reads')
    .option('--store <dir>', 'the results folder', DEFAULT_RESULTS_FOLDER)
    .option('--columns <names>', 'field names in a table or in JSON, as for `ordeal check`', parseColumnsFlag)
    .addOption(createMapOption())
    .option('--json', 'print one JSON object')
    .action(async (file: string, { columns, map: mapFile, ...flags }: ImportFlags) => {
      const bundle = { kind: 'bundle', file } as const;
      // A missing file is treated as a bundle, whose reader reports it before a database is created.
      const isHistory = existsSync(file) && !isBundle(file);
      if (!isHistory && (flags.model ?? flags.workload ?? flags.expect) !== undefined)
        throw new InputError(`--model, --workload and --expect are for a history file, which ${file} is not`);
      if (!isHistory && mapFile !== undefined)
        throw new InputError(`--map is for a history file, which ${file} is not`);
      const source = { name: basename(file), mapFile, ...(await resolveMapFlag(mapFile)) };
      const checkerSettings = isHistory
        ? await resolveJudgeFlags(flags, columns === undefined ? {} : { columns })
        : null;
      using database = isHistory ? openResultsDatabase(flags.store, 'write') : openDatabaseFor(flags.store, bundle);
      const trial =
        checkerSettings === null
          ? findOrImportTrial(database, bundle)
          : await importHistory(database, file, { ...checkerSettings.importOptions, ...source }, 'import');
      const { id, outcome } = trial;
      const { reportPath: report } = writeReport(database, id);
      if (flags.json) printJson({ trial: id, outcome, report });
      else print(`${id}\n`);
      if (!flags.json && outcome !== 'pass') printStderr(`its verdict is: ${outcome}\n`);
      const notes = listNotes({ notes: historySourceOf(trial)?.notes, verdict: parseStoredVerdict(trial) });
      for (const note of notes) printStderr(`note: ${escapeToOneLine(note)}\n`);
      setExitCode(0);
    });
}
