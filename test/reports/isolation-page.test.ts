import { describe, expect, it } from 'vitest';
import { renderIsolationPage } from '../../reports/isolation/page.ts';
import { isolationPage } from './isolation-page.ts';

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
