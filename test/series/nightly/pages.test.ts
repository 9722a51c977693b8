import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { validateXML } from 'xmllint-wasm';
import { type NightlyItem, NOTHING_MEASURED, storedNightlyRunSchema } from '../../../history/store/nightly-run.ts';
import { formatAnnotations } from '../../../reports/nightly/annotations.ts';
import { renderIndex } from '../../../reports/nightly/index-page.ts';
import { renderJUnit } from '../../../reports/nightly/junit.ts';
import { nightlyExitCodeOf, nightlyOutcomeOf } from '../../../reports/nightly/outcome.ts';
import { buildNightlyPage } from '../../../reports/nightly/page-data.ts';
import { describeNightlyRun } from '../../../reports/nightly/sentence.ts';
import { renderSummary } from '../../../reports/nightly/summary.ts';
import { buildFailedItem, buildItem, buildNightlyRun, buildReplays } from './records.ts';

const HOSTILE = '<b>&"\'</b> ]]> `x` | **y** \u0000\u001b[31m\u202e ::error::%0A\n::warning::z\r\n</script>';
const canary = buildItem({ id: 'canary/simulator/no-dedupe', kind: 'canary', sentence: 'caught' });
const hunt = buildItem({ id: 'hunt', kind: 'hunt' });
const waiting = buildItem({ id: 'trial/later', state: 'not-run', outcome: null, sentence: 'not run: no time' });
const each: readonly NightlyItem[] = [
  canary,
  buildItem(),
  buildFailedItem('violation', 'stale read', {
    id: 'trial/v',
    report: 'reports/v.html',
    again: 'npx ordeal repro bundles/v.ordeal',
  }),
  buildFailedItem('vacuous', 'too little', { id: 'trial/vac' }),
  buildFailedItem('unknown', 'out of time', { id: 'trial/unk' }),
  buildFailedItem('broken', 'node n1 did not start', { id: 'trial/b' }),
  waiting,
  hunt,
];
const hostile = buildFailedItem('violation', HOSTILE, { id: `trial/${HOSTILE}`, title: HOSTILE, again: HOSTILE });

async function validate(xml: string): Promise<readonly string[]> {
  const schema = readFileSync(new URL('./junit.xsd', import.meta.url), 'utf8');
  const { errors } = await validateXML({
    xml: [{ fileName: 'junit.xml', contents: xml }],
    schema: [{ fileName: 'junit.xsd', contents: schema }],
  });
  return errors.map(({ rawMessage }) => rawMessage);
}

describe('the outcome of a night', () => {
  const outcome = (...items: NightlyItem[]) => nightlyOutcomeOf(buildNightlyRun(1, items));
  it('is its worst item: violation, broken, unknown, vacuous, pass', () => {
    expect(outcome(...each)).toBe('violation');
    expect(outcome(hunt, buildFailedItem('broken', ''), buildFailedItem('unknown', ''))).toBe('broken');
    expect(outcome(hunt, buildFailedItem('vacuous', ''), buildFailedItem('unknown', ''))).toBe('unknown');
    expect(outcome(hunt, buildFailedItem('vacuous', ''))).toBe('vacuous');
    expect(outcome(hunt, canary)).toBe('pass');
    expect(nightlyExitCodeOf(buildNightlyRun(1, each))).toBe(1);
    expect(nightlyExitCodeOf(buildNightlyRun(1, [hunt]))).toBe(0);
    expect(nightlyExitCodeOf(buildNightlyRun(1, [hunt], { interrupted: true }))).toBe(130);
  });

  it('is never green without a trial, with something left out, or without its canary', () => {
    expect(outcome()).toBe('vacuous');
    expect(outcome(canary)).toBe('vacuous');
    expect(outcome(hunt, waiting)).toBe('unknown');
    expect(outcome(hunt, { ...canary, state: 'not-run', outcome: null })).toBe('broken');
  });

  it('is summarised in a sentence that omits nothing', () => {
    expect(describeNightlyRun(buildNightlyRun(1, each))).toBe(
      'Nightly run of 2026-11-01 on the built-in cluster: 1 violation (Violation), 1 error, 1 undecided result, 1 vacuous result and 1 of 8 items not run. Not tested: trial/later (not run).',
    );
    expect(describeNightlyRun(buildNightlyRun(1, [buildFailedItem('broken', 'missed', { kind: 'canary' })]))).toMatch(
      /1 canary not caught\.$/,
    );
    expect(describeNightlyRun(buildNightlyRun(1, [hunt]))).toMatch(/no inconsistency found in/);
  });
});

