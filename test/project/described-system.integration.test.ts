/** A system that ordeal.yaml describes itself. */

import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { AnySystem, Node } from '../../systems/define/system.ts';
import { parseConfig } from '../../trial/project/config-file.ts';
import { readYamlSystem } from '../../trial/project/yaml-system.ts';
import { lacks } from '../needs.ts';
import { saveProcessState } from '../process-state.ts';
import { inProcessShellIn, projectWith, read } from './projects.ts';

const CLIENT = 'client: { command: [python3, ./client.py] }';
const buildSystemYaml = (...lines: string[]): string =>
  `system:\n${[...lines, CLIENT].map((line) => `  ${line}\n`).join('')}`;

it('each placeholder stays inside its argument, whatever its value', () => {
  const words = '[./store, {port}, "--to={options.to}", "{peers}", "{{port}}", "$'.concat('{HOME}", 1.5, \'{"a":1}\']');
  const root = projectWith({ 'a.yaml': buildSystemYaml('options: { to: x }', `command: ${words}`) });
  const system = readYamlSystem(path.join(root, 'a.yaml')).exported.default as AnySystem;
  const node = { port: 7, ports: {}, peers: ['a:1', 'b:2'], options: { to: 'x; rm {port} $&' } } as unknown as Node;
  expect(system.command?.(node)).toMatchObject({
    command: ['./store', '7', '--to=x; rm {port} $&', 'a:1,b:2', '{port}', '$'.concat('{HOME}'), '1.5', '{"a":1}'],
  });
});

it.each([
  ['command: [./store, "{prot}"]', /ordeal.yaml:2: system.command.1: unknown placeholder \{prot\}; available: id,/],
  ['command: [./store, "{options.x}"]', /unknown placeholder \{options.x\}/],
  ['command: [sh, -ec, "./store {port}"]', /:2: .*must not become shell text/],
  ['command: ./store --port 1', /:2: system.command: must be a list of words/],
  ['command: [./store, {host}:{port}]', /:2: system.command.1: .*in quotes/],
  ['command: [./store, --port={port}]', /:2: invalid YAML.*in quotes/],
  ['comand: [./store]', /:2: system: unknown key "comand" \(did you mean "command"/],
  ['command: [python3 store.py]', /separate its words with commas/],
  ['nodes: 3', /needs one of command, roles and urls/],
  [
    'roles: { web: { command: [./web, "{addressOf(db)}"] } }',
    /system.roles.web.command.1: there is no node "db"; there are: web/,
  ],
  ['roles: { web: { command: [./web], cont: 2 } }', /unknown key "cont" \(did you mean "count"/],
])('names the mistake in %s', (line, message) =>
  expect(() => parseConfig(buildSystemYaml(line), 'ordeal.yaml')).toThrow(message),
);

for (const [language, program] of [
  ['python', 'python3'],
  ['go', 'go'],
  ['java', 'javac'],
] as const)
  it.skipIf(lacks(program))(`the client that init writes in ${language} runs against the toy store`, async () => {
    onTestFinished(saveProcessState());
    // The optimising compiler would take longer than the trial.
    process.env.JAVA_TOOL_OPTIONS = '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC';
    const root = projectWith({});
    const ordeal = inProcessShellIn(root);
    await ordeal(`init --client ${language}`, 0);
    expect(
      await ordeal('run --faults none --nodes 1 --time 1s --rate 100 --keys 1 --op-timeout 5s --seed 1', 0),
    ).toContain('PASS');
    if (language !== 'python') return;
    expect(await ordeal('init', 0)).toContain('tests the system that it describes');
    expect(read(root, 'ordeal.yaml')).toContain('./client.py');
  });
