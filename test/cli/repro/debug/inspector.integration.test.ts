import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../../../history/scratch.ts';
import { ordealIn } from '../../command.ts';
import { RECORDED_END, startProgram, startStoppedReplay } from './stopped-replay.ts';

it('repro --debug breaks where a defined node gives the wrong answer, and ends with the recorded trace', async () => {
  const folder = scratchDirectory();
  copyFileSync(new URL('../../../../examples/my-node.js', import.meta.url), join(folder, 'my-node.js'));
  const flags =
    '--system ./my-node.js --set acknowledge=early --world simulator --faults kill --rate 20 --time 8s --seed 1';
  expect(await ordealIn(folder, 'run', ...flags.split(' '))).toMatchObject({ code: 1 });
  const replay = await startStoppedReplay(folder);
  expect(replay.command).toMatch(/^node inspect 127\.0\.0\.1:\d+$/);
  const inspector = startProgram(folder, process.execPath, ...replay.command.split(' ').slice(1));
  await inspector.awaitOutput('break in');
  inspector.child.stdin.write('bt\n');
  await inspector.awaitOutput('my-node.js');
  inspector.child.stdin.write('exec request.request.f.toUpperCase()\n');
  await inspector.awaitOutput('READ');
  inspector.child.stdin.write('cont\n');
  expect(await replay.ended).toEqual(RECORDED_END);
});
