/** `ordeal isolation`: what the isolation levels of databases really allow. */

import { join } from 'node:path';
import { Command, Option } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf, worstOf } from '../history/outcome.ts';
import { openStore } from '../history/store/store.ts';
import { renderIsolationPage } from '../reports/isolation/page.ts';
import { countOf, levelWords, phenomenaOf, type SurveyedSystem } from '../reports/isolation/survey.ts';
import { ordealCommand } from '../runtime/shell-word.ts';
import { surveySystem } from '../series/compare/isolation-survey.ts';
import { BUILT_IN, systemOf } from '../trial/spec/definitions.ts';
import { isFileName } from '../trial/spec/file-name.ts';
import { withFile } from '../trial/spec/user-files.ts';
import { writeWhole } from '../trial/write-file.ts';
import { onEnding } from './ending.ts';
import { DEFAULT_STORE, durationFlag, integerFlag, positiveFlag } from './flags.ts';
import { print, printJson, say } from './print.ts';

interface IsolationFlags {
  readonly time: number;
  readonly trials: number;
  readonly seed: number;
  readonly out: string;
  readonly store: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

const DEFAULT_OUT = 'ordeal-isolation';
const EXAMPLES = `
Examples:
  ordeal isolation postgres mariadb     the levels of both, as installed on this machine, side by side
  ordeal isolation ./my-database.js     a database of your own; its option "isolation" lists its levels

Each level is checked against the guarantee that its name implies. The exit code is 1 if any level is weaker.`;

export function isolationCommand(finished: (exitCode: number) => void): Command {
  return new Command('isolation')
    .description('show which anomalies each isolation level of a database allows, in a table and on a page')
    .argument('<system...>', 'postgres, mariadb, or files of your own')
    .addOption(
      new Option('--time <duration>', 'how long transactions run at each level')
        .argParser(durationFlag)
        .default(5000, '5s'),
    )
    .option('--trials <n>', 'trials per level', positiveFlag, 1)
    .option('--seed <n>', 'random seed', integerFlag, 1)
    .option('--out <dir>', 'directory of the page and its reports', DEFAULT_OUT)
    .option('--store <dir>', 'directory of the store', DEFAULT_STORE)
    .option('--json', 'print one JSON object per system')
    .option('--quiet', 'no progress on standard error')
    .addHelpText('after', EXAMPLES)
    .action(async (names: string[], flags: IsolationFlags) => finished(await compare(names, flags)));
}

async function compare(names: readonly string[], flags: IsolationFlags): Promise<number> {
  let definitions = BUILT_IN;
  for (const system of names) {
    if (isFileName(system)) definitions = await withFile(definitions, 'system', system);
    systemOf({ system, definitions });
  }
  const store = openStore(flags.store, 'write');
  const interrupt = new AbortController();
  const stopListening = onEnding(() => interrupt.abort());
  const onTrial = (system: string, level: string | null): void => {
    if (!flags.quiet) say(`${system}${level === null ? '' : `, ${levelWords(level)}`} …\n`);
  };
  const systems: SurveyedSystem[] = [];
  try {
    for (const name of names)
      systems.push(
        await surveySystem(name, {
          ...flags,
          definitions,
          store,
          timeMs: flags.time,
          signal: interrupt.signal,
          onTrial,
        }),
      );
  } finally {
    stopListening();
    store.close();
  }
  const page = join(flags.out, 'index.html');
  const command = ordealCommand('isolation', ...names);
  const date = new Date().toISOString().slice(0, 10);
  writeWhole(page, renderIsolationPage({ systems, date, command }), 'give --out another directory');
  if (flags.json) for (const system of systems) printJson({ ...system, page });
  else print(`${systems.map((system) => asTable(system, systems)).join('\n')}\n  page  ${page}\n`);
  const outcomes = systems.flatMap(({ levels }) => levels.map(({ outcome }) => outcome));
  return interrupt.signal.aborted ? EXIT_INTERRUPTED : exitCodeOf(worstOf(outcomes));
}

function asTable(system: SurveyedSystem, systems: readonly SurveyedSystem[]): string {
  const phenomena = phenomenaOf(systems);
  const head = ['', 'what held', ...phenomena.map(({ title }) => title.toLowerCase())];
  const rows = system.levels.map((level) => [
    levelWords(level.name ?? 'all transactions'),
    level.transactions === 0 ? 'not tested' : levelWords(level.held),
    ...phenomena.map((phenomenon) => String(countOf(level, phenomenon) || '–')),
  ]);
  const widths = head.map((title, column) => Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)));
  const lines = [head, ...rows].map((row) =>
    row
      .map((text, column) => (column < 2 ? text.padEnd(widths[column] ?? 0) : text.padStart(widths[column] ?? 0)))
      .join('  '),
  );
  const notes = system.levels.flatMap(({ name, outcome, promised, reasons }) => [
    ...(outcome === 'violation'
      ? [`${levelWords(name ?? 'it')} is weaker than ${levelWords(promised)}, which its name implies`]
      : []),
    ...reasons.map((reason) => `${levelWords(name ?? 'it')}: ${reason}`),
  ]);
  return `${[system.title, ...[...lines, ...notes].map((line) => `  ${line}`)].join('\n')}\n`;
}
