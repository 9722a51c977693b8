/** Which models and maps `check` loads without the whole program, and that their mistakes read the same either way. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../../history/scratch.ts';
import { COMMAND } from '../command.ts';

const HISTORY = 'client,op,value,result,start,end\n0,write,1,,0,1\n1,read,,1,2,3\n';
const STEP =
  "(state, { f, value }, result) => (f === 'write' ? value : (result ?? state) === state ? state : undefined)";
/** Prints the program that calls the model. */
const INIT = "() => (console.error(/fast-start/.test(new Error().stack) ? 'fast' : 'whole'), null)";
const MODEL = `export default { init: ${INIT}, step: ${STEP} };`;

function checkWith(files: { readonly [name: string]: string }, args: string[], nodeFlags: string[] = []) {
  const cwd = scratchDirectory();
  for (const [name, text] of Object.entries({ 'h.csv': HISTORY, ...files })) writeFileSync(join(cwd, name), text);
  return spawnSync(process.execPath, [...nodeFlags, COMMAND, 'check', ...args, 'h.csv'], { cwd, encoding: 'utf8' });
}

it.each([
  { what: 'a model and a map', program: 'fast', model: MODEL },
  {
    what: 'imports of Node and of plain files',
    program: 'fast',
    model: `import 'node:os'; import './map.mjs'; ${MODEL}`,
  },
  { what: 'an import of Ordeal', program: 'whole', model: `import { NotDone } from 'ordeal'; ${MODEL}` },
])('$what: the $program program', ({ program, model }) => {
  const files = {
    'model.mjs': model,
    'map.mjs': 'export default ({ client, op, ...rest }) => ({ ...rest, process: client, f: op });',
  };
  const { status, stdout, stderr } = checkWith(files, ['--model', 'model.mjs', '--map', 'map.mjs']);
  expect({ status, program: stderr.split('\n')[0] }).toEqual({ status: 0, program });
  expect(stdout).toContain('(2 operations, ./model.mjs,');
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
