import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { shrinkSpec } from '../../../../series/shrink/shrink.ts';
import type { TrialSummary } from '../../../../series/summary.ts';
import { simulateTrial } from '../../../../trial/simulate.ts';
import type { SpecInput } from '../../../../trial/spec/schema.ts';
import { startSystem } from '../../../../trial/start-system.ts';
import type { Oracle } from '../../../../trial/verdict/oracle.ts';
import { ordealInProcess } from '../../../cli/in-process.ts';
import { addFile, own, ownSpec } from '../../../own-definitions.ts';
import { buildScenarioSpec } from '../../../series/hunt/specs.ts';
import { sharedRunner } from '../../../series/shared-runner.ts';
import { createRecordingObserver, SECOND } from '../../../world/simulator/stub-replica.ts';

const { huntHosted, runner } = sharedRunner();
const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-nodes-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const EXAMPLE = 'examples/my-node.js';

async function simulate(system: string, more: Partial<SpecInput> = {}) {
  await addFile('system', system);
  return simulateTrial(ownSpec({ seed: 1, world: 'simulator', system, timeMs: 5000, ...more }));
}

/** A node that stores values, with one faulty line inserted. */
function nodeWith(name: string, line: string, { top = '', definition = '' } = {}): string {
  const file = path.join(folder, `${name}.js`);
  const text = `${top}
export default {
  name: 'mistaken',
  operations: ['read', 'write'],
  ${definition}
  start(host) {
    const values = new Map();
    return {
      state: () => values.size,
      request({ f, key, value }, reply) {
        ${line}
        if (f === 'write') values.set(key, value);
        reply.ok(f === 'read' ? (values.get(key) ?? null) : null);
      },
    };
  },
};
`;
  writeFileSync(file, text);
  return file;
}

