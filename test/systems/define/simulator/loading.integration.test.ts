/**
 * What the agent loads, and how. The command runs these trials, because Vitest would load a system file its own way.
 */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import * as library from '../../../../index.ts';
import { compiledPath, ordealDirectory } from '../../../../runtime/compiled.ts';
import * as agentLibrary from '../../../../systems/define/simulator/agent/library.ts';
import { SERVERS } from '../../../../systems/servers.ts';
import { ordealIn } from '../../../cli/command.ts';
import { lacksPtrace } from '../../../needs.ts';
import { createTemporaryFolder } from '../../maelstrom/simulator/simulation.ts';
import { writeProject } from './projects.ts';

const folder = createTemporaryFolder();

it('the agent holds no real path, and needs no package but the drivers', () => {
  const code = readFileSync(compiledPath('agent.cjs'), 'utf8');
  const packages = Array.from(code.matchAll(/\brequire\("(?!node:)(.+?)"\)/g), ([, name]) => name);
  expect(new Set(packages)).toEqual(new Set(SERVERS.map(({ driver }) => driver)));
  expect(code.includes(`${ordealDirectory()}/`)).toBe(false);
  expect(/^\/\/ (\.\.|checker)\//m.test(code)).toBe(false);
});

it('a system file can import every name of the library', () =>
  expect(Object.keys(agentLibrary).sort()).toEqual(Object.keys(library).sort()));

const TYPESCRIPT = {
  'system.ts': `import { defineSystem } from 'ordeal';
    import './parts';
    import { fail } from '@own/fail';
    export default defineSystem({ name: 'store', command: fail, client: () => ({}) });`,
  'parts/fail.ts': `import { readFileSync } from 'node:fs';
    import 'ordeal/checker';
    import one from 'numbers/one';
    import two from './two.json';
    enum More { three = 3 }
    export function fail(): never {
      throw new Error([one, two, More.three, readFileSync(new URL('four', import.meta.url))].join());
    }`,
  'parts/two.json': '2',
  'package.json': '{ "type": "module" }',
  'parts/index.ts': 'export {};',
  'parts/four': '4',
  'node_modules/numbers/one.js': 'module.exports = 1;',
  'tsconfig.json': '{ "compilerOptions": { "paths": { "@own/*": ["./parts/*"] } } }',
};
const MIXED = {
  'system.mjs': `import { fail } from './fail.ts';
    export default { name: 'store', command: fail, client: () => ({}) };`,
  'fail.ts': `enum Code { three = 3 }
    export function fail(): never { throw new Error('code ' + Code.three); }`,
};
const COMMON_JS = {
  'system.cjs': `module.exports = { name: 'store', command: require(__dirname + '/fail'), client: () => ({}) };`,
  'fail.js': `module.exports = () => { throw new Error('no'); };`,
};

describe.skipIf(await lacksPtrace())('the agent loads', () => {
  it.each([
    ['TypeScript', TYPESCRIPT, / parts\/fail.ts:7:\d+: 1,2,3,4/],
    ['JavaScript that imports TypeScript', MIXED, / fail.ts:2:\d+: code 3/],
    ['CommonJS', COMMON_JS, / fail.js:1:\d+: no/],
  ])('%s with its imports, and knows its lines', async (_, files, words) => {
    const file = writeProject(folder, files, 'a project ');
    const ran = await ordealIn(path.dirname(file), 'run', '--system', file, '--world', 'simulator', '--json');
    expect(ran.code).toBe(4);
    expect(ran.out + ran.err).toEqual(expect.stringMatching(words));
  });
});
