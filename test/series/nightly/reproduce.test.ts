import { describe, expect, it } from 'vitest';
import { buildNightlyCommand } from '../../../reports/nightly/outcome.ts';
import { buildNightlyRun } from './records.ts';

describe('the command that plans a night again', () => {
  it('has every flag that affects the plan, quoted for a shell', () => {
    const change = {
      config: "nights/it's.yaml",
      bugs: ['no-dedupe'],
      shard: { index: 2, count: 3 },
      budgetMs: 333_333,
    };
    expect(buildNightlyCommand(buildNightlyRun(20, [], change))).toBe(
      "npx ordeal nightly --config 'nights/it'\\''s.yaml' --seed-of 2026-11-20 --budget 1000s --shard 2/3 --bug no-dedupe",
    );
  });

  it('names no configuration if none was used', () => {
    expect(buildNightlyCommand(buildNightlyRun(20, []))).toBe('npx ordeal nightly --seed-of 2026-11-20 --budget 30m');
  });

  it('names a system and a workload of your own', () => {
    expect(buildNightlyCommand(buildNightlyRun(20, [], { system: './my-store.js', workload: 'set' }))).toBe(
      'npx ordeal nightly --system ./my-store.js --workload set --seed-of 2026-11-20 --budget 30m',
    );
  });
});
