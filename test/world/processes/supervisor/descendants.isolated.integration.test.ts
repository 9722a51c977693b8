import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  NodeProcess,
  type ProcessEnd,
  type ProgramLaunch,
} from '../../../../world/processes/supervisor/node-process.ts';
import { hasEnded, processState } from '../../../../world/processes/supervisor/process-tree.ts';
import { hasReaper } from '../../../../world/processes/supervisor/reaper.ts';
import { SocketOwners } from '../../../../world/processes/supervisor/sockets.ts';
import type { Evidence, NodeAction } from '../../../../world/world.ts';
import { lacks } from '../../../needs.ts';
import { until } from '../../../until.ts';
import { SILENT_OBSERVER, startToys, toyProgram } from '../toy-cluster.ts';

vi.mock('../../../../world/processes/supervisor/reaper.ts', { spy: true });
afterEach(() => void vi.mocked(hasReaper).mockReset());

function scratch(): string {
  const folder = fs.mkdtempSync(`${os.tmpdir()}/ordeal-descendants-`);
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  return folder;
}

describe.skipIf(lacks('linux'))('a server that its command detaches', () => {
  it.each([
    ['setsid', true],
    ['setsid env -i', true],
    ['setsid', false],
  ])('belongs to its node: %s, with a reaper: %s', async (launcher, withReaper) => {
    if (!withReaper) vi.mocked(hasReaper).mockReturnValue(false);
    const script = `(${launcher} "$@" & echo $! >pid); exec sleep 1000`;
    const failure = vi.fn();
    const world = await startToys(
      scratch(),
      { ...SILENT_OBSERVER, failure },
      { start: (place) => [{ command: ['sh', '-c', script, 'sh', ...toyProgram(place)] }] },
    );
    onTestFinished(() => world.stop());
    const serverOf = (node: string) => Number(fs.readFileSync(`${world.place(node).directory}/pid`));
    const onFirst = (action: NodeAction) => new Promise<Evidence>((done) => action('n1', done));
    const servers = [serverOf('n1'), serverOf('n2')];
    const stopped = () => servers.map((pid) => processState(pid) === 'T');

    if (!withReaper) {
      await fetch(`http://127.0.0.1:${world.place('n1').port}`);
      const owners = new SocketOwners(new Map([[world.pids()[0] as number, 'n1']]));
      expect((await owners.find((port) => port === world.place('n1').port))[0]?.node).toBe('n1');
    }
    expect(await onFirst(world.pauses.pause)).toMatchObject({ processState: 'T', processes: 2 });
    expect(stopped()).toEqual([true, false]);
    await onFirst(world.pauses.resume);
    expect(stopped()).toEqual([false, false]);
    expect(await onFirst(world.crashes.kill)).toMatchObject({ gone: true, processes: 2 });
    expect(servers.map(hasEnded)).toEqual([true, false]);

    void onFirst(world.crashes.restart);
    expect(await onFirst(world.crashes.kill)).toMatchObject({ gone: true, before: 'starting' });
    expect(await onFirst(world.crashes.restart)).toMatchObject({ served: true });
    await world.stop();
    expect(world.nodes.map(serverOf).map(hasEnded)).toEqual([true, true, true]);
    expect(failure).not.toHaveBeenCalled();
  });

  it('ends when the trial and its watchdog are both killed', async () => {
    const program = fileURLToPath(new URL('doomed-trial.ts', import.meta.url));
    const trial = spawn(process.execPath, [program, scratch(), 'detached']);
    const pids: number[] = JSON.parse(String(await once(trial.stdout, 'data')));
    process.kill(pids[3] as number, 'SIGKILL');
    trial.kill('SIGKILL');
    await until(() => pids.every(hasEnded), 'all processes to end');
  });
});

describe.skipIf(lacks('linux'))('a program under a reaper', () => {
  const run = (program: ProgramLaunch, adoptsOrphans: boolean) =>
    new Promise<ProcessEnd>((resolve) => {
      const gone = (end: ProcessEnd) =>
        resolve({ ...end, output: end.output.map((line) => line.replaceAll(`<${child.pid}>`, 'its id')) });
      const child: NodeProcess = new NodeProcess({ ...program, adoptsOrphans, onLogLine: () => {}, onClosed: gone });
    });

  it.each<ProgramLaunch>([
    { command: ['sh', '-c', 'echo "<$$> <$(cut -d " " -f 6 /proc/$$/stat)>"; pwd; exit 137'], directory: '/usr' },
    { command: ['sh', '-c', 'kill -s KILL 0'] },
    { command: ['sh', '-c', 'ulimit -c 0; kill -s ABRT $$'] },
    { command: ['grep', '^Sig[BI]', '/proc/self/status'] },
    { command: ['ls', '/proc/self/fd'] },
    { command: ['printf', '[%s]', '', '$HOME; *', 'ü\n', '-e'] },
    {
      command: ['sh', '-c', 'env | sort | cksum'],
      environment: { A: 'b=ü\n', B: '', HOME: undefined, LANG: 'xx', PERL5OPT: '-Mnone' },
    },
    { command: ['echo no shell'] },
    { command: ['/dev/null'] },
    { command: ['true'], environment: { PATH: '/nowhere' } },
    { command: ['true'], directory: '/nowhere' },
  ])('runs and ends as it does without: $command', async (program) => {
    expect(hasReaper()).toBe(true);
    expect(await run(program, true)).toEqual(await run(program, false));
  });
});
