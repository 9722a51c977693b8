import { describe, expect, it } from 'vitest';
import { renderIsolationPage } from '../../../reports/isolation/page.ts';
import { isTested } from '../../../reports/isolation/survey.ts';
import { isolationPage } from '../isolation-page.ts';

describe('the page of isolation levels', () => {
  it.each([
    ['pass', 'serializable', 'Serializable</td>'],
    ['vacuous', 'serializable', 'the reason</td>'],
    ['violation', 'read-committed', 'weaker than serializable'],
    ['violation', 'serializable', '<span class="less">the reason'],
  ] as const)('after a trial that ended as %s and showed %s, its cell has "%s"', (outcome, held, cell) => {
    const [system] = isolationPage().systems;
    const level = { ...system!.levels[0]!, promised: 'serializable', outcome, held, reasons: ['the reason'] } as const;
    expect(renderIsolationPage({ ...isolationPage(), systems: [{ ...system!, levels: [level] }] })).toContain(cell);
  });

  it('escapes names that come from a system file', () => {
    const [system] = isolationPage().systems;
    const systems = [{ ...system!, title: '<script>alert(1)</script>' }];
    expect(renderIsolationPage({ ...isolationPage(), systems })).not.toContain('<script>');
  });
});

it('a column sums its kinds of anomaly, is forbidden if one is, and "Other" takes the rest', () => {
  const system = isolationPage().systems[0]!;
  const example = { sentence: '', report: '', forbidden: false };
  const findings = [
    { ...example, kind: 'aborted-read', count: 2 },
    { ...example, kind: 'dirty-write', count: 3, forbidden: true },
    { ...example, kind: 'stale-read', count: 1 },
  ] as const;
  const page = renderIsolationPage({
    ...isolationPage(),
    systems: [{ ...system, levels: [{ ...system.levels[0]!, findings }] }],
  });
  expect(page.match(/(?<=aria-label=")[^"]*/g)).toEqual(['Dirty read: 5 times, forbidden', 'Other: 1 time, allowed']);
  expect(isTested({ ...system.levels[0]!, outcome: 'pass', transactions: 0 })).toBe(false);
});
