import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { quoteForPosixShell } from '../../../../runtime/shell-quoting.ts';
import { scratchDirectory } from '../../../history/scratch.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { ordealIn } from '../../command.ts';
import { RECORDED_END, startProgram, startStoppedReplay } from './stopped-replay.ts';

describe.skipIf((await lacksPtrace()) || lacks('gdb'))('repro --debug of a simulated server', () => {
  let folder: string;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ordeal-debug-'));
    for (const file of ['store.c', 'system.mjs']) copyFileSync(new URL(file, import.meta.url), join(folder, file));
    execFileSync('cc', ['-g', '-pthread', '-o', 'store', 'store.c'], { cwd: folder });
    const flags = '--system ./system.mjs --world simulator --faults none --time 400ms --rate 100 --seed 1';
    expect(await ordealIn(folder, 'run', ...flags.split(' '))).toMatchObject({ code: 1 });
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('lets gdb break, step, watch and read but not write, and ends with the recorded trace', async () => {
    const replay = await startStoppedReplay(folder);
    expect(replay.notice).toContain('n1 is about to send to client');
    const canWatch = process.arch === 'x64';
    const commands = [
      ...[
        'bt',
        'break put',
        'continue',
        'print value',
        'set var value = -1',
        'disable',
        'finish',
        'next',
        'next',
        'next',
      ],
      ...(canWatch ? ['watch writes', 'continue', 'delete 2'] : []),
      ...['enable', 'ignore 1 1000', 'continue'],
    ];
    const flags = commands.map((command) => `-ex ${quoteForPosixShell(command)}`).join(' ');
    // With two pipes, an error of gdb could arrive in the middle of a later line.
    const { output } = await startProgram(folder, 'sh', '-c', `exec ${replay.command} -nx -batch ${flags} 2>&1`).ended;
    expect(output).toMatch(/in serve .*store\.c:31/);
    const [, value] = /\$1 = (\d+)\n/.exec(output) ?? [];
    expect(output).toContain(`Value returned is $2 = ${value}\n`);
    expect(output).toMatch(/usleep\(100\);.*dprintf\(peer/s);
    if (canWatch) expect(output).toMatch(/Switching to Thread.*New value = \d+\n.*put \(key=/s);
    expect(output).toContain('terminated with signal SIGKILL');
    expect(await replay.ended).toEqual(RECORDED_END);
  });

  it('says that gdb is missing, and goes on without it after Enter', async () => {
    const bin = scratchDirectory();
    for (const name of readdirSync('/usr/bin'))
      if (name !== 'gdb') symlinkSync(join('/usr/bin', name), join(bin, name));
    vi.stubEnv('PATH', bin);
    const replay = await startStoppedReplay(folder).finally(() => vi.unstubAllEnvs());
    expect(replay.notice).toContain('apt-get install gdb');
    replay.child.stdin.write('\n');
    expect(await replay.ended).toEqual(RECORDED_END);
  });

  it('keeps its socket from other users, and leaves neither that nor the node after Ctrl-C', async () => {
    const { child, ended, pid, command } = await startStoppedReplay(folder);
    const [, socketFolder = ''] = /target remote (.*)\/gdb'/.exec(command) ?? [];
    expect(statSync(socketFolder).mode & 0o777).toBe(0o700);
    child.kill('SIGINT');
    expect(await ended).toMatchObject({ code: 130 });
    expect([socketFolder, `/proc/${pid}`].filter(existsSync)).toEqual([]);
  });
});
