/** Whatever a user has written and Ordeal does not use is named. */

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { listCoverageGaps } from '../../reports/trial/coverage.ts';
import { buildOptionsSchema } from '../../systems/define/options.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { ordealIn } from '../cli/command.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { addFile, addWorkload, ownSpec } from '../own-definitions.ts';

function fileWith(name: string, text: string): string {
  const file = path.join(scratchDirectory(), name);
  writeFileSync(file, text);
  return file;
}

const NODE = `export default {
  name: 'one', nodes: 1, operations: ['read', 'write', 'compareAndSet'],
  start: (host, values = new Map()) => ({
    request: ({ f, key, value }, reply) => reply.ok(f === 'read' ? values.get(key) : values.set(key, value)),
  }),
};`;

async function verdictOf(names: readonly string[]) {
  const system = fileWith('node.mjs', NODE);
  const workload = names.join('-');
  await addFile('system', system);
  addWorkload(workload, {
    name: workload,
    model: 'register',
    next({ draw, unique }) {
      const f = names[draw(names.length)] as string;
      return { f, key: 'k', value: f === 'write' ? unique('k') : null };
    },
  });
  const spec = ownSpec({ seed: 1, world: 'simulator', system, workload, faults: [], timeMs: 1000 });
  return (await simulateTrial(spec)).verdict;
}

it('a pass names the operations without a method, and the methods without an operation', async () => {
  const { outcome, coverage, model } = await verdictOf(['read', 'write', 'cas']);
  expect(outcome).toBe('pass');
  expect(coverage && listCoverageGaps(coverage, 1, model).map(({ text }) => text)).toEqual(
    expect.arrayContaining(['untested methods: compareAndSet, cas (the client lacks it)']),
  );
});

it('a trial is vacuous if all its reads were skipped', async () =>
  expect(await verdictOf(['get', 'write'])).toMatchObject({
    outcome: 'vacuous',
    reasons: [expect.stringContaining('no method for the workload\'s "get"')],
  }));

it("a system's misplaced fields, and a hook without its counterpart, get warnings", async () => {
  const file = fileWith('s.mjs', "export default { name: 's', client() {}, hooks: {}, pause() {} };");
  const { err } = await ordealIn(path.dirname(file), 'run', '--system', file, '--nodes', '0');
  expect(err).toContain('"hooks" is ignored; kill, restart');
  expect(err).toContain('"pause" is ignored; it needs "resume" too');
});

function runWithOperations(operations: string) {
  const next = "next({ key }) { return { f: this.operations && 'read', key: key() }; }";
  const file = fileWith(
    'w.mjs',
    `export default { name: 'w', model: 'register', operations: ${operations}, ${next} };`,
  );
  const line = 'run --workload ./w.mjs --world simulator --time 1s --faults none --json';
  return ordealIn(path.dirname(file), ...line.split(' '));
}

it.each([
  '{ read: { weight: 3 } }',
  "{ get: { readOnly: true }, touch: 'key' }",
  "{ put: { argumnet: 'value' } }",
  "{ peek: { args: { other: 'key' } } }",
  "{ move: { argument: { to: 'key' }, note: 'moves' } }",
  '{ get: { readonly: true } }',
])('a slip in declarations is refused: %s', async (slip) =>
  expect((await runWithOperations(slip)).err).toContain('has no valid "operations.'),
);

it('a YAML file that is only the system says which of its settings are set aside', async () => {
  const file = fileWith('s.yaml', 'system: { name: s }\nset: { reads: copy }\n');
  const { err } = await ordealInProcess(path.dirname(file), 'run', '--system', './s.yaml');
  expect(err).toContain('sets aside its "set"');
});

it('a flag can choose among listed booleans and numbers', () => {
  const schema = buildOptionsSchema({ stale: [false, true], copies: [3, 5] } as never);
  expect(schema.parse({ stale: 'true', copies: '5' })).toEqual({ stale: true, copies: 5 });
  expect(schema.safeParse({ copies: '4' }).success).toBe(false);
});
