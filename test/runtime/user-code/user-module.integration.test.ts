import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { compiledPath } from '../../../runtime/compiled.ts';

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'ordeal-user-module-'));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Imports a file as the compiled program does, in a folder without package.json, and returns its default export. */
function loadExport(file: string, text: string): unknown {
  writeFileSync(path.join(directory, file), text);
  const program = `
    const { importUserModule } = await import(${JSON.stringify(pathToFileURL(compiledPath('user-module.mjs')).href)});
    const { HistoryError } = await import(${JSON.stringify(pathToFileURL(compiledPath('index.mjs')).href)});
    const module = await importUserModule(process.argv[1]);
    console.log(JSON.stringify({ ...module.default, isOurs: module.HistoryError === HistoryError }));`;
  const command = ['--input-type=module', '--eval', program, path.join(directory, file)];
  return JSON.parse(execFileSync(process.execPath, command, { encoding: 'utf8' }));
}

it('a user’s JavaScript may import the program that runs it, from a folder where nothing is installed', () => {
  const text = `
    import { HistoryError } from 'ordeal';
    import { casRegister } from 'ordeal/checker';
    export { HistoryError };
    export default { model: casRegister().name };`;
  expect(loadExport('system.js', text)).toEqual({ model: 'cas-register', isOurs: true });
});

it('a user’s TypeScript may import it too, even with syntax that needs compiling', () => {
  writeFileSync(path.join(directory, 'port.ts'), 'export const port: number = 5;');
  const text = `
    import { HistoryError } from 'ordeal';
    import { port } from './port.ts';
    enum Level { High = 3 }
    export { HistoryError };
    export default { level: Level.High as number, port };`;
  expect(loadExport('system.ts', text)).toEqual({ level: 3, port: 5, isOurs: true });
});

it.each([
  ['plain.mjs', 'module.ts', "import { Port } from './module.ts'; export default { port: Port.First };"],
  ['plain.mjs', 'common.ts', "import all from './common.ts'; export default { port: all.Port.First };"],
  ['plain.cjs', 'common.cts', "const { Port } = require('./common.cts'); exports.port = Port.First;"],
  ['typed.cts', 'common.cts', "const { Port } = require('./common.cts'); exports.port = Port.First;"],
])('%s may import %s, whose syntax needs compiling', (file, helper, text) => {
  const exported = helper.startsWith('common') ? 'module.exports = { Port };' : 'export { Port };';
  writeFileSync(path.join(directory, helper), `enum Port { First = 5 }\n${exported}`);
  expect(loadExport(file, text)).toMatchObject({ port: 5 });
});
