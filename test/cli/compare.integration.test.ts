import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ordealInProcess } from './in-process.ts';

const store = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-compare-'));
afterAll(() => fs.rmSync(store, { recursive: true, force: true }));

describe('ordeal compare', () => {
  it('runs the same trial on each system and writes one page, with a link to each report', async () => {
    const args = '--nodes 1 --time 1s --rate 200 --faults none --seed 1 --quiet --json'.split(' ');
    const { code, out, err } = await ordealInProcess(store, 'compare', 'raft', 'raft', ...args, '--store', store);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    const compared = JSON.parse(out) as { page: string; systems: { trial: string; confirmed: number; lost: number }[] };
    expect(compared.systems).toMatchObject([
      { system: 'raft', outcome: 'pass', lost: 0 },
      { system: 'raft', outcome: 'pass', lost: 0 },
    ]);
    const page = fs.readFileSync(compared.page, 'utf8');
    for (const { trial, confirmed } of compared.systems) {
      expect(confirmed).toBeGreaterThan(0);
      expect(page).toContain(`href="${trial}.html"`);
      expect(fs.existsSync(path.join(path.dirname(compared.page), `${trial}.html`))).toBe(true);
    }
  });

  it('requires at least two systems', async () => {
    const { code, err } = await ordealInProcess(store, 'compare', 'raft', '--store', store);
    expect({ code, err }).toEqual({ code: 64, err: expect.stringContaining('name at least two systems') });
  });
});
