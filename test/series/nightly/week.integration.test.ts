import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { playWeek } from '../../../bench/series/week/week.ts';
import { edit, inProcessShellIn, NODE, nightIn, projectWith, read } from '../../project/projects.ts';

/** It takes 300 seeds to show that a failure is gone, so trials have few operations. Slow writes make those overlap. */
const SLOW_NODE = NODE['my-node.js'].replace("sync('log', keep)", "sync('log', () => host.after(60e6, keep))");
const BUSY = '{ name: busy, world: simulator, faults: [[]], time: 600ms, rate: 150, seeds: 1 }';
const PAIR = '{ name: pair, world: simulator, faults: [[]], time: 600ms, rate: 150, nodes: [2], seeds: 1 }';
const configOf = (...matrices: string[]) => `system: ./my-node.js\nmatrices: [${matrices}]\nhunt: { share: 0 }\n`;

const FLAW = 'written.size > 10 ? null : ';
const BUGS: Record<string, readonly [right: string, wrong: string]> = {
  hides: ['done(values.get', `done(host.nodes.length === 3 && ${FLAW}values.get`],
  invents: ['value);\n        done', 'host.nodes.length === 2 && written.size > 10 ? -1 : value);\n        done'],
};

it('in a week of nights each bug is new once, known while it lasts and gone after its fix, and git finds it', () => {
  const folder = projectWith({
    'project/package.json': '{"type": "module"}',
    'project/my-node.js': SLOW_NODE,
    'project/ordeal.yaml': configOf(BUSY, PAIR),
  });
  const messages: string[] = [];
  const problems = playWeek({
    folder,
    days: [[], ['hides'], ['hides', 'invents'], []].map((bugs, at) => ({
      date: `2026-12-2${at}`,
      bugs,
      budget: '20m',
    })),
    bisected: 'invents',
    setBug(project, bug, isPresent) {
      const [right = '', wrong = ''] = BUGS[bug] ?? [];
      edit(project, 'my-node.js', isPresent ? right : wrong, isPresent ? wrong : right);
    },
    print: (line) => messages.push(line),
  });
  expect([...messages, ...problems]).toEqual([
    '2026-12-20, correct: pass',
    '2026-12-21, hides: violation, hides new',
    '2026-12-22, hides and invents: violation, hides known, invents new',
    '2026-12-23, correct: pass, hides gone, invents gone',
    'git bisect: Add invents',
  ]);
  const [replay] = nightIn(join(folder, '2026-12-22')).items;
  expect(replay).toMatchObject({ kind: 'replay', outcome: 'violation' });
  expect(read(folder, '2026-12-22/ordeal-nightly', replay?.log ?? '')).toContain('read');
  expect(read(folder, '2026-12-23/ordeal-nightly/summary.md')).toMatch(
    /Not tested.*No hunt ran.*Untested faults: kill/s,
  );
});

it('a shard’s failure is replayed and can be expected, and a refused night leaves a summary', async () => {
  const root = projectWith({
    'my-node.js': SLOW_NODE.replace('values.get', `${FLAW}values.get`),
    'ordeal.yaml': configOf(BUSY),
  });
  const ordeal = inProcessShellIn(root);
  await ordeal('nightly --seed-of 2026-11-20 --shard 1/1 --store elsewhere --out shard', 1);
  await ordeal('merge shard', 1);
  const failure = nightIn(root).items[0]?.fingerprint?.id;
  const entry = `expectedFailures: [{ failure: "${failure}", reason: ticket 12, until: 2999-01-01 }]`;
  writeFileSync(join(root, 'ordeal.yaml'), configOf(BUSY) + entry);
  expect(await ordeal('nightly --seed-of 2026-11-20 --verbose', 0)).toMatch(
    /PASS .*1 expected failure.*replay\/.*ticket 12/s,
  );
  expect(read(root, 'ordeal-nightly/junit.xml')).toContain('<skipped>');

  edit(root, 'ordeal.yaml', '2999-01-01', 'soon');
  await ordeal('nightly', 64);
  expect(read(root, 'ordeal-nightly/summary.md')).toMatch(/NO VERDICT.*is not a date/s);
  expect(existsSync(join(root, 'ordeal-nightly/result.json'))).toBe(false);
  expect(read(root, 'ordeal-nightly/previous-night/summary.md')).toContain('ticket 12');
  await ordeal('nightly --budget soon --out typo', 64);
  expect(read(root, 'typo/summary.md')).toMatch(/NO VERDICT.*--budget/s);
});
