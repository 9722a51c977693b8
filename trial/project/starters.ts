/** The files that `ordeal init` copies from the examples, to start from. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { InputError } from '../input-error.ts';
import { buildConfigJsonSchema } from './config.ts';
import { removeKey, setKey } from './edit-config.ts';
import { type NewFiles, readConfigText } from './init.ts';
import { CONFIG_FILE, configName } from './root.ts';
import { compilesAllJavaFiles, placeFiles } from './starter-placement.ts';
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
  const { files, toPath, notes } = placeFiles(
    directory,
    ['my-store.js', TOY_STORE].map((name) => [name, readExample(name)]),
  );
  // `init` finds a system file by itself only if there is no configuration, and does not look into hidden folders.
  const hasConfig = existsSync(join(directory, configName(directory)));
  const systemArgs = hasConfig || notes.length > 0 ? ['--system', toPath('my-store.js')] : [];
  const command = ordealCommand('init', ...(hasConfig ? ['--force'] : []), ...systemArgs);
  return { files, notes: [...notes, `To make it the system of every command and of a nightly job: ${command}`] };
}

/** In an existing configuration, it sets only `system`. Throws InputError if that has one, unless `force` is set. */
export function planClientFiles(language: Language, directory = '.', force = false): NewFiles {
  const config = configName(directory);
  const { name, runner } = CLIENTS[language];
  const source = readExample('clients', name);
  const store = [TOY_STORE, readExample(TOY_STORE)] as const;
  // A build that searches for *.java looks into hidden folders too, but `java` can run a source file of any name.
  const hidesJava = language === 'java' && compilesAllJavaFiles(directory);
  const client = hidesJava ? { name: 'ordeal-client', runner: 'java, --source, "17"' } : { name, runner };
  const clientText = hidesJava ? source.replace('class Client ', 'class OrdealClient ') : source;
  const { files, toPath, notes } = placeFiles(directory, [[client.name, clientText], store]);
  const description = readExample('clients', CONFIG_FILE)
    .replace('python3, ./client.py', `${client.runner}, ${toPath(client.name)}`)
    .replace(`../${TOY_STORE}`, toPath(TOY_STORE));
  const oldText = readConfigText(directory);
  if (oldText !== undefined && !force && ['system', 'node'].some((key) => parseDocument(oldText).has(key)))
    throw new InputError(
      `${config} already has a system: nothing was written; --force replaces it, and --out names another folder`,
    );
  const system = parseDocument(description).get('system');
  return {
    files: [
      ...files,
      ...(oldText === undefined ? [[config, description] as const] : []),
      [SCHEMA_FILE, buildConfigJsonSchema()],
    ],
    ...(oldText !== undefined && { extended: [config, setKey(removeKey(oldText, 'node'), ['system'], system)] }),
    notes: [
      ...notes,
      'To try it: npx ordeal run',
      "With the toy store's bug: npx ordeal run --set reads=copy",
      `Then put your store into ${config} and ${files[0]?.[0]}. To add a nightly job: npx ordeal init`,
    ],
  };
}

/** The indented lines at the head of an example are the commands that install and run it. */
export function planExampleFiles(store: string, directory = '.'): NewFiles {
  const folder = STORES.includes(store) ? 'stores' : store;
  const main = `${store}.${YAML_SYSTEMS.includes(store) ? 'yaml' : 'mjs'}`;
  const names = folder === 'stores' ? [main] : readdirSync(join(ordealDirectory(), 'examples', folder));
  const { files, toPath, notes } = placeFiles(
    directory,
    names.map((name) => [name, readExample(folder, name)]),
  );
  const commands =
    readExample(folder, main)
      .replaceAll(`./${main}`, toPath(main))
      .match(/(?<=^(?:\/\/|#) {3}).+/gm) ?? [];
  const nightly = `To make it the system of every command and of a nightly job: ${ordealCommand('init', '--system', toPath(main))}`;
  return { files, notes: [...notes, 'To try it:', ...commands, nightly] };
}
