/** `ordeal corpus`: failures kept in the repository as regressions. */

import { Command } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf, worstOf } from '../history/outcome.ts';
import { openStore, type Store } from '../history/store/store.ts';
import type { TrialOutcome } from '../history/trial-records.ts';
import { oneLine } from '../runtime/visible.ts';
import { describeCertainty, knownRate } from '../series/repeat/certainty.ts';
import { checkEntry } from '../series/repeat/check-entry.ts';
import { addToCorpus, CORPUS_DIRECTORY, corpusOf, entryOf, loadCorpus } from '../series/repeat/corpus.ts';
import { subjectOf } from '../series/repeat/resolve-input.ts';
import { InputError } from '../trial/input-error.ts';
import { networkFor } from '../trial/project/network.ts';
import { openProject, type ProjectFlags } from '../trial/project/project.ts';
import { loadTrial } from '../trial/project/recorded.ts';
import { DEFAULT_STORE, positiveFlag } from './flags.ts';
import { interruptible } from './interruptible.ts';
import { runInNetwork } from './network.ts';
import { complain, print, say } from './print.ts';
import { withRerunFlags } from './project-flags.ts';
import { openStoreFor, trialIn } from './store-for.ts';

interface CorpusFlags extends ProjectFlags {
  readonly directory?: string;
  readonly store: string;
}

interface AddFlags extends CorpusFlags {
  readonly name?: string;
  readonly note: string;
  readonly tries?: number;
}

export function corpusCommand(finished: (exitCode: number) => void): Command {
  const command = (name: string): Command =>
    withRerunFlags(new Command(name))
      .option('--directory <dir>', `where the corpus is (default: the configuration's, or ${CORPUS_DIRECTORY})`)
      .option('--store <dir>', 'directory of the store', DEFAULT_STORE);
  const adding = command('add')
    .description('save a failing trial as a regression (shrink it first)')
    .argument('<trial>', 'name of a trial, "latest", or a bundle')
    .option('--name <name>', 'name of the entry (default: its bug and the check that failed)')
    .option('--note <text>', 'a note to store with the entry', '')
    .option('--tries <n>', 'runs in which it must not fail (default: from its failure rate)', positiveFlag)
    .action(async (reference: string, flags: AddFlags) => finished(await add(reference, flags)));
  const running = command('run')
    .description(
      'check every entry, or those of --system: fixed bugs must stay fixed, planted bugs must still be found',
    )
    .action(async (flags: CorpusFlags) => finished(await run(flags)));
  return new Command('corpus')
    .description('failures kept in the repository as regressions')
    .addCommand(adding)
    .addCommand(running);
}

async function add(reference: string, flags: AddFlags): Promise<number> {
  const subject = await subjectOf(reference, flags);
  if (subject.kind === 'spec' || subject.kind === 'history')
    throw new InputError(
      `${reference} is a ${subject.kind}, not a trial: \`ordeal export TRIAL --bundle FILE\` writes a trial to a file`,
    );
  const store = openStoreFor(flags.store, subject);
  try {
    const named = trialIn(store, subject);
    // A shrunk history cannot run, but the trial that it was cut from can.
    const { historyOf } = named.provenance;
    const { trial } = await loadTrial(store, typeof historyOf === 'string' ? store.getTrial(historyOf) : named, flags);
    const rate = knownRate(store, trial);
    const entry = entryOf(trial, rate, flags);
    print(`${oneLine(addToCorpus(flags.directory ?? corpusOf(openProject(flags.config)), entry))}\n`);
    if (trial.world === 'processes') say(`${describeCertainty(rate, entry.tries ?? 1)}\n`);
    return 0;
  } finally {
    store.close();
  }
}

async function run(flags: CorpusFlags): Promise<number> {
  const project = openProject(flags.config);
  const directory = flags.directory ?? corpusOf(project);
  const { entries, notes } = await loadCorpus(directory, flags);
  const specs = entries.map(({ spec }) => spec);
  const exitCode = await runInNetwork(networkFor(specs, project.config.network));
  if (exitCode !== null) return exitCode;
  for (const note of notes) complain(note);
  if (entries.length === 0) {
    print(`VACUOUS  there is no entry to run in ${oneLine(directory)}: nothing was checked\n`);
    return exitCodeOf('vacuous');
  }
  let opened: Store | undefined;
  const store = (): Store => {
    opened ??= openStore(flags.store, 'write');
    return opened;
  };
  return interruptible({ showsOutput: true }, async (runner, signal) => {
    const outcomes: TrialOutcome[] = [];
    for (const entry of entries) {
      const { outcome, isMissed, sentence, trial } = await checkEntry(entry, { runner, store, signal });
      if (signal.aborted && outcome !== 'violation') break;
      // A planted bug that is no longer found exits with 1, too.
      outcomes.push(isMissed ? 'violation' : outcome);
      print(
        outcome === 'pass' ? `as expected  ${oneLine(entry.name)}: ${sentence}\n` : `WRONG  ${oneLine(sentence)}\n`,
      );
      if (trial?.reportPath) print(`  report  ${trial.reportPath}\n`);
    }
    return signal.aborted && !outcomes.includes('violation') ? EXIT_INTERRUPTED : exitCodeOf(worstOf(outcomes));
  }).finally(() => opened?.close());
}
