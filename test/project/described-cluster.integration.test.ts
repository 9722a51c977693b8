/** What YAML can say about a cluster: its members, files, starts, status and admin commands. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AnySystem, Node, Program } from '../../systems/define/system.ts';
import { toTrialSystem } from '../../systems/define/user-system.ts';
import { expandCommand } from '../../systems/define/yaml/placeholders.ts';
import { runProgram } from '../../systems/define/yaml/programs.ts';
import { parseTimeMs } from '../../systems/define/yaml/queries.ts';
import { readYamlSystem } from '../../trial/project/yaml-system.ts';
import { damageFiles } from '../../world/disk/damage.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { lacks } from '../needs.ts';
import { CHECKOUT, edit, inProcessShellIn, projectWith, read, STORE, shellIn } from './projects.ts';

const yaml = (...lines: string[]): string =>
  ['system:', ...lines, 'client: { command: [python3, ./client.py] }'].join('\n  ');
const systemOf = (...lines: string[]) =>
  readYamlSystem(path.join(projectWith({ 'a.yaml': yaml(...lines) }), 'a.yaml')).exported.default as AnySystem;

const nodeWith = (fields: Partial<Node> = {}) =>
  ({
    id: 'n2',
    number: 2,
    nodes: ['n1', 'n2', 'n3'],
    role: '',
    roles: {},
    firstStart: true,
    addressOf: (id, port = 'main') => `${id}:${port}`,
    ...fields,
  }) as Node;
const commandOf = (system: Pick<AnySystem, 'command'> | undefined, fields?: Partial<Node>): string[] =>
  (system?.command?.(nodeWith(fields)) as Program | undefined)?.command.map(String) ?? [];

describe('a start', () => {
  it('lists all nodes, or in a join only the members', () => {
    const system = systemOf(
      'ports: [main, raft]',
      'lists: { all: { each: "{member.number}@{addressOf(member, raft)}", separator: ";" }, seeds: { of: peers, each: [-s, "{member.id}"] } }',
      'command: [store, "{nodes}", "{peers(raft)}", "{lists.all}", "{lists.seeds}"]',
    );
    expect(commandOf(system).join('|')).toBe(
      'store|n1,n2,n3|n1:raft,n3:raft|1@n1:raft;2@n2:raft;3@n3:raft|-s|n1|-s|n3',
    );
    expect(commandOf(system, { joins: ['n2', 'n3'] }).join('|')).toBe('store|n2,n3|n3:raft|2@n2:raft;3@n3:raft|-s|n3');
  });

  it.each([
    [{ number: 1 }, 'true new false off b'],
    [{ syncsMatter: true }, 'true new true on f'],
    [{ number: 1, firstStart: false }, 'false old false off r'],
    [{ number: 1, joins: ['n1'] }, 'true new false off j'],
  ])('with %j gets the arguments of its kind', (fields, words) => {
    const system = systemOf(
      'command: ["{firstStart}", "{firstStart(new, old)}", "{syncsMatter}", "{syncsMatter(on, off)}"]',
      'starts: { bootstrap: { arguments: [b] }, first: { arguments: [f] }, restart: { arguments: [r] }, join: { arguments: [j] } }',
      'admin: { remove: { command: [ctl] } }',
    );
    expect(commandOf(system, fields).join(' ')).toBe(words);
  });

  it("writes a role's files, which flip spares, and keeps what the server has made of them", async () => {
    const { roles } = systemOf(
      'lists: { dbs: { of: db, each: "{member.id}" } }',
      'command: [store]',
      'roles: { db: { count: 2 }, web: { clients: true, files: { conf/a: "{lists.dbs}", b: "{firstStart}" } } }',
    );
    const directory = scratchDirectory();
    const node = { directory, roles: { db: ['db1', 'db2'] } };
    const texts = () => [read(directory, 'conf/a'), read(directory, 'b')];
    const flip = () => damageFiles(directory, { truncate: false, block: 0, bit: 0 });
    commandOf(roles?.web, node);
    expect(texts()).toEqual(['db1,db2', 'true']);
    expect(await flip()).toMatchObject({ damaged: false });
    writeFileSync(path.join(directory, 'conf/a'), 'state');
    commandOf(roles?.web, { ...node, firstStart: false });
    expect(texts()).toEqual(['state', 'false']);
    expect(await flip()).toMatchObject({ file: 'conf/a' });
  });

  it('runs a script from its files', () => {
    const system = systemOf('files: { go: "#!/bin/sh\\necho {id}" }', 'command: [./go]');
    const [file = ''] = commandOf(system, { id: 'n2', directory: scratchDirectory() });
    expect(String(execFileSync(file))).toBe('n2\n');
  });

  it('runs the setup only without data, with any value as one argument', async () => {
    const system = systemOf(
      'options: { x: a }',
      'setup: [printf, "<%s>", "{options.x}"]',
      'command: [printf, "[%s]", "{options.x}"]',
    );
    const values = fc.string({ unit: fc.constantFrom(...' "\'$*\\1') });
    await fc.assert(
      fc.property(values, fc.boolean(), (x, firstStart) => {
        const [file = '', ...words] = commandOf(system, { firstStart, options: { x } });
        expect(String(execFileSync(file, words))).toBe(`${firstStart ? `<${x}>` : ''}[${x}]`);
      }),
      { numRuns: 20 },
    );
  });
});

describe('a value with shell syntax', () => {
  const fill = (line: string, x: string) =>
    expandCommand(line.replace('X', '{options.x}').split(' '), { node: nodeWith({ options: { x, shell: 'sh' } }) });

  it.each([
    'su db -c X',
    'su -lc X db',
    '/bin/su --command=X',
    'runuser db -c X',
    'flock f -c X',
    'env -S X',
    'sudo bash -c -o pipefail X',
    'fish -c X',
    '{options.shell} -c X',
  ])('is refused in %s, where a plain one works', (line) => {
    expect(() => fill(line, 'a; b')).toThrow('{options.x} must not become shell text');
    expect(fill(line, '/a/b:1').join(' ')).toContain('/a/b:1');
  });

  it.each([
    'sh -c script sh X',
    'su db -c script sh X',
    'postgres -c X',
    'runuser -u db -- postgres -c X',
    'sh ./start.sh X',
    'store watch X',
    'store script -c X',
  ])('is an argument in %s', (line) => {
    expect(fill(line, 'a; b').at(-1)).toBe('a; b');
  });

  it('is refused in a file only if a shell runs it', () => {
    const start = (program: string) => () =>
      commandOf(systemOf('options: { x: a }', 'files: { f: "{options.x}" }', `command: [${program}, f]`), {
        directory: scratchDirectory(),
        options: { x: 'a; b' },
      });
    for (const program of ['bash, -e', 'sh, -c, ". ./f"', `bash, -c, 'set -a;source "$PWD/f";store'`])
      expect(start(program)).toThrow('must not become shell text');
    expect(start('sh, -c, "exec store f"')).not.toThrow();
    expect(start('store')).not.toThrow();
  });
});

describe('a program', () => {
  it('gives a status by patterns, or in JSON', async () => {
    const statusOf = (fields: string, id = 'n2') =>
      systemOf('command: [store]', `status: { ${fields} }`).status?.(nodeWith({ id }));
    const patterns = String.raw`command: [echo, "lead=n2 t=7 s.1 s.n2"], leader: "lead={id}", term: 't=(\d+)', members: 's\.(\w+)'`;
    expect(await statusOf(patterns)).toEqual({ role: 'leader', term: 7, members: ['n1', 'n2'] });
    expect(await statusOf(patterns, 'n1')).toMatchObject({ role: 'follower' });
    expect(await statusOf(`command: [echo, '{"role": "leader"}']`)).toEqual({ role: 'leader' });
    await expect(statusOf('command: [echo, master]')).rejects.toThrow('give "leader" a pattern');
  });

  it.each(['1700000000.25', '{"pid":7,"now":1700000000250}', '1700000000250000000', '2023-11-14 22:13:20.25+00'])(
    'tells the time as %s',
    async (text) => {
      expect(await systemOf('command: [store]', `time: { command: [echo, '${text}'] }`).time?.(nodeWith())).toBe(
        1_700_000_000_250,
      );
    },
  );

  it('tells no time with another number', () => expect(() => parseTimeMs('42')).toThrow('neither a Unix time'));

  it.each(['add', 'remove', 'transfer'] as const)('of admin.%s knows both nodes', async (name) => {
    const programs = ['add', 'remove', 'transfer'].map(
      (one) => `${one}: { command: [echo, ${one}, "{id}", "{member.port}"] }`,
    );
    const { admin } = systemOf('command: [store]', `admin: { ${programs} }`);
    expect(await admin?.[name]?.(nodeWith(), nodeWith({ port: 7 }))).toBe(`${name} n2 7\n`);
  });

  it('that hangs is ended', async () => {
    await expect(runProgram({ command: ['sleep', '60'] }, { node: nodeWith() }, '.', 20)).rejects.toThrow(
      'did not end',
    );
  });
});

it.each([
  ['files:\n    a: |\n      x\n      {prot}', /:6: system.files.a: unknown placeholder \{prot\}; available: id,/],
  ['files: { ../a: x }', /:3: .*inside the node's directory/],
  ['version: "{options.build}"', /:3: system.version: unknown placeholder/],
  ['setup: [x, "{peers(raft)}"]', /has no port "raft"; available: main/],
  ['setup: [x, "{member.id}"]', /unknown placeholder \{member.id\}/],
  ['lists: { a: { each: "{member.port}" } }', /system.lists.a.each: unknown placeholder/],
  ['lists: { a: { each: x, of: all } }', /unknown group "all"; available: nodes, peers/],
  ['lists: { a: { each: [x] } }\n  setup: ["-{lists.a}"]', /:4: .*must be a whole word/],
  ['status: { http: /s, port: api }', /system.status.port: .*no port "api"/],
  ['status: { http: /s, leader: "(" }', /system.status.leader: Invalid regular expression/],
  ['time: {}', /name one of http and command/],
  ['join: { command: [sh, -c, "ctl {port}"] }', /must not become shell text/],
  ['afterHealing: { command: ["{x}"] }', /system.afterHealing.command.0: unknown placeholder/],
  ['admin: { add: { command: [x] } }', /"add" needs "remove"/],
  ['starts: { join: {} }', /use "bootstrap" and "first"/],
  ['starts: { frist: {} }', /did you mean "first"/],
])('names the mistake in %j', (line, message) => expect(() => systemOf('command: [store]', line)).toThrow(message));

it('members that are written out fix the size, but a primary does not', async () => {
  const all = 'command: [store, "{addressOf(n1)},{addressOf(n2)},{addressOf(n3)}"]';
  expect(toTrialSystem(systemOf(all), '.').size.isFixed).toBe(true);
  expect(toTrialSystem(systemOf('command: [store, "{addressOf(n1)}"]'), '.').size.isFixed).toBe(false);
  expect(await inProcessShellIn(projectWith({ 'ordeal.yaml': yaml(all) }))('run --nodes 5', 64)).toContain(
    '--nodes: the system writes out its members (n1, n2, n3)',
  );
});

it.skipIf(lacks('python3'))('a trial prepares a role, joins its nodes, and runs afterHealing', async () => {
  const step = (words: string) => `{ command: [sh, -c, 'echo "$0" >> steps', "${words}"] }`;
  const root = projectWith({
    ...STORE,
    'client.py': read(CHECKOUT, 'examples/clients/client.py'),
    'ordeal.yaml': yaml(
      'options: { build: old }',
      'version: "build-{options.build}"',
      'command: [node, ./store.mjs, --id, "n{number}", --port, "{port}", --peers, "{peers}", --data, "{directory}"]',
      'ready: { output: listens }',
      'status: { command: [echo, Candidate], leader: Leader }',
      `roles: { db: { count: 3, prepare: ${step('prepare {id}')}, join: ${step('{id} joins {member.id}')} } }`,
      `afterHealing: ${step('healed')}`,
    ),
  });
  const out = await inProcessShellIn(root)(
    'run --faults none --time 1s --rate 200 --keys 1 --op-timeout 5s --set build=new',
    0,
  );
  expect(read(root, 'steps')).toBe('prepare db1\ndb2 joins db1\ndb3 joins db1\nhealed\n');
  expect(read(root, /\S+\.html/.exec(out)?.[0] ?? '')).toContain('build-new');
  expect(await inProcessShellIn(root)('logs latest', 0)).toContain('not leading');
});

describe('the example of', () => {
  it.skipIf(lacks('etcd', 'etcdctl', 'python3'))('etcd removes a member and takes it back', async () => {
    const root = projectWith({});
    const ordeal = inProcessShellIn(root);
    await ordeal('init --example etcd', 0);
    // etcd also tells its version on the peers' port.
    edit(root, 'etcd.yaml', 'http: /version', 'http: /version, port: peer');
    const line = 'run --system ./etcd.yaml --faults membership --time 4s --rate 60 --seed 1';
    const { code, out, err } = await ordealInProcess(root, ...line.split(' '));
    // etcd 3.4 panics if a member is asked for its status between its removal and its exit.
    expect(`${code} ${out}${err}`).toMatch(/^0 .*took effect|^1 .*failed\s+to\s+find\s+local\s+ID/s);
  });

  it.skipIf(lacks('zookeeper', 'kazoo', 'namespaces'))('ZooKeeper forms a cluster from its templates', async () => {
    const root = projectWith({});
    await inProcessShellIn(root)('init --example zookeeper', 0);
    expect(
      await shellIn(root)(
        'run --system ./zookeeper.yaml --faults none --time 2s --rate 100 --op-timeout 5s --verbose',
        0,
      ),
    ).toContain('leader change');
  });
});
