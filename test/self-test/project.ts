/** Writes a case into a folder, as the project of a user. The folder needs nothing but Node and Ordeal. */

import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { stringify } from 'yaml';
import type { Case } from './case.ts';
import { type Attempt, configOf, fileOf, SPEC_FILE, specOf } from './command-line.ts';
import { clusterFields } from './descriptions/cluster-fields.ts';
import {
  LAUNCHER,
  plainFields,
  programOf,
  recoveryField,
  roleFields,
  serverFields,
  WATCHDOG,
} from './descriptions/plain-fields.ts';
import { JOURNAL } from './store/journal.ts';

/** How a file ends up without settings. */
const EMPTY_CONFIGS = ['', '\n', '# system: ./store.mjs\n', '---\n', '$schema: ./ordeal.schema.json\n'];

/** Also begins a new journal. */
export function writeProject(folder: string, attempt: Attempt): void {
  rmSync(join(folder, JOURNAL), { recursive: true, force: true });
  mkdirSync(join(folder, JOURNAL), { recursive: true });
  const files = {
    'package.json': '{}',
    [SPEC_FILE]: JSON.stringify(specOf(attempt)),
    ...(attempt.model !== null && { 'model.mjs': compileDescription('model', attempt) }),
    ...(attempt.ownWorkload !== null && { 'workload.mjs': compileDescription('workload', attempt) }),
    ...(attempt.quirks.includes('has-watchdog') && {
      [WATCHDOG]: readFileSync(new URL('descriptions/watchdog.py', import.meta.url), 'utf8'),
    }),
    ...descriptionOf(attempt),
    ...configFilesOf(attempt),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}

type Files = { readonly [name: string]: string };

function descriptionOf(one: Case): Files {
  const file = fileOf(one);
  switch (one.description) {
    case 'defineNode':
      return { [file]: compileDescription('defined-node', one) };
    case 'hooks':
      return { [file]: compileDescription('running-cluster', one) };
    case 'maelstrom':
      return { [file]: compileDescription('maelstrom-node', one), [LAUNCHER]: 'exec 3<&0\n"$@" <&3 &\nwait $!\n' };
    case 'javascript':
      return { [file]: compileDescription('system-file', one), 'server.mjs': compileDescription('server', one) };
    case 'yaml': {
      const command = [
        ...programOf(one, './server.mjs'),
        '{id}',
        '{port}',
        '{options.label}',
        ...(one.quirks.includes('independent') ? [] : ['{peers}']),
      ];
      const roles = roleFields(one, (peers) => ({
        command: command.with(-1, peers.map((id) => `{addressOf(${id})}`).join()),
      }));
      const client = { command: ['node', './client.mjs'] };
      return {
        [file]: stringify({
          system: {
            ...plainFields(one),
            ...serverFields(one),
            ...recoveryField(one),
            command,
            client,
            ...roles,
            ...clusterFields(one),
          },
        }),
        'server.mjs': compileDescription('server', one),
        'client.mjs': compileDescription('client-program', one),
      };
    }
  }
}

function configFilesOf(attempt: Attempt): Files {
  const { mistake, seed, spelling } = attempt;
  const config = configOf(attempt);
  if (config === null) return {};
  if (mistake === 'empty-config')
    return { [spelling.configFile]: EMPTY_CONFIGS[seed % EMPTY_CONFIGS.length] as string };
  const text = stringify(config);
  return mistake === 'two-configs' ? { 'ordeal.yaml': text, 'ordeal.yml': text } : { [spelling.configFile]: text };
}

/** A file of descriptions/ as plain JavaScript. The spelling stays out, so that both spellings test the same code. */
function compileDescription(name: string, { spelling: _, otherSpelling: __, ...one }: Case): string {
  return `const THIS_CASE = ${JSON.stringify(one)};\n${bundleFile(`descriptions/${name}.ts`)}`;
}

const bundles = new Map<string, string>();

/** A file of this folder with all that it imports, except Ordeal. */
export function bundleFile(name: string): string {
  if (!bundles.has(name)) {
    const entryPoints = [fileURLToPath(new URL(name, import.meta.url))];
    const { outputFiles } = buildSync({
      entryPoints,
      bundle: true,
      format: 'esm',
      platform: 'node',
      external: ['ordeal'],
      write: false,
    });
    bundles.set(name, outputFiles.map(({ text }) => text).join(''));
  }
  return bundles.get(name) as string;
}
