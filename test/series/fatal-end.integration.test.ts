import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { compiledPath } from '../../runtime/compiled.ts';
import { COMMAND, ordealIn } from '../cli/command.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { until } from '../until.ts';
import { writeSolo } from './solo-node.ts';

const CRASH = "process.kill(process.pid, 'SIGSEGV')";

function projectWhoseClientDoes(statement: string): string {
  const folder = scratchDirectory();
  writeFileSync(
    join(folder, 'fatal.mjs'),
    `export default { name: 'fatal', nodes: 1, recoveryMs: 1000, command: () => ['sleep', '600'], ready: () => true,
  client: () => ({ read() { ${statement} }, write() {} }) };`,
  );
  return folder;
}

it.each([
  ['run', 'process.exit(0)', /process\.exit\(0\) at fatal\.mjs:2:/],
  // As a native addon exits, without running any more JavaScript.
  ['run', 'process.reallyExit(0)', /exit code 0/],
  ['run', 'for (;;);', /fatal\.mjs:2:\d+ loops/],
  ['run', CRASH, /crashed \(signal SIGSEGV\)/],
  ['hunt --world processes --seeds 100 --workload register --threads 1', CRASH, /crashed \(signal SIGSEGV\)/],
])('%s stores a trial as broken if its client does %s', async (command, statement, words) => {
  const folder = projectWhoseClientDoes(statement);
  const ended = await ordealIn(folder, ...`${command} --system ./fatal.mjs --faults none`.split(' '));
  expect(ended).toMatchObject({ code: 4, out: expect.stringMatching(words) });
  const store = openResultsDatabase(join(folder, 'ordeal-data'), 'read');
  expect(store.getTrial('latest')).toMatchObject({ state: 'finished', outcome: 'broken' });
  store.close();
});

it.each([
  ['a file', "'./fatal.mjs'", /^broken .*crashed \(signal SIGSEGV\)/],
  ['an object', "(await import('./fatal.mjs')).default", /^ordeal: broken: .*native addon crashed/],
])('trial() says that it is broken if the client of %s crashes', async (_what, system, words) => {
  const script = `import { trial } from ${JSON.stringify(compiledPath('index.mjs'))};
await trial({ system: ${system}, faults: 'none' }).catch((error) => console.error(error.outcome, error.message));`;
  const user = spawn(process.execPath, ['--input-type=module'], { cwd: projectWhoseClientDoes(CRASH) });
  user.stdin.end(script);
  expect(await text(user.stderr)).toMatch(words);
});

it('the service stores a trial as broken if its client crashes', async () => {
  const cwd = projectWhoseClientDoes(CRASH);
  const service = spawn(process.execPath, [COMMAND, 'serve', '--port', '0', '--allow', './fatal.mjs'], { cwd });
  const exited = once(service, 'exit');
  try {
    const api = `${String(await Promise.race([once(service.stdout, 'data'), exited])).trim()}/api/v1`;
    const body = JSON.stringify({ spec: { system: './fatal.mjs', faults: [] } });
    await fetch(`${api}/trials`, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    const job = await until(async () => {
      const state = (await (await fetch(`${api}/queue/1?wait=30`)).json()) as { readonly endedAt: string | null };
      return state.endedAt !== null && state;
    }, 'the job to end');
    expect(job).toMatchObject({ state: 'done', outcome: 'broken' });
  } finally {
    service.kill();
    await exited;
  }
});

it('a hunt that is broken at every seed stops, and says why once', async () => {
  const folder = scratchDirectory();
  writeSolo(folder, 'Math.random();');
  const { code, out } = await ordealInProcess(
    folder,
    ...'hunt --system ./solo.mjs --budget 1h --threads 1 --keep-going'.split(' '),
  );
  expect(code).toBe(4);
  expect(out.match(/Math\.random/g)).toEqual(['Math.random']);
});

it('a hunt stops a start that outlasts its budget, and does not pass', async () => {
  const folder = scratchDirectory();
  writeFileSync(
    join(folder, 'slow.mjs'),
    "export default { name: 'slow', nodes: 1, command: () => ['sleep', '3600'], client: () => ({ read() {}, write() {} }) };",
  );
  const ended = await ordealInProcess(folder, ...'hunt --system ./slow.mjs --budget 1ms --start-time 1h'.split(' '));
  expect(ended).toMatchObject({ code: 3, out: expect.stringContaining('no trial ended within the budget') });
});
