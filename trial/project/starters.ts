/** The files that `ordeal init` copies from the examples, to start from. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { buildConfigJsonSchema } from './config.ts';
import type { NewFiles } from './init.ts';
import { CONFIG_FILE, configName } from './root.ts';
import { SCHEMA_FILE } from './templates.ts';

const TOY_STORE = 'store.mjs';
const STORES = ['nats', 'mongodb', 'galera'];
/** Each has a folder, with a system file of its own name. */
const APPLICATIONS = ['shop', 'bullmq', 'redlock', 'embedded'];
/** Each has a folder, with a YAML file of its own name. */
const YAML_SYSTEMS = ['zookeeper', 'etcd', 'patroni'];
export const EXAMPLES = [...STORES, ...YAML_SYSTEMS, ...APPLICATIONS];

/** For each language: the client's file, and the command that runs it, as items of a YAML list. */
const CLIENTS = {
  python: { name: 'client.py', runner: 'python3' },
  go: { name: 'client.go', runner: 'go, run' },
  java: { name: 'Client.java', runner: 'java' },
} as const;
export type Language = keyof typeof CLIENTS;
export const LANGUAGES = Object.keys(CLIENTS);

const readExample = (...parts: string[]): string => readFileSync(join(ordealDirectory(), 'examples', ...parts), 'utf8');

export function planStarterFiles(directory: string): NewFiles {
  const config = configName(directory);
  const next = existsSync(join(directory, config))
    ? `${config} was not changed. To replace it with one that tests this system: ` +
      'npx ordeal init --force --system ./my-store.js'
    : 'To make it the system of every command and of a nightly job: npx ordeal init';
  return { files: ['my-store.js', TOY_STORE].map((name) => [name, readExample(name)]), notes: [next] };
}

export function planClientFiles(language: Language, directory = '.'): NewFiles {
  const config = configName(directory);
  const { name, runner } = CLIENTS[language];
  return {
    files: [
      [name, readExample('clients', name)],
      [TOY_STORE, readExample(TOY_STORE)],
      [
        config,
        readExample('clients', CONFIG_FILE)
          .replace('python3, ./client.py', `${runner}, ./${name}`)
          .replace('../store', './store'),
      ],
      [SCHEMA_FILE, buildConfigJsonSchema()],
    ],
    notes: [
      'To try it: npx ordeal run',
      "With the toy store's bug: npx ordeal run --set reads=copy",
      `Then put your store into ${config} and ${name}. To add a nightly job: npx ordeal init`,
    ],
  };
}

/** The indented lines at the head of an example are the commands that install and run it. */
export function planExampleFiles(store: string): NewFiles {
  const folder = STORES.includes(store) ? 'stores' : store;
  const main = `${store}.${YAML_SYSTEMS.includes(store) ? 'yaml' : 'mjs'}`;
  const names = folder === 'stores' ? [main] : readdirSync(join(ordealDirectory(), 'examples', folder));
  const commands = readExample(folder, main).match(/(?<=^(?:\/\/|#) {3}).+/gm) ?? [];
  const nightly = `To make it the system of every command and of a nightly job: ${ordealCommand('init', '--system', `./${main}`)}`;
  return { files: names.map((name) => [name, readExample(folder, name)]), notes: ['To try it:', ...commands, nightly] };
}
