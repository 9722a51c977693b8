import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';
import { until } from '../../until.ts';
import { COMMAND } from '../command.ts';
import { ordealInProcess } from '../in-process.ts';
import { processesOf } from '../processes.ts';

function start(cwd: string, ...flags: string[]) {
  const child = spawn(process.execPath, [COMMAND, 'cluster', '--op-timeout', '60s', ...flags], { cwd });
  onTestFinished(() => void child.kill('SIGKILL'));
  const seen = { out: '', err: '' };
  child.stdout.setEncoding('utf8').on('data', (text) => (seen.out += text));
  child.stderr.setEncoding('utf8').on('data', (text) => (seen.err += text));
  const ended = once(child, 'close').then(([code]) => ({ code, ...seen }));
  return {
    child,
    ended,
    async type(script: string, awaited: string) {
      child.stdin.write(script);
      await until(() => seen.err.includes(awaited), awaited);
    },
    end(script: string) {
      child.stdin.end(script);
      return ended;
    },
  };
}

describe('ordeal cluster', () => {
  it.skipIf(lacks('linux'))(
    'still has a value after its leader was killed, passes, and leaves no process',
    async () => {
      const folder = scratchDirectory();
      const { code, out, err } = await start(folder).end('put a 1\nkill leader\nget a\n');
      expect({ code, out }, err).toEqual({ code: 0, out: '1\n' });
      expect(err).toMatch(/killed n\d\n.*is elected leader.*PASS/s);
      expect(processesOf(folder)).toEqual([]);
    },
  );

  it('takes an untidy script with every command, and passes although it ends without a majority', async () => {
    const script = [
      ...['\ufeff# a comment', '', 'ptu a 1', 'kill n2 n7', 'put "a b" "é 🙂" via follower', 'get "a b" via n2'],
      ...['cas k (nil) 1', 'cas k 2 1', 'put k 1', 'delete k via n3', 'get k', 'pause follower', 'resume'],
      ...['clock n1 +1h', 'partition follower', 'heal', 'restart follower', 'log', 'kill n1 n2', 'status'],
    ];
    const { code, out, err } = await start(scratchDirectory(), '--nodes', '3').end(script.join('\r\n'));
    expect(code, err).toBe(0);
    expect(out).toMatch(/^é 🙂\ntrue\nfalse\n\(nil\)\n.*yes +delete k\n.*n2 +killed/s);
    expect(err.match(/line \d+/g)).toEqual(['line 3', 'line 4']);
  });

  it('with slow elections, shows an uncommitted entry that is overwritten, a transfer and a snapshot', async () => {
    const folder = scratchDirectory();
    // The first write ends when the isolated leader has stepped down and the client has retried at the next one.
    const overwrite = ['partition leader', 'put a 1', 'log all', 'heal', 'get a via last', 'log last'];
    const script = [...overwrite, 'transfer leader', 'transfer last', 'snapshot leader', 'log all'];
    const { code, out, err } = await start(folder, '--nodes', '3', '--election-timeout', '1500ms').end(
      script.join('\n'),
    );
    expect(code, err).toBe(0);
    const [, diverged = '', healed, compacted] = out.split('index');
    const uncommitted = /^ +(\d+) .*t\d\* put a 1/m.exec(diverged)?.[1];
    expect(healed, out).toMatch(new RegExp(`^ +${uncommitted} +\\d +yes +new leader`, 'm'));
    expect(compacted).toMatch(/in snapshot.*t\d snapshot/s);
    expect(Number(/\[(\S+) s\] n\d is elected/.exec(err)?.[1])).toBeGreaterThanOrEqual(1.5);
    expect(err).toMatch(/is already the leader.*leadership n\d → (n\d)\n.*snapshot on \1\n/s);
    const report = readFileSync(join(folder, /report {2}(.*)/.exec(err)?.[1] ?? ''), 'utf8');
    expect(report).toContain('--election-timeout 1.5s');
  });

  it.each(['10ms', '2m'])('refuses an election timeout of %s', async (timeout) => {
    const refused = await ordealInProcess(scratchDirectory(), 'cluster', '--election-timeout', timeout);
    expect(refused).toMatchObject({ code: 64, err: expect.stringContaining('from 300ms to 1m') });
  });

  it('finds the stale read of a planted bug, in a record that can be judged again but not run again', async () => {
    const folder = scratchDirectory();
    const script = 'put a 1\npartition follower\nput a 2\nget a via last\n';
    const { code, err } = await start(folder, '--nodes', '3', '--bug', 'follower-read').end(script);
    expect(code, err).toBe(1);
    // The follower may be cut off before it has applied the first write.
    expect(err).toMatch(/VIOLATION {2}(Stale read|Acknowledged write not found)/);
    expect(readFileSync(join(folder, /report {2}(.*)/.exec(err)?.[1] ?? ''), 'utf8')).toContain('get a via last');
    const again = await ordealInProcess(folder, 'run', '--spec-of', 'latest');
    expect(again).toMatchObject({ code: 64, err: expect.stringContaining('by hand') });
    expect(await ordealInProcess(folder, 'shrink', 'latest')).toMatchObject({ code: 1 });
  });

  it.skipIf(lacks('linux'))(
    'keeps its data and its members through a SIGKILL of everything, and shares the folder with nobody',
    async () => {
      const folder = scratchDirectory();
      const first = start(folder, '--nodes', '2', '--data', 'data');
      await first.type('put a 1\nadd n3 n4\nremove n1\nput b 2\npause n2\n', 'paused n2');
      const second = await ordealInProcess(folder, 'cluster', '--data', 'data');
      expect(second).toMatchObject({ code: 64, err: expect.stringContaining('another cluster') });
      first.child.kill('SIGSTOP');
      for (const pid of processesOf(folder)) process.kill(Number(pid), 'SIGKILL');
      first.child.kill('SIGKILL');
      await first.ended;

      const resized = await ordealInProcess(folder, 'cluster', '--data', 'data', '--nodes', '5');
      expect(resized).toMatchObject({ code: 64, err: expect.stringContaining('3 nodes') });
      rmSync(join(folder, 'data/nodes/n2'), { recursive: true });
      const { code, out, err } = await start(folder, '--data', 'data').end('get a\ncas b 2 3\nget b\n');
      expect({ code, out }, err).toEqual({ code: 0, out: '1\ntrue\n3\n' });
      expect(err).toMatch(/files of n2 are missing.*ready: n2, n3, n4/s);
    },
  );

  it.skipIf(lacks('linux'))(
    'takes its nodes along when it is killed, and is not surprised by an open write in the next run',
    async () => {
      const folder = scratchDirectory();
      const first = start(folder, '--nodes', '2', '--data', 'data', '--op-timeout', '500ms');
      await first.type('pause follower\nput a 1\n', 'line 2: put');
      first.child.kill('SIGKILL');
      await until(() => processesOf(folder).length === 0, 'the nodes to be gone');
      expect(await ordealInProcess(folder, 'report', 'latest')).toMatchObject({ code: 0 });
      expect(await start(folder, '--data', 'data').end('get a\nput b 1\n')).toMatchObject({ code: 0 });
    },
  );

  it('judges what was typed when its reader has gone, and claims no pass for held keys alone', async () => {
    const folder = scratchDirectory();
    const first = start(folder, '--nodes', '1', '--data', 'data');
    first.child.stdout.destroy();
    expect(await first.end('put a 1\nget a\n')).toMatchObject({ code: 141, err: expect.stringContaining('PASS') });
    expect(await start(folder, '--data', 'data').end('get b\n')).toMatchObject({ code: 3, out: '(nil)\n' });
  });

  it('leaves a folder with other files alone', async () => {
    const folder = scratchDirectory();
    writeFileSync(join(folder, 'thesis.txt'), '');
    expect(await ordealInProcess(folder, 'cluster', '--data', '.')).toMatchObject({ code: 64 });
    expect(readdirSync(folder)).toEqual(['thesis.txt']);
  });
});
