import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { buildBundle, copyDebuggedSources } from '../../../../runtime/bundle.mjs';
import { scratchDirectory } from '../../../history/scratch.ts';
import { COMMAND } from '../../command.ts';
import { RECORDED_END, startProgram, startStoppedReplayOf } from './stopped-replay.ts';

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url));
const EXAMPLE = readFileSync(join(ROOT, 'examples/my-node.js'), 'utf8');
const REPLY_LINE = EXAMPLE.split('\n').findIndex((line) => line.includes('reply.ok(result)')) + 1;
const WITH_TYPES = EXAMPLE.replace('values = new Map()', 'values = new Map<string, number>()');
const WITH_ENUM = WITH_TYPES.replace('{ defineNode }', '{ defineNode, Reply }').replace(
  'const WAIT_NS = 1_000_000_000;',
  'enum Wait { Ns = 1_000_000_000 } const WAIT_NS = Wait.Ns;',
);

const PLANTED_BUG = '--bug follower-read --faults partition --nodes 3 --time 3s';

async function record(ordeal: string, folder: string, flags: string): Promise<void> {
  const args = `run ${flags} --world simulator --seed 1`.split(' ');
  expect(await startProgram(folder, process.execPath, ordeal, ...args).ended).toMatchObject({ code: 1 });
}

/** Runs the printed command, as the manual says. Returns the replay's notice, and what `node inspect` shows. */
async function debug(ordeal: string, folder: string, ...event: readonly string[]) {
  const replay = await startStoppedReplayOf(ordeal, folder, ...event);
  expect(replay.command).toMatch(/^node inspect 127\.0\.0\.1:\d+$/);
  const inspector = startProgram(folder, process.execPath, ...replay.command.split(' ').slice(1));
  await inspector.awaitOutput('break in');
  inspector.child.stdin.write('bt\n');
  const shown = await inspector.awaitOutput('#5 ');
  inspector.child.stdin.write('cont\n');
  expect(await replay.ended).toEqual(RECORDED_END);
  const frames = shown.match(/#\d+ .*/g) ?? [];
  expect(frames.filter((frame) => !/(\.ts|my-node\.js):\d+:\d+$/.test(frame))).toEqual([]);
  return { notice: replay.notice, shown };
}

async function expectStopAtReply(ordeal: string, folder: string, file: string, text: string, code: string) {
  writeFileSync(join(folder, file), text);
  await record(ordeal, folder, `--system ./${file} --set acknowledge=early --faults kill --rate 20 --time 8s`);
  const { notice, shown } = await debug(ordeal, folder);
  expect(notice).toMatch(/n1 is about to answer operation \d+.*\n +message +.*f: 'read'/);
  expect(shown).toContain(`break in ${file}:${REPLY_LINE}\n`);
  expect(shown.split('\n').find((line) => line.startsWith(`>${REPLY_LINE} `))).toContain(code);
}

async function expectStopInCluster(ordeal: string, folder: string) {
  await record(ordeal, folder, PLANTED_BUG);
  const { notice, shown } = await debug(ordeal, folder, '801');
  expect(notice).toMatch(/is about to handle a message from n\d\n +message +\{ type: '/);
  const [, file = '', line = ''] = /break in (.*cluster.*\.ts):(\d+)/.exec(shown) ?? [];
  expect(shown).toContain(`>${line} ${readFileSync(resolve(folder, file), 'utf8').split('\n')[Number(line) - 1]}\n`);
}

it.each([
  ['JavaScript', 'my-node.js', EXAMPLE, '(result) => reply.ok(result)'],
  ['TypeScript', 'my-node.ts', WITH_TYPES, '(result) => reply.ok(result)'],
  ['TypeScript with an enum', 'my-node.ts', WITH_ENUM, 'reply.ok(result)'],
])('repro --debug breaks on the line where a node in %s gives the wrong answer', (_, file, text, code) =>
  expectStopAtReply(COMMAND, scratchDirectory(), file, text, code),
);

it('repro --debug shows the TypeScript of the built-in cluster, and names the message', () =>
  expectStopInCluster(COMMAND, scratchDirectory()));

it('repro --debug stops in the source in an installed package too', async () => {
  const folder = scratchDirectory();
  const installed = join(folder, 'node_modules/ordeal');
  for (const name of ['bin', 'package.json']) cpSync(join(ROOT, name), join(installed, name), { recursive: true });
  symlinkSync(join(ROOT, 'node_modules'), join(installed, 'node_modules'), 'junction');
  buildBundle(join(installed, 'dist'));
  copyDebuggedSources(join(installed, 'dist'));
  const ordeal = join(installed, 'bin/ordeal.mjs');
  await expectStopInCluster(ordeal, folder);
  await expectStopAtReply(ordeal, folder, 'my-node.ts', WITH_TYPES, '(result) => reply.ok(result)');
});
