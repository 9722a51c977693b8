import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { TrialRow } from '../../../history/store/stored-trial.ts';
import { loadTrial } from '../../../trial/project/recorded.ts';
import { filesOf } from '../../../trial/spec/definitions.ts';
import { ordealIn } from '../../cli/command.ts';
import { addFile, ownSpec } from '../../own-definitions.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-files-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function file(name: string, text: string): string {
  writeFileSync(path.join(folder, name), text);
  return path.join(folder, name);
}

const load = (spec: object, recorded: object) =>
  loadTrial({ directory: folder }, { spec, provenance: { files: [recorded] } } as unknown as TrialRow);

const ORDERS = `
import type { Workload } from 'ordeal';
export default {
  name: 'orders',
  model: 'queue',
  next: ({ client, count, draw }) => (draw(2) ? { f: 'dequeue' } : { f: 'enqueue', value: \`\${client}.\${count}\` }),
} satisfies Workload;
`;

describe("a user's file", () => {
  it('is a system, a workload or a model that specs can name from then on', async () => {
    const name = file('orders.ts', ORDERS);
    expect(() => ownSpec({ seed: 1, workload: name })).toThrow(/is a file, and a spec alone may not run code/);
    const sha256 = (await addFile('workload', name))?.sha256;
    const spec = ownSpec({ seed: 1, workload: name });
    expect(filesOf(spec)).toEqual([{ role: 'workload', name, path: name, sha256 }]);
    // No files are left next to it.
    expect(readdirSync(folder).filter((entry) => entry.startsWith('.'))).toEqual([]);
  });

  it.each([
    ['empty.js', 'export const a = 1;', /the system .*empty\.js: it has no "export default"/],
    [
      'dumb.js',
      "export default { name: 'a' };",
      /the system .*dumb\.js: its default export has no valid "client": must be/,
    ],
  ])('that is invalid is rejected with a line number: %s', async (name, text, message) => {
    await expect(addFile('system', file(name, text))).rejects.toThrow(message);
  });

  it.each([
    ['broken.ts', 'export default {\n  name: +* 2 };', 'the system broken.ts:2:9: Unexpected "*"'],
    ['broken.js', 'export default {\n  name: +* 2 };', "the system broken.js:2: Unexpected token '*'"],
    [
      'throws.ts',
      'let a: any;\n\nexport default a.b;',
      'the system throws.ts:3:18: Cannot read properties of undefined',
    ],
    ['lost.js', "import x from './nowhere.js';", 'the system ./lost.js: Cannot find module'],
  ])('that cannot be loaded ends the command with a line number: %s', async (name, text, message) => {
    file(name, text);
    const { code, err } = await ordealIn(folder, 'run', '--system', `./${name}`);
    expect({ code, err }).toEqual({ code: 64, err: expect.stringContaining(message) });
  });

  it('that is missing is refused by name', async () => {
    await expect(addFile('model', './nowhere.ts')).rejects.toThrow('the model ./nowhere.ts: there is no such file');
  });

  it('is reported if it has changed since the trial was recorded', async () => {
    const name = file('model.js', 'export default { init: () => 0, step: (state) => state };');
    const recorded = { role: 'model', name, path: name, sha256: 'that of something else' };
    expect((await load({ system: 'raft', model: name }, recorded)).changes).toEqual([
      { of: 'model', text: `the model ${name} has changed since the trial was recorded` },
    ]);
  });

  it('named by an imported trial is not loaded, because it no longer has a path', async () => {
    const recorded = { role: 'system', name: './evil.js', sha256: 'abc' };
    await expect(load({ system: './evil.js' }, recorded)).rejects.toThrow('--system ./evil.js');
    expect(() => ownSpec({ seed: 1, system: './evil.js' })).toThrow(/is a file/);
  });
});
