import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { NightlyWorkspace, TINY_CONFIG } from './workspace.ts';

describe('a night', () => {
  it('refuses wrong usage with one line, and touches no directory that is not its own', async () => {
    const place = new NightlyWorkspace(TINY_CONFIG);
    const mine = join(place.directory, 'mine');
    mkdirSync(mine);
    writeFileSync(join(mine, 'thesis.txt'), 'years of work');
    const refused = await place.nightly('mine');
    expect({ code: refused.code, err: refused.err }).toEqual({ code: 64, err: expect.stringContaining('thesis.txt') });
    expect(readdirSync(mine)).toEqual(['thesis.txt']);
    for (const [flag, value, says] of [
      ['--shard', '3/2', 'i from 1 to n'],
      ['--seed-of', '2026-02-30', 'is not a date'],
      ['--bug', 'no-dedup', 'did you mean no-dedupe'],
    ] as const) {
      const { code, err } = await place.nightly('out', flag, value);
      expect({ flag, code, err }).toEqual({ flag, code: 64, err: expect.stringContaining(says) });
    }
  });

  it('prints its plan without running it', async () => {
    const place = new NightlyWorkspace(TINY_CONFIG);
    const { code, out } = await place.nightly('out', '--dry-run');
    expect(code).toBe(0);
    expect(out).toMatch(/^plan [0-9a-f]{12} of 2026-11-20: 5 items/);
    expect(existsSync(join(place.directory, 'out'))).toBe(false);
  });
});
