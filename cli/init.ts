/** `ordeal init`: write a project's configuration and nightly CI job, or starter files for testing your own store. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command, Option } from 'commander';
import { ordealDirectory } from '../runtime/compiled.ts';
import { ordealCommand } from '../runtime/shell-word.ts';
import { oneLine } from '../runtime/visible.ts';
import { InputError } from '../trial/input-error.ts';
import { ignoreOutput } from '../trial/project/gitignore.ts';
import { type NewFiles, projectFiles } from '../trial/project/init.ts';
import type { Network } from '../trial/project/network.ts';
import type { Target } from '../trial/project/project.ts';
import { CONFIG_FILE } from '../trial/project/root.ts';
import { settingFlag } from '../trial/spec/flag-values.ts';
import { writeWhole } from '../trial/write-file.ts';
import { print, say } from './print.ts';
import { networkOption } from './spec-flags.ts';

interface InitFlags extends Omit<Target, 'system'> {
  readonly directory: string;
  readonly example?: string;
  readonly force?: boolean;
  readonly network?: Network;
  readonly system?: string | true;
}

/** A system file, and the toy store that it starts. */
const FIRST_SYSTEM = ['my-store.js', 'store.mjs'];
const EXAMPLES = ['nats', 'mongodb', 'galera'];

export function initCommand(finished: (exitCode: number) => void): Command {
  return new Command('init')
    .description(
      `find the project's system, and write ${CONFIG_FILE}, its schema, and a GitHub workflow that tests it nightly`,
    )
    .option('--directory <dir>', "the project's root; file names are relative to it", '.')
    .option(
      '--system [name]',
      'the system to test: a name or a file. Without a value: instead, write a starter system file and a toy store',
    )
    .addOption(
      new Option('--example <store>', 'instead, write the system file of a real store, to use or adapt')
        .choices(EXAMPLES)
        .conflicts(['system', 'node', 'set', 'workload', 'model', 'network']),
    )
    .option('--node <program>', 'test a node that speaks the Maelstrom protocol')
    .option('--set <name=value>', "set one of the system's options; repeatable", settingFlag)
    .option('--workload <name>', 'what clients do: a name or a file')
    .option('--model <name>', 'model to check against: a name or a file')
    .addOption(networkOption('how to inject network faults, as for run'))
    .option('--force', 'overwrite existing files')
    .action(async ({ directory, force, example, system, network, ...target }: InitFlags) => {
      const { files, notes } =
        example !== undefined
          ? exampleFiles(example)
          : system === true
            ? starterFiles(directory)
            : await projectFiles(directory, { ...target, system }, network);
      const there = files.map(([name]) => join(directory, name)).filter((path) => existsSync(path));
      if (there.length > 0 && !force)
        throw new InputError(`${there.join(' and ')} would be overwritten: nothing was written; --force overwrites`);
      for (const [name, text] of files) {
        const path = join(directory, name);
        writeWhole(path, text, 'give --directory another folder');
        print(`${oneLine(path)}\n`);
      }
      for (const note of [...ignoreOutput(directory), ...notes]) say(`${oneLine(note)}\n`);
      finished(0);
    });
}

function starterFiles(directory: string): NewFiles {
  const next = existsSync(join(directory, CONFIG_FILE))
    ? `${CONFIG_FILE} was not changed. To replace it with one that tests this system: npx ordeal init --force --system ./my-store.js`
    : 'To make it the system of every command and of a nightly job: npx ordeal init';
  return {
    files: FIRST_SYSTEM.map((name) => [name, readFileSync(join(ordealDirectory(), 'examples', name), 'utf8')]),
    notes: [next],
  };
}

/** The indented lines at the head of an example are the commands that install and run it. */
function exampleFiles(store: string): NewFiles {
  const name = `${store}.mjs`;
  const text = readFileSync(join(ordealDirectory(), 'examples', 'stores', name), 'utf8');
  const commands = text.match(/(?<=^\/\/ {3}).+/gm) ?? [];
  const nightly = `To make it the system of every command and of a nightly job: ${ordealCommand('init', '--system', `./${name}`)}`;
  return { files: [[name, text]], notes: ['To try it:', ...commands, nightly] };
}
