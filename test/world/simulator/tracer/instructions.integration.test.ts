import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCompiler } from '../../../../runtime/c-compiler.ts';
import { findUnhiddenInstructions, findUnhiddenKind } from '../../../../world/simulator/programs/instructions.ts';
import { Tracer } from '../../../../world/simulator/programs/tracer.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-instructions-'));
const PROGRAM = path.join(folder, 'instructions');
const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
let tracer: Tracer;

function outputOf(command: readonly string[], seed = 1): string {
  tracer.start(0, { command, environment: [], directory: folder, seed, run: 0 });
  let text = '';
  for (let step = tracer.step(0, 0, 0, ''); ; step = tracer.step(0, step.nextNs, 0, '')) {
    text += step.output;
    if (step.outcome !== 'waiting' || step.nextNs === null) return text;
  }
}

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.skipIf(await lacksPtrace())('the processor of a simulated program', () => {
  beforeAll(async () => {
    runCompiler('instructions.c', ['-o', PROGRAM, here('instructions.c')]);
    tracer = await Tracer.acquire();
    return () => tracer.close();
  });

  it('reads the clock through our vDSO', () => {
    expect(outputOf([PROGRAM, 'readings'])).toBe('3\n');
  });

  it.skipIf(lacks('hidden-counter'))('counts virtual time', () => {
    const first = outputOf([PROGRAM, 'counter']);
    expect(first).toMatch(/^60 s from/);
    expect(outputOf([PROGRAM, 'counter'])).toBe(first);
  });

  it.skipIf(lacks('hidden-random'))('offers no random instructions and signs no pointers, also after exec', () => {
    expect(outputOf(['/bin/sh', '-c', 'exec ./instructions features'])).toBe('random 0, signature 0\n');
  });

  it.skipIf(lacks('x64'))('answers a trapped CPUID like the real one, but for what it hides', () => {
    expect(outputOf([PROGRAM, 'trapped_cpuid'])).toBe(String(execFileSync(PROGRAM, ['expected_cpuid'])));
  });

  it('is named with the file that uses what cannot be hidden', () => {
    const unhidden = findUnhiddenKind();
    const found = findUnhiddenInstructions(['/bin/sh', here('instructions.c'), folder, 'missing', PROGRAM]);
    expect(found).toEqual(unhidden === null ? null : { kind: unhidden, file: PROGRAM });
  });

  it.skipIf(lacks('c++'))('gives std::random_device seeded numbers, however it is linked', () => {
    execFileSync('c++', ['-c', here('random-device.cpp')], { cwd: folder });
    for (const linking of ['-shared-libgcc', '-static-libstdc++', '-static']) {
      const program = path.join(folder, `random${linking}`);
      execFileSync('c++', [linking, '-o', program, 'random-device.o'], { cwd: folder });
      const [first, again, other] = [1, 1, 2].map((seed) => outputOf([program], seed));
      expect(again, linking).toBe(first);
      expect(new Set(`${first}${other}`.match(/\d+/g)).size, linking).toBe(6);
    }
  });
});
