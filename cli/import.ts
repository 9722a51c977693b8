/** `ordeal import`: add an exported trial or an external history to the store. */

import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { Command } from 'commander';
import { isBundle } from '../history/bundle/bundle.ts';
import { openResultsDatabase } from '../history/store/results-database.ts';
import { importHistory } from '../trial/imported/import-history.ts';
import { InputError } from '../trial/input-error.ts';
import { writeReport } from '../trial/trial-report.ts';
import { type JudgeFlags, judgingFor, withJudgeFlags } from './flags/checker.ts';
import { columnsFlag, DEFAULT_STORE } from './flags/parsers.ts';
import { print, say } from './output/print.ts';
import { openStoreFor, trialIn } from './store-for.ts';

interface ImportFlags extends JudgeFlags {
  readonly store: string;
  readonly json?: boolean;
  readonly columns?: string;
}

export function importCommand(finished: (exitCode: number) => void): Command {
  return withJudgeFlags(new Command('import'))
    .description('add an exported trial or an external history to the results folder')
    .argument('<file>', 'a bundle from `ordeal export TRIAL --bundle FILE`, or any file that `ordeal check` reads')
    .option('--store <dir>', 'the results folder', DEFAULT_STORE)
    .option('--columns <names>', 'field names in a table or in JSON, as for `ordeal check`', columnsFlag)
    .option('--json', 'print one JSON object')
    .action(async (file: string, { columns, ...flags }: ImportFlags) => {
      const bundle = { kind: 'bundle', file } as const;
      // The bundle reader reports a missing file before a store is created.
      const isHistory = existsSync(file) && !isBundle(file);
      if (!isHistory && (flags.model ?? flags.workload ?? flags.expect) !== undefined)
        throw new InputError(`--model, --workload and --expect are for a history file, which ${file} is not`);
      const judging = isHistory ? await judgingFor(flags, columns === undefined ? {} : { columns }) : null;
      const store = isHistory ? openResultsDatabase(flags.store, 'write') : openStoreFor(flags.store, bundle);
      try {
        const { id, outcome } =
          judging === null
            ? trialIn(store, bundle)
            : await importHistory(store, file, { ...judging.asked, name: basename(file) }, 'import');
        const { reportPath: report } = writeReport(store, id);
        print(flags.json ? `${JSON.stringify({ trial: id, outcome, report })}\n` : `${id}\n`);
        if (!flags.json && outcome !== 'pass') say(`its verdict is: ${outcome}\n`);
      } finally {
        store.close();
      }
      finished(0);
    });
}
