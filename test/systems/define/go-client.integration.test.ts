import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { prepareGoClient } from '../../../systems/define/simulator/go-client.ts';
import type { AnySystem } from '../../../systems/define/system.ts';
import { MachineView } from '../../../world/simulator/servers/view.ts';
import { lacks } from '../../needs.ts';
import { projectWith } from '../../project/projects.ts';

const ECHO = 'package main\nimport "os"\nfunc main() { os.Stdout.WriteString(os.Args[1]) }\n';

async function prepare(source: string, command: readonly string[]) {
  const view = new MachineView({ folder: projectWith({}) });
  const system = { client: { command } } as AnySystem;
  return { view, replaced: await prepareGoClient(system, projectWith({ 'client.go': source }), view) };
}

it.skipIf(lacks('linux', 'go'))('`go run FILE` becomes a compiled program with the same arguments', async () => {
  const { view, replaced = [] } = await prepare(ECHO, ['go', 'run', 'client.go', 'hello']);
  const [program = '', ...args] = replaced;
  expect(execFileSync(view.toRealPath(program), args, { encoding: 'utf8' })).toBe('hello');
});

it.skipIf(lacks('linux', 'go')).each([
  { what: 'a file that does not compile', source: 'package main\nfunc', command: ['go', 'run', 'client.go'] },
  { what: 'a whole package', source: ECHO, command: ['go', 'run', '.'] },
  { what: 'another program', source: ECHO, command: ['python3', 'run', 'client.go'] },
])('the command stays as it is for $what', async ({ source, command }) => {
  expect((await prepare(source, command)).replaced).toBeUndefined();
});
