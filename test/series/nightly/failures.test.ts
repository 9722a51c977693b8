import { describe, expect, it } from 'vitest';
import { computeFailureId } from '../../../history/reasons/failure-id.ts';
import type { Fingerprint, NightlyRun } from '../../../history/store/nightly-run.ts';
import { buildBisectCommand } from '../../../reports/nightly/commit-range.ts';
import { buildNightlyPage } from '../../../reports/nightly/page-data.ts';
import type { ItemResult } from '../../../series/nightly/item.ts';
import { buildItem, buildNightlyRun, buildReplays, titled } from './records.ts';

const symptom = (...parts: string[]): Fingerprint => ({
  id: computeFailureId('violation', 'raft', ['linearizability', ...parts]),
  outcome: 'violation',
  ...titled(String(parts[0])),
});
const stale = symptom('stale-read');
const older = symptom('newer-then-older');

const showing = (...symptoms: Fingerprint[]) =>
  ({
    ...buildItem(),
    outcome: 'violation',
    wallMs: 1,
    fingerprint: symptoms[0] ?? null,
    symptoms,
  }) satisfies ItemResult;

it('a failure is not listed as gone on a night that shows its symptom under another id', () => {
  const nights = [
    buildNightlyRun(1, [showing(older)]),
    buildNightlyRun(2, [buildItem()], buildReplays(showing(older))),
  ];
  expect(buildNightlyPage(buildNightlyRun(3, [showing(stale, older)]), nights).gone).toEqual([]);
});

describe('the commits of a failure', () => {
  const failed = { ...showing(stale), bundle: 'bundles/a.ordeal', again: 'npx ordeal repro bundles/a.ordeal' };
  const commandAfter = (...nights: NightlyRun[]) => {
    const page = buildNightlyPage(buildNightlyRun(9, [failed], { commit: 'ff' }), nights);
    return page.failures.map((failure) => buildBisectCommand(failure))[0];
  };
  const green = buildNightlyRun(1, [buildItem()], { commit: 'aa' });

  it('skip nights that did not run its check, or that missed it at a commit which failed later', () => {
    const other = buildNightlyRun(2, [buildItem({ id: 'trial/set/none/s1' })], { commit: 'bb' });
    expect(
      commandAfter(
        green,
        other,
        buildNightlyRun(3, [buildItem()], { commit: 'cc' }),
        buildNightlyRun(4, [failed], { commit: 'cc' }),
      ),
    ).toBe('npx ordeal repro ordeal-nightly/bundles/a.ordeal --bisect-from aa');
  });

  it('begin anew when it comes back', () => {
    const fixed = buildNightlyRun(3, [buildItem()], { commit: 'cc', ...buildReplays(failed) });
    expect(commandAfter(green, buildNightlyRun(2, [failed], { commit: 'bb' }), fixed)).toContain('--bisect-from cc');
  });

  it('give no command for uncommitted code', () => {
    for (const commit of [null, 'aa-dirty']) expect(commandAfter({ ...green, commit })).toBeNull();
  });
});

it('a hunt that met an expected failure still has the gaps of its passes', () => {
  const hunt = buildItem({
    id: 'hunt',
    kind: 'hunt',
    outcome: 'violation',
    isExpected: true,
    gaps: ['no node restarted'],
  });
  expect(buildNightlyPage(buildNightlyRun(1, [hunt]), []).gaps).toMatchObject([{ text: 'no node restarted' }]);
});