describe('the JUnit file', () => {
  it('is valid for CI systems, however hostile the text', async () => {
    expect(await validate(renderJUnit(buildNightlyRun(1, [...each, hostile])))).toEqual([]);
    expect(await validate(renderJUnit(buildNightlyRun(1, [])))).toEqual([]);
    expect(await validate(renderJUnit(buildNightlyRun(1, each)).replace('tests="8"', 'tests="eight"'))).not.toEqual([]);
  });

  it('counts violations and vacuous trials as failures, and broken, unknown and skipped ones as errors', () => {
    const xml = renderJUnit(buildNightlyRun(1, each));
    expect(xml).toMatch(/<testsuites [^>]*tests="8" failures="2" errors="3"/);
    const kinds = [...xml.matchAll(/<(failure|error) type="([\w-]+)"/g)].map(
      ([, element, type]) => `${element} ${type}`,
    );
    expect(kinds).toEqual(['failure violation', 'failure vacuous', 'error unknown', 'error broken', 'error not-run']);
  });
});

describe('the annotations', () => {
  it('are one line each, and recorded text cannot inject a command', () => {
    const lines = formatAnnotations(
      buildNightlyPage(buildNightlyRun(1, [hunt, hostile, buildFailedItem('vacuous', HOSTILE)]), [
        buildNightlyRun(0, []),
      ]),
    );
    expect(lines).toHaveLength(3);
    for (const line of lines) {
      expect(line).toMatch(/^::(error|warning) title=[^:,]*::/);
      expect(line).not.toMatch(/[\r\n]/);
    }
  });

  it('are omitted for a pass, and capped at the number that GitHub shows', () => {
    expect(formatAnnotations(buildNightlyPage(buildNightlyRun(1, [hunt]), [buildNightlyRun(0, [])]))).toEqual([]);
    const words = ['aa', 'bb', 'cc', 'dd', 'ee', 'ff', 'gg', 'hh', 'ii', 'jj', 'kk', 'll', 'mm'];
    const lines = formatAnnotations(
      buildNightlyPage(
        buildNightlyRun(
          1,
          words.map((word) => buildFailedItem('violation', word)),
        ),
        [buildNightlyRun(0, [])],
      ),
    );
    expect(lines).toHaveLength(10);
    expect(lines.at(-1)).toMatch(/5 more failures: see the summary/);
  });
});

describe('the summary', () => {
  it('marks failures as new, seen or gone', () => {
    const earlier = [
      buildNightlyRun(1, [buildFailedItem('violation', 'old')]),
      buildNightlyRun(2, [buildFailedItem('violation', 'stale read')]),
    ];
    const text = renderSummary(
      buildNightlyPage(
        buildNightlyRun(
          3,
          [hunt, canary, buildFailedItem('violation', 'stale read'), buildFailedItem('broken', 'fresh')],
          buildReplays(buildFailedItem('violation', 'old')),
        ),
        earlier,
      ),
    );
    expect(text).toContain('seen in 1 of the last 2 nightly runs');
    expect(text).toContain('new, not seen in the last 2 nightly runs');
    expect(text).toMatch(/Fixed:.*old /);
  });

  it('puts a node’s words in a code span, where a name or an address stays text', () => {
    const text = renderSummary(
      buildNightlyPage(buildNightlyRun(1, [buildFailedItem('broken', 'ask @ann at `www.example.org`')]), []),
    );
    expect(text).toContain('\n`` ask @ann at `www.example.org` ``');
    expect(text.replace(/`` .*? ``/g, '')).not.toContain('@ann');
  });

  it('is kept small, and nothing in it is read as markup', () => {
    const many = Array.from({ length: 3000 }, (_, at) =>
      buildFailedItem('violation', `${HOSTILE} ${String.fromCharCode(97 + (at % 26)).repeat(1 + (at % 40))}`, {
        id: `trial/${at}`,
      }),
    );
    const text = renderSummary(buildNightlyPage(buildNightlyRun(1, [hostile, ...many]), []));
    expect(text.length).toBeLessThan(70_000);
    const outsideOfCode = text.split('\n').filter((line) => !line.startsWith('    '));
    expect(outsideOfCode.join('\n').replace(/(`+) .*? \1(?!`)/g, '')).not.toMatch(/<b>|^::/m);
    expect(text).not.toContain('\u202e');
  });
});

