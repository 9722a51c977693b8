import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { COMMAND } from '../../../cli/command.ts';
import { lacks } from '../../../needs.ts';
import { AS_ORDINARY_USER, createSetuidProgram } from '../../../ordinary-user.ts';
import { projectWith } from '../../../project/projects.ts';

/** Runs a trial of two correct nodes, whose start script first runs `check`. The script's `$1` is the node's directory. */
function runAfter(check: string, fields = ''): { readonly status: number | null; readonly output: string } {
  const cwd = projectWith({
    'store.mjs': `import { connect, createServer } from 'node:net';
      const [port, peer] = process.argv.slice(2);
      createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(port, '127.0.0.1');
      setInterval(() => connect(peer.split(':')[1], '127.0.0.1').on('error', () => {}).end('hello').resume(), 50);`,
    'system.mjs': `const values = new Map();
      export default {
        name: 'privileged',
        nodes: 2,
        ${fields}
        command: ({ port, peers, directory }) => ['sh', '-ec', ${JSON.stringify(`${check}; exec node $2 $3 $4`)},
          'start', directory, './store.mjs', port, peers[0], './setuid'],
        client: () => ({ read: (key) => values.get(key) ?? null, write: (key, value) => void values.set(key, value) }),
      };`,
  });
  createSetuidProgram(path.join(cwd, 'setuid'));
  const flags = 'run --system ./system.mjs --faults partition,kill --time 2s --seed 1 --verbose'.split(' ');
  const [program = '', ...args] = [...AS_ORDINARY_USER, process.execPath, COMMAND, ...flags];
  const { status, stdout } = spawnSync(program, args, { cwd, encoding: 'utf8' });
  return { status, output: stdout.replace(/\s+/g, ' ') };
}

const RUN_SETUID = '"$5" --help >/dev/null';
/** Fails without a word, unless the setuid program could gain privileges. */
const NEED_SETUID = `{ ${RUN_SETUID}; grep -q "NoNewPrivs:.0" /proc/self/status; }`;
const AT_RESTART = 'mkdir "$1.started" 2>/dev/null ||';

describe.skipIf(lacks('linux', 'perl'))('a node of an ordinary user', () => {
  it.each([
    { what: 'exits at its first start', check: NEED_SETUID },
    { what: 'waits at its first start', check: `${NEED_SETUID} || sleep 600` },
    { what: 'exits at a restart', check: `${AT_RESTART} ${NEED_SETUID}` },
    { what: 'waits at a restart', check: `${AT_RESTART} ${NEED_SETUID} || sleep 600` },
    { what: 'serves all the same', check: RUN_SETUID },
  ])('is broken, with the line to add, if it runs a setuid program and $what', ({ check }) => {
    expect(runAfter(check)).toEqual({ status: 4, output: expect.stringMatching(/\/setuid, .*`needsSetuid: true`/) });
  });

  it.skipIf(lacks('python3'))('is broken if it runs a setuid program by its descriptor', () => {
    const code = 'import os, sys; os.execve(os.open(sys.argv[1], os.O_PATH), sys.argv[1:], {})';
    expect(runAfter(`python3 -c '${code}' ${RUN_SETUID}`)).toEqual({
      status: 4,
      output: expect.stringMatching(/ran \S*\/\w+, .*`needsSetuid: true`/),
    });
  });

  it('gains privileges at every start with needsSetuid, and its pass has a gap', () => {
    expect(runAfter(NEED_SETUID, 'needsSetuid: true,')).toEqual({
      status: 0,
      output: expect.stringContaining('could not watch every connection of n1 and n2'),
    });
  });

  it('is blamed for a crash at a restart, even if it complains of privileges', () => {
    expect(runAfter(`${AT_RESTART} { echo "setuid: Operation not permitted"; exit 1; }`).status).toBe(1);
  });
});