describe('a user-defined node', () => {
  it('passes in the simulator, deterministically', async () => {
    const first = await simulate(EXAMPLE);
    const second = await simulate(EXAMPLE);
    expect({ outcome: first.verdict.outcome, reasons: first.verdict.reasons }).toEqual({
      outcome: 'pass',
      reasons: [],
    });
    expect(second.traceHash).toBe(first.traceHash);
  });

  it('has its messages recorded as they were sent, long ones shortened, and claims no log', async () => {
    const line =
      "host.send('n1', { type: 'short', list: [1, { a: 2 }] }); host.send('n1', { type: 'long', text: 'x'.repeat(9000) });";
    const system = nodeWith('talking', line, { definition: 'nodes: 2,' });
    await addFile('system', system);
    const seen = createRecordingObserver();
    const run = await startSystem(ownSpec({ seed: 1, world: 'simulator', system }), '', {
      ...seen,
      invariantBroken() {},
    });
    await run.advance(
      () => run.system.world.clock.now() > SECOND,
      () => {},
    );
    run.system
      .connect({ client: 0, process: 0, home: 'n2' })
      .invoke({ f: 'read', key: 'k', value: null }, SECOND, () => {});
    await run.advance(
      () => seen.messages.length === 2,
      () => {},
    );
    expect(seen.messages.map(({ detail }) => detail)).toEqual([
      { message: { type: 'short', list: [1, { a: 2 }] } },
      { message: { type: 'long', text: `${'x'.repeat(160)}…` } },
    ]);
    expect(new Set(seen.events.map(({ commitIndex }) => commitIndex))).toEqual(new Set([null]));
  });

  it('is caught losing data that it kept only in memory', async () => {
    const { verdict } = await simulate(EXAMPLE, { options: { acknowledge: 'early' }, timeMs: 10_000 });
    expect(verdict.anomalies[0]?.violation).toBe('linearizability');
  });

  it('can be hunted: a failure reproduces and shrinks to a few operations', async () => {
    await addFile('system', EXAMPLE);
    const options = { target: { ...own, system: EXAMPLE, options: { acknowledge: 'early' } }, bugs: [], timeMs: 5000 };
    const [{ seed, oracle, traceHash }] = [...(await huntHosted(options, { seedsMax: 20 })).finds.keys()] as [
      TrialSummary,
    ];
    const spec = buildScenarioSpec(seed, options);
    expect((await simulateTrial(spec)).traceHash).toBe(traceHash);
    const shrunk = await shrinkSpec(spec, { runner, oracle: oracle as Oracle, budgetMs: Infinity });
    expect(shrunk?.after.operations).toBeLessThan(20);
  });

  it('runs as processes, too', async () => {
    const command = [
      'run',
      '--system',
      path.resolve(EXAMPLE),
      ...'--nodes 2 --time 1s --rate 120 --keys 1 --quiet --faults none --seed 1 --json'.split(' '),
    ];
    const { code, out, err } = await ordealInProcess(folder, ...command);
    expect({ code, err }).toEqual({ code: 0, err: expect.any(String) });
    expect(JSON.parse(out)).toMatchObject({ outcome: 'pass', world: 'processes' });
  });

  it.each([
    ['clock', 'Date.now();', /clock\.js:11:14: Date\.now differs from run to run; use host\.now\(\)/],
    ['date', 'new Date();', /date\.js:11:9: new Date\(\) differs/],
    ['temporal', 'Temporal.Now.instant();', /temporal\.js:11:22: Temporal\.Now\.instant differs/],
    ['chance', 'Math.random();', /chance\.js:11:14: Math\.random differs/],
    ['timer', 'setTimeout(() => {}, 1);', /timer\.js:11:9: setTimeout differs .* use host\.after/],
    ['caught', 'try { Math.random(); } catch {}', /caught\.js:11:20: Math\.random differs/],
    ['waits', 'host.after(0, async () => {});', /waits\.js:11: a handler must not wait for a promise/],
    [
      'later',
      'Promise.resolve().then(() => host.log("a")).then(() => host.send("n1", 1));',
      /later\.js:11:69: the host was/,
    ],
  ])('gets an error that names the nondeterministic line: %s', async (name, line, message) => {
    const { verdict } = await simulate(nodeWith(name, line), { nodes: 1 });
    expect(verdict.outcome).toBe('broken');
    expect(verdict.reasons[0]).toEqual(expect.stringMatching(message));
  });

  it('prints to its own log', async () => {
    const printing = nodeWith('printing', 'console.log("got %s", f);');
    const { verdict, batch } = await simulate(printing, { nodes: 1, faults: [], timeMs: 500 });
    expect(verdict.outcome).toBe('pass');
    expect(JSON.stringify(batch())).toContain('got write');
  });

  it('gets an error that names the line that threw', async () => {
    const { verdict } = await simulate(nodeWith('throws', 'values.nothing.get(key);'), { nodes: 1 });
    expect(JSON.stringify(verdict.anomalies[0])).toMatch(/n1 threw: [^"]*throws\.js:11:24: Cannot read properties/);
  });

  it('gets an error for a module that bypasses its host', async () => {
    const top = "import { readFileSync } from 'node:fs';";
    const { verdict } = await simulate(nodeWith('files', '', { top }));
    expect(verdict.reasons[0]).toMatch(/files\.js:1: a node in the simulator can't use the module "fs"/);
  });

  it("is checked against its file's invariants, across all nodes", async () => {
    const definition = `invariants: {
      'all agree': (nodes) =>
        nodes.some(({ state }) => state !== nodes[0].state) ? nodes.map(({ id, state }) => id + ' has ' + state).join() : undefined,
    },`;
    const { verdict } = await simulate(nodeWith('alone', '', { definition }));
    expect({ outcome: verdict.outcome, invariant: verdict.anomalies[0]?.facts.invariant }).toEqual({
      outcome: 'violation',
      invariant: 'all agree',
    });
    expect(verdict.anomalies[0]?.argument[0]?.text).toMatch(/n\d has .*,n\d has/);
  });
});
