/** `ordeal report`: regenerate a trial's report, judging the trial first if it has no verdict. */

import { Command } from 'commander';
import { exitCodeOf } from '../history/outcome.ts';
import { openResultsDatabase } from '../history/store/results-database.ts';
import { renderCore } from '../reports/trial/core/standalone.ts';
import { describeUnknownName, InputError } from '../trial/input-error.ts';
import { loadTrial } from '../trial/project/recorded.ts';
import { loadTrialData, writeReport } from '../trial/trial-report.ts';
import { judgeRecord } from '../trial/verdict/judge-record.ts';
import { DEFAULT_RESULTS_FOLDER } from './flags/parsers.ts';
import { createConfigOption } from './flags/project.ts';
import { print, printProblem } from './output/print.ts';

interface ReportFlags {
  readonly store: string;
  readonly format: string;
  readonly config?: string;
}

const FORMATS = ['html', 'svg', 'md'];

export function createReportCommand(setExitCode: (exitCode: number) => void): Command {
  return new Command('report')
    .description("regenerate a trial's report; judges the trial first if its recording was cut short")
    .argument('<trial>', 'name of a trial, a unique part of it, or "latest"')
    .option(
      '--format <name>',
      'html writes the page; svg and md print the proof of the violation, for an issue tracker',
      'html',
    )
    .addOption(createConfigOption())
    .option('--store <dir>', 'the results folder', DEFAULT_RESULTS_FOLDER)
    .action(async (reference: string, flags: ReportFlags) => {
      if (!FORMATS.includes(flags.format)) throw new InputError(describeUnknownName('format', flags.format, FORMATS));
      // Open read-only first, so that a missing database is an error instead of being created.
      openResultsDatabase(flags.store, 'read').close();
      using database = openResultsDatabase(flags.store, 'write');
      const trial = database.getTrial(reference);
      if (trial.state === 'running') throw new InputError(`trial ${trial.id} is still running`);
      if (trial.verdict === null) {
        const loaded = await loadTrial(database, trial, { config: flags.config });
        for (const { text } of loaded.changes) printProblem(text);
        await judgeRecord(database, loaded.trial);
      }
      if (flags.format === 'svg' || flags.format === 'md') {
        print(renderCore(loadTrialData(database, trial.id), flags.format));
        setExitCode(0);
        return;
      }
      const { reportPath, reportError } = writeReport(database, trial.id);
      if (reportPath === null) {
        printProblem(`the report could not be rendered: ${reportError}`);
        setExitCode(exitCodeOf('broken'));
        return;
      }
      print(`${reportPath}\n`);
      setExitCode(0);
    });
}
