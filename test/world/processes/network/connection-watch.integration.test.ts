import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { wrapInReaper } from '../../../../world/processes/supervisor/reaper.ts';
import { COMMAND } from '../../../cli/command.ts';
import { lacks } from '../../../needs.ts';
import { AS_ORDINARY_USER, createSetuidProgram } from '../../../ordinary-user.ts';
import { projectWith } from '../../../project/projects.ts';

it.skipIf(lacks('linux', 'perl')).each([
  { word: 'sudoku', logged: 'n1 watched\n' },
  { word: '/usr/bin/sudo', logged: 'n1 hidden\n' },
])('a command that names $word is logged as $logged', ({ word, logged }) => {
  const log = path.join(projectWith({}), 'log');
  const { command, env } = wrapInReaper({ command: ['true', word], env: process.env }, { node: 'n1', log });
  const [program = '', ...args] = [...AS_ORDINARY_USER, ...command];
  spawnSync(program, args, { env, stdio: ['ignore', 'ignore', 'inherit', 'pipe'] });
  expect(readFileSync(log, 'utf8')).toBe(logged);
});

/** Runs a trial of two correct nodes, whose start script first runs `check`. */
function runAfter(
  check: string,
  faults = 'partition',
  moreFlags = '--verbose',
): { readonly status: number | null; readonly stdout: string } {
  const cwd = projectWith({
    'store.mjs': `import { connect, createServer } from 'node:net';
      const [port, peer] = process.argv.slice(2);
      createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(port, '127.0.0.1');
      setInterval(() => connect(peer.split(':')[1], '127.0.0.1').on('error', () => {}).end('hello').resume(), 50);`,
    'system.mjs': `const values = new Map();
      export default {
        name: 'privileged',
        nodes: 2,
        command: ({ port, peers, directory }) => ['sh', '-ec', ${JSON.stringify(`${check}; exec node $2 $3 $4`)},
          'start', directory, './store.mjs', port, peers[0]],
        client: () => ({ read: (key) => values.get(key) ?? null, write: (key, value) => void values.set(key, value) }),
      };`,
  });
  const flags = `run --system ./system.mjs --faults ${faults} --time 2s --seed 1 ${moreFlags}`.split(' ');
  const [program = '', ...args] = [...AS_ORDINARY_USER, process.execPath, COMMAND, ...flags];
  return spawnSync(program, args, { cwd, encoding: 'utf8' });
}

it.skipIf(lacks('linux', 'perl'))('starts a node that must gain privileges, and names it among the gaps', () => {
  const { status, stdout } = runAfter(
    'mkdir "$1/data"; if grep -q "NoNewPrivs:.1" /proc/self/status; then echo "db://ann:tulip-$((40 + 2))@host: Permission denied"; exit 1; fi',
  );
  expect(stdout.replace(/\s+/g, ' ')).toContain('could not watch every connection of n1 and n2');
  expect(stdout.replace(/\s+/g, ' ')).toContain('failed to start twice ("db://ann:');
  expect(stdout).not.toContain('tulip-42');
  expect(stdout).toContain('No node restarted');
  expect(status).toBe(0);
});

it.skipIf(lacks('linux', 'perl')).each(['index out of range', 'lock: Permission denied'])(
  'does not pass a node whose first start fails just once, with "%s"',
  (message) => {
    const { status, stdout } = runAfter(`if mkdir "$1.tried"; then echo "${message}"; exit 1; fi`);
    expect(stdout.replace(/\s+/g, ' ')).toContain(message);
    expect(status).toBe(4);
  },
);

it.skipIf(lacks('linux', 'perl'))('does not pass a node that crashes twice after a warning about privileges', () => {
  const crash = 'echo "cache: Permission denied"; kill -ABRT $$';
  expect(runAfter(`if mkdir "$1.1" || mkdir "$1.2"; then ${crash}; fi 2>/dev/null`).status).toBe(4);
});

const python = (code: string): string => `python3 -c 'import ctypes, os, socket, sys; ${code}'`;
/** This is PR_SET_DUMPABLE. As after a change of user, the watch can no longer read the process. */
const FORBID_DEBUGGING = 'ctypes.CDLL(None).prctl(4, 0)';

/** A shell command that runs a setuid program, and fails without a word unless that could gain privileges. */
function buildSetuidCheck(launcher = ''): string {
  const program = path.join(projectWith({}), 'setuid');
  createSetuidProgram(program);
  return `{ ${launcher} '${program}' --help >/dev/null; grep -q "NoNewPrivs:.0" /proc/self/status; }`;
}

it.skipIf(lacks('linux', 'perl'))('starts a node that needs setuid, and does not say so', () => {
  const { status, stdout } = runAfter(buildSetuidCheck());
  expect(stdout.replace(/\s+/g, ' ')).toContain('could not watch every connection of n1 and n2');
  expect(status).toBe(0);
});

it.skipIf(lacks('linux', 'perl'))('starts a node that needs setuid only to create its files', () => {
  expect(runAfter(`if mkdir "$1/data"; then ${buildSetuidCheck()}; fi`).status).toBe(0);
});

