import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { SurveyedSystem } from '../../reports/isolation/survey.ts';
import { lacks } from '../needs.ts';
import { ordealInProcess } from './in-process.ts';

const directory = mkdtempSync(join(tmpdir(), 'ordeal-isolation-'));
const ordeal = (...args: string[]) => ordealInProcess(directory, ...args);
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe.skipIf(lacks('postgres'))('ordeal isolation', () => {
  it('runs transactions at each level of a database, and writes a page that links to examples', async () => {
    const places = ['--store', join(directory, 'store'), '--out', join(directory, 'out')];
    const { code, out } = await ordeal('isolation', 'postgres', '--time', '2s', '--json', ...places);
    const { title, levels } = JSON.parse(out) as SurveyedSystem;
    expect({ code, title }).toEqual({ code: 0, title: expect.stringMatching(/^PostgreSQL \d/) });
    expect(levels.map(({ name }) => name)).toEqual(['read-committed', 'repeatable-read', 'serializable']);
    expect(levels[2]).toMatchObject({ held: 'strict-serializable', findings: [] });
    const page = readFileSync(join(directory, 'out', 'index.html'), 'utf8');
    for (const { report } of levels.flatMap(({ findings }) => findings)) {
      expect(page).toContain(`href="${report}"`);
      expect(existsSync(join(directory, 'out', report))).toBe(true);
    }
  });
});

it('the error for an unknown system lists the available ones', async () => {
  expect(await ordeal('isolation', 'postgras')).toMatchObject({ code: 64, err: expect.stringContaining('postgres') });
});
