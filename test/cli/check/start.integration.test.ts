/** What `check` loads before it judges, and how it reports the mistakes of a model or a map. */

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../../history/scratch.ts';
import { COMMAND } from '../command.ts';

const HISTORY = 'client,op,value,result,start,end\n0,write,1,,0,1\n1,read,,1,2,3\n';
const STEP =
  "(state, { f, value }, result) => (f === 'write' ? value : (result ?? state) === state ? state : undefined)";
const MODEL = `export default { init: () => null, step: ${STEP} };`;
const PRINT_IMPORTS = `import { registerHooks } from 'node:module';
  registerHooks({ load: (url, context, next) => (console.error(url), next(url, context)) });`;

function checkWith(files: { readonly [name: string]: string }, args: string[], nodeFlags: string[] = []) {
  const cwd = scratchDirectory();
  for (const [name, text] of Object.entries({ 'h.csv': HISTORY, ...files })) writeFileSync(join(cwd, name), text);
  return spawnSync(process.execPath, [...nodeFlags, COMMAND, 'check', ...args, 'h.csv'], { cwd, encoding: 'utf8' });
}

it('explains a violation by a model and a map without loading a schema', () => {
  const files = {
    'print-imports.mjs': PRINT_IMPORTS,
    'model.mjs': MODEL,
    'map.mjs': 'export default ({ client, op, ...rest }) => ({ ...rest, process: client, f: op });',
    'h.csv': HISTORY.replace('read,,1', 'read,,2'),
  };
  const args = ['--model', 'model.mjs', '--map', 'map.mjs'];
  const { status, stdout, stderr } = checkWith(files, args, ['--import', './print-imports.mjs']);
  expect({ status, stdout }).toEqual({ status: 1, stdout: expect.stringContaining('(2 operations, ./model.mjs,') });
  const sources = stderr.match(/^file:.*/gm)?.map((url) => readFileSync(new URL(url), 'utf8')) ?? [];
  const countHolding = (text: string): number => sources.filter((source) => source.includes(text)).length;
  expect({ check: countHolding('// cli/check/command.ts'), zod: countHolding('node_modules/zod/') }).toEqual({
    check: 1,
    zod: 0,
  });
});

it.each([
  ['--model', 'export default { init: () => 0 };', /has no valid "step"/],
  ['--model', `export default { init: () => null, step: ${STEP}, equals: Object.is };`, /did you mean "equal"/],
  ['--model', '\nthrow new Error("no");', /file\.mjs:2:\d+: no/],
  ['--model', 'process.exit(0);', /process\.exit\(0\) at file\.mjs:1/],
  ['--map', 'export default () => {\nthrow new Error("no"); };', /file\.mjs:2:\d+: no/],
])('names the mistake in a %s: %s', (flag, source, message) => {
  const { stdout, stderr } = checkWith({ 'file.mjs': source }, [flag, 'file.mjs']);
  expect(stdout + stderr).toMatch(message);
});

it.each([
  { what: 'a short history', calls: 14, overlap: 100 },
  { what: 'a long one', calls: 8000, overlap: 1 },
])('refuses a model that fills the heap on $what', ({ calls, overlap }) => {
  const model = `const kept = [];
    export default {
      init: () => '',
      step: (state, { f, value }) => (kept.push(new Array(1e4).fill(0)), f === 'log' ? (state + value).slice(-30) : undefined),
    };`;
  const rows = Array.from({ length: calls }, (_, at) => `${at},log,${at},,${2 * at},${2 * at + overlap}\n`);
  const files = { 'model.mjs': model, 'h.csv': HISTORY.replace(/\n.*/s, `\n${rows.join('')}0,read,,1,20000,20001\n`) };
  const { status, stdout } = checkWith(
    files,
    ['--model', 'model.mjs', '--memory', '100'],
    ['--max-old-space-size=400'],
  );
  expect({ status, stdout }).toEqual({ status: 4, stdout: expect.stringContaining('too little memory') });
});