it.skipIf(lacks('linux', 'perl')).each([
  { when: 'in each trial', isShared: false },
  { when: 'on this machine', isShared: true },
])('does not pass a node that runs a setuid program, and fails twice $when', ({ isShared }) => {
  const mark = isShared ? `${projectWith({})}/$(basename "$1")` : '$1';
  const fail = `if mkdir "${mark}.1" || mkdir "${mark}.2"; then echo "index out of range"; exit 1; fi 2>/dev/null`;
  const { status, stdout } = runAfter(`${buildSetuidCheck()} || true; ${fail}`);
  expect(stdout.replace(/\s+/g, ' ')).toMatch(/index out of range.*started without them/);
  expect(status).toBe(2);
});

it.skipIf(lacks('linux', 'perl'))(
  'does not pass a node that needs setuid, if the second start of the system fails',
  () => {
    const lock = `mkdir "${projectWith({})}/$(basename "$1")" || { echo "locked"; exit 1; }`;
    const { status, stdout } = runAfter(`${buildSetuidCheck()}; ${lock}`);
    expect(stdout.replace(/\s+/g, ' ')).toMatch(/again to confirm.*locked/);
    expect(status).toBe(2);
  },
);

it.skipIf(lacks('linux', 'perl')).each([
  { what: 'always complains of privileges', check: 'echo "mlock: Operation not permitted"; mkdir "$1.started"' },
  { what: 'aborts after a complaint', check: 'mkdir "$1.started" || { echo "Permission denied"; kill -ABRT $$; }' },
  { what: 'only mentions privileges', check: 'mkdir "$1.started" || { echo "loaded users and privileges"; exit 1; }' },
])('blames a node that fails at a restart, and $what', ({ check }) => {
  expect(runAfter(check, 'partition,kill').status).toBe(1);
});

it.skipIf(lacks('linux', 'perl'))('starts a node that waits for setuid instead of exiting', () => {
  const wait = `until ${buildSetuidCheck()}; do echo 'Permission denied'; sleep 1; done`;
  const { status, stdout } = runAfter(wait, 'partition', '--start-time 5s');
  expect(stdout.replace(/\s+/g, ' ')).toContain('failed to start twice ("Permission denied")');
  expect(status).toBe(0);
});

it.skipIf(lacks('linux', 'perl'))('does not pass a node that hangs twice after it ran a setuid program', () => {
  const hang = 'if mkdir "$1.1" || mkdir "$1.2"; then sleep 100; fi 2>/dev/null';
  const { status, stdout } = runAfter(`${buildSetuidCheck()} || true; ${hang}`, 'partition', '--start-time 5s');
  expect(stdout.replace(/\s+/g, ' ')).toContain('kept it from gaining privileges');
  expect(status).toBe(4);
});

it.skipIf(lacks('linux', 'perl'))('does not blame a node that waits for setuid only when it restarts', () => {
  const wait = `mkdir "$1.started" || until ${buildSetuidCheck()}; do sleep 1; done`;
  const { status, stdout } = runAfter(wait, 'partition,kill', '--recovery-time 5s --start-time 10s');
  expect(stdout.replace(/\s+/g, ' ')).toMatch(/kept n\d.* from gaining privileges/);
  expect(status).toBe(4);
});

it.skipIf(lacks('linux', 'perl')).each(['kill -ABRT $$', 'exit 134'])(
  'does not pass a node that twice runs a setuid program and then %s',
  (abort) => {
    const crash = `if mkdir "$1.1" || mkdir "$1.2"; then ${abort}; fi 2>/dev/null`;
    expect(runAfter(`${buildSetuidCheck()} || true; ${crash}`).status).toBe(4);
  },
);

it.skipIf(lacks('linux', 'perl'))('does not blame a node that needs setuid only when it restarts', () => {
  const { status, stdout } = runAfter(`mkdir "$1.started" || ${buildSetuidCheck()}`, 'partition,kill');
  expect(stdout.replace(/\s+/g, ' ')).toContain('kept it from gaining privileges');
  expect(status).toBe(4);
});

it.skipIf(lacks('linux', 'perl', 'python3')).each([
  { how: 'by its descriptor', code: 'os.execve(os.open(sys.argv[1], os.O_RDONLY), sys.argv[1:], {})' },
  { how: 'from an unreadable process', code: `${FORBID_DEBUGGING}; os.execv(sys.argv[1], sys.argv[1:])` },
])('does not blame a node whose restart runs a setuid program $how', ({ code }) => {
  const check = `mkdir "$1.started" 2>/dev/null || ${buildSetuidCheck(python(code))}`;
  const { status, stdout } = runAfter(check, 'partition,kill');
  expect(stdout.replace(/\s+/g, ' ')).toContain('kept it from gaining privileges');
  expect(status).toBe(4);
});

it.skipIf(lacks('linux', 'perl', 'python3'))('blames a server that it cannot read for a crash at a restart', () => {
  const server = python(`${FORBID_DEBUGGING}; socket.create_server(("127.0.0.1", 0)); os.execvp("true", ["true"])`);
  expect(runAfter(`${server}; mkdir "$1.started"`, 'partition,kill').status).toBe(1);
});
