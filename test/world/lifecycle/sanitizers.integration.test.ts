import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { lacksPtrace } from '../../needs.ts';
import { createTemporaryFolder, prepareSimulation } from '../../systems/maelstrom/simulator/simulation.ts';

const SOURCE = fileURLToPath(new URL('flawed-echo.c', import.meta.url));
const folder = createTemporaryFolder();

describe.skipIf(await lacksPtrace())('a simulated node with a real sanitizer', () => {
  it.each([
    ['thread', []],
    ['thread', ['data race at flawed-echo.c:11 (count)']],
    ['address', ['heap-buffer-overflow at flawed-echo.c:20 (misbehave)']],
    ['undefined', ['undefined behavior at flawed-echo.c:21:11']],
  ])('has, with -fsanitize=%s, only the findings %j', async (sanitizer, names) => {
    const node = path.join(folder, `${sanitizer}-${names.length}`);
    const flags = ['-g', '-pthread', `-fsanitize=${sanitizer}`, '-fno-sanitize-recover=undefined'];
    execFileSync('cc', [...flags, `-DFLAWED=${names.length}`, SOURCE, '-o', node]);
    const simulate = await prepareSimulation(node, { workload: 'echo', nodes: 1, faults: [] });
    const { verdict } = await simulate();
    expect(verdict.anomalies.map(({ facts }) => facts.name ?? facts.reason)).toEqual(names);
    expect(verdict.outcome).toBe(names.length === 0 ? 'pass' : 'violation');
  });
});