describe('the page', () => {
  it('escapes recorded text and loads no external resources', () => {
    const page = renderIndex(buildNightlyPage(buildNightlyRun(1, [...each, hostile]), [buildNightlyRun(0, [])]));
    expect(page).not.toContain('<b>&');
    expect(page).not.toContain('\u202e');
    expect(page).not.toMatch(/<script[^>]|https?:\/\/|url\([^#]/);
    expect(page).toContain("default-src 'none'");
    expect(page).toContain('href="reports/v.html"');
  });
});

describe('a night whose hunt found violations', () => {
  const find = (seed: number) => buildFailedItem('violation', 'stale read', { id: `hunt/s${seed}`, kind: 'hunt' });
  // Earlier versions recorded the hunt itself as a pass.
  const red = storedNightlyRunSchema.parse(buildNightlyRun(1, [buildItem(), hunt, find(1), find(2), find(3)]));

  it('shows the hunt as failed everywhere, and counts its finds as one failure', () => {
    const page = buildNightlyPage(red, []);
    expect(describeNightlyRun(red)).toContain(': 1 violation ');
    expect(renderSummary(page)).toContain('| hunt | 3 | · | 3 |');
    expect(renderJUnit(red)).toMatch(/<testcase name="hunt"[^>]*>\n<failure/);
    expect(/<section id="hunt">.*?<\/section>/s.exec(renderIndex(page))?.[0]).not.toContain('Pass');
  });

  it('stands out in the trends of the next night', () => {
    const page = buildNightlyPage(buildNightlyRun(2, [buildItem(), hunt]), [red]);
    expect(page.recentOutcomes).toMatchObject([
      { outcome: 'violation', failures: 1 },
      { outcome: 'pass', failures: 0 },
    ]);
    expect(renderSummary(page)).toContain('| outcome | **violation** | pass |\n| distinct failures | 1 | 0 |');
    expect(renderIndex(page)).toMatch(/id="trends"><h2>Trends<\/h2><figure class="strip">.*from 25% to 100%/s);
  });
});

it('a falling trend is captioned from its first value to its last', () => {
  const [slow, quick] = [2.55e9, 0].map((recoveryNs) => buildItem({ measures: { ...NOTHING_MEASURED, recoveryNs } }));
  expect(renderIndex(buildNightlyPage(buildNightlyRun(2, [quick!]), [buildNightlyRun(1, [slow!])]))).toContain(
    'from 2.55 s to 0 s',
  );
});

it('the index warns beside the verdict if no canary ran, and tells a failure once', () => {
  const index = (...items: NightlyItem[]) => renderIndex(buildNightlyPage(buildNightlyRun(1, items), []));
  expect(index(hunt)).toMatch(/No canary tested.*canaries: \[.*<\/header>/s);
  expect(index(hunt, canary)).not.toContain('No canary tested');
  expect(
    index(buildFailedItem('violation', 'stale read', { sentence: 'client 3 read 7' })).split('client 3 read 7'),
  ).toHaveLength(2);
});
