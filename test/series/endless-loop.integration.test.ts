import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, it } from 'vitest';
import { ordealIn } from '../cli/command.ts';
import { STATEMENT_LINE, writeSolo } from './solo-node.ts';

const LOOP = "if (host.id === 'n2' && asked === 12) for (;;);";
/** A loop with this body is the same for Ordeal, but it leaves the processor to other tests. */
const PAUSE = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5)';
const PAUSING_LOOP = LOOP.replace(';;);', `;;) ${PAUSE};`);
const FINDING = new RegExp(`loops forever at solo\\.mjs:${STATEMENT_LINE}:`);
const SIMULATED = 'run --world simulator --seed 5 --faults none --time 1s';

const root = mkdtempSync(join(tmpdir(), 'ordeal-loops-'));
afterAll(() => rmSync(root, { recursive: true, force: true, maxRetries: 10 }));

function projectWith(statement: string, definition = '') {
  const folder = mkdtempSync(join(root, 'project-'));
  writeSolo(folder, statement, definition);
  const night = 'matrices: [{ world: simulator, faults: [[]], time: 1s, seeds: 1 }]\nhunt: { share: 0 }';
  writeFileSync(join(folder, 'ordeal.yaml'), `system: ./solo.mjs\n${night}\n`);
  return (line: string) => ordealIn(folder, ...line.split(' '));
}

// Each loop runs for a fixed time, so several at once take no longer than one.
describe.concurrent('a node that loops forever', () => {
  it('is a finding with its seed and its line in every command', async ({ expect }) => {
    const ordeal = projectWith(PAUSING_LOOP);
    const first = await ordeal(`${SIMULATED} --json`);
    const { trial, ...told } = JSON.parse(first.out);
    expect(told).toMatchObject({ outcome: 'violation', seed: 5, sentence: expect.stringMatching(FINDING) });
    await ordeal(`corpus add ${trial} --tries 1 --corpus regressions`);
    const lines = [
      'hunt --seeds 1 --threads 1 --no-shrink',
      `repro ${trial}`,
      `shrink ${trial} --budget 1ms`,
      'corpus run --corpus regressions',
      'nightly --seed-of 2026-11-20',
    ];
    for (const [at, { code, out, err }] of (await Promise.all(lines.map(ordeal))).entries()) {
      expect({ code, out }, `${lines[at]}\n${err}`).toEqual({ code: 1, out: expect.stringMatching(FINDING) });
      expect(out).toMatch(/seed \d+: |[/-]s\d+(-\d+)?\n|repro \S+\.ordeal\n/);
    }
  });

  it('is found on processes', async ({ expect }) => {
    const ended = await projectWith(PAUSING_LOOP)('run --faults none --nodes 2 --rate 100 --time 60s --seed 5');
    expect(ended).toMatchObject({ code: 1, out: expect.stringMatching(FINDING) });
  });

  it('is found by timers without delay and while it sends, and is not blamed for an invariant that loops', async ({
    expect,
  }) => {
    const projects = [
      projectWith(
        `let n = 0; const again = () => { if (++n % 1000 === 0) ${PAUSE}; host.after(0, again); }; ${LOOP.replace('for (;;)', 'again()')}`,
      ),
      projectWith(LOOP.replace('for (;;)', `for (;; ${PAUSE}) for (let n = 0; n < 100; n++) host.send('n1', 1)`)),
      projectWith('', `invariants: { endless() { for (;;) ${PAUSE}; } },`),
    ];
    const found = { code: 1, out: expect.stringMatching(FINDING) };
    expect(await Promise.all(projects.map((ordeal) => ordeal(SIMULATED)))).toMatchObject([
      found,
      found,
      { code: 4, out: expect.stringMatching(/outside the nodes loops forever at solo\.mjs:1:/) },
    ]);
  });

  it('is not a node that stalls once, as on a busy machine', async ({ expect }) => {
    const stall = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500)';
    const stalling = projectWith(
      `if (asked === 12 && !globalThis.hasStalled) { globalThis.hasStalled = true; ${stall}; }`,
    );
    const results = await Promise.all([stalling, projectWith('')].map((ordeal) => ordeal(`${SIMULATED} --json`)));
    const [stalled, calm] = results.map(({ out }) => JSON.parse(out));
    expect(stalled).toMatchObject({ outcome: calm.outcome, oracle: null, traceHash: calm.traceHash });
  });
});
