import { expect, it } from 'vitest';
import { buildScenarioSpec } from './specs.ts';

it('a hunt makes each limit small in about one seed in ten, independently of the others', () => {
  const specs = Array.from({ length: 400 }, (_, seed) => buildScenarioSpec(seed, { bugs: [], timeMs: 100 }));
  const seeds = (['sessionsMax', 'pendingMax', 'uncommittedMax', 'appendBytesMax'] as const).map((name) => {
    const limited = specs.filter(({ clients, simulation }) => {
      const small = { sessionsMax: Math.max(2, clients - 1), pendingMax: 4, uncommittedMax: 4, appendBytesMax: 300 };
      return simulation?.replica?.limits?.[name] === small[name];
    });
    expect(limited.length / specs.length, name).toBeCloseTo(0.1, 1);
    return limited.map(({ seed }) => seed).join();
  });
  expect(new Set(seeds).size).toBe(4);
});
