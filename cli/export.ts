/** `ordeal export`: print a trial's history for other tools, or write the whole trial to one file. */

import { once } from 'node:events';
import { Command } from 'commander';
import type { Judging } from '../checker/verdict.ts';
import { writeBundle } from '../history/bundle/bundle.ts';
import { writeJepsenEdn } from '../history/formats/jepsen-edn-writer.ts';
import { writeNdjson } from '../history/formats/ndjson-writer.ts';
import { hasReason } from '../history/reasons/reason.ts';
import { changeOf } from '../history/store/changed-history.ts';
import { openStore } from '../history/store/store.ts';
import type { TrialRow } from '../history/store/stored-trial.ts';
import { oneLine, visible } from '../runtime/visible.ts';
import { checkCommandLine } from '../trial/imported/check-command-line.ts';
import { InputError, unknownName } from '../trial/input-error.ts';
import { storedVerdict } from '../trial/stored.ts';
import { DEFAULT_STORE } from './flags.ts';
import { complain, say } from './print.ts';

const WRITERS = new Map([
  ['ndjson', writeNdjson],
  ['edn', writeJepsenEdn],
]);

export function exportCommand(finished: (exitCode: number) => void): Command {
  return new Command('export')
    .description("print a trial's history as NDJSON (one operation per line) or as Jepsen's EDN, for Knossos and Elle")
    .argument('<trial>', 'name of a trial, a unique part of it, or "latest"')
    .option('--format <name>', `${[...WRITERS.keys()].join(' or ')}`, 'ndjson')
    .option('--bundle <file>', 'write the whole trial (spec, schedule, history, messages, logs) to this file instead')
    .option('--store <dir>', 'directory of the store', DEFAULT_STORE)
    .action(async (reference: string, flags: { format: string; bundle?: string; store: string }) => {
      const write = WRITERS.get(flags.format);
      if (write === undefined) throw new InputError(unknownName('format', flags.format, [...WRITERS.keys()]));
      const store = openStore(flags.store, 'read');
      try {
        const trial = store.getTrial(reference);
        const change = changeOf(store, trial);
        if (change !== null) complain(change);
        if (flags.bundle !== undefined) {
          const bytes = writeBundle(store, trial.id, flags.bundle);
          say(`${oneLine(flags.bundle)}: ${bytes} bytes\n`);
          finished(0);
          return;
        }
        const judging = judgingIfCutShort(trial);
        if (judging !== undefined)
          complain(
            `this trial ended before its final reads were over. To judge its history: ${checkCommandLine('FILE', judging)}`,
          );
        const operations = [...store.readOperations(trial.id)];
        // Escape control characters on a terminal; pipes get the history unchanged.
        const { isTTY } = process.stdout;
        for (const text of write(operations))
          if (!process.stdout.write(isTTY ? visible(text) : text)) await once(process.stdout, 'drain');
      } finally {
        store.close();
      }
      finished(0);
    });
}

/** A history does not show that it was cut short, and what it lacks would be called lost. */
function judgingIfCutShort(trial: TrialRow): Judging | undefined {
  if (trial.verdict === null) return { model: 'MODEL', cutShort: true };
  const verdict = storedVerdict(trial);
  return hasReason(verdict, 'cut-short') ? verdict.judging : undefined;
}
