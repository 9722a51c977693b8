import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { simulateTrial } from '../../../../trial/simulate.ts';
import type { SpecInput } from '../../../../trial/spec/schema.ts';
import { ordealInProcess } from '../../../cli/in-process.ts';
import { addFile, own, ownSpec } from '../../../own-definitions.ts';
import { buildScenarioSpec } from '../../../series/hunt/specs.ts';
import { seriesLength } from '../../../series-length.ts';
import { type Edit, MISTAKES, writeEdited } from './mistakes.ts';
import { editStatusFields, SNAPSHOTS, VARIANTS } from './variants.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-raft-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
let files = 0;

async function loadEditedExample(edits: readonly Edit[]): Promise<string> {
  const file = writeEdited(path.join(folder, `${files++}.js`), edits);
  await addFile('system', file);
  return file;
}

const specOf = (system: string, seed: number) =>
  buildScenarioSpec(seed, { target: { system, ...own }, bugs: [], timeMs: 5000 });

/**
 * Seeds that are known to show a mistake late in the search. They only save time: if one no longer does, the search
 * goes on.
 */
const LIKELY: { readonly [mistake: string]: number } = {
  'votes-twice': 2,
  'old-vote-counted': 6,
  'quorum-off-by-one': 2,
  'previous-term-unchecked': 5,
  'truncate-without-conflict': 6,
  'commit-previous-term': 5,
  'log-check-by-length': 20,
  'commit-past-new-entries': 27,
};

/** With `rule`, it goes on after a seed in which the mistake breaks another rule first. */
async function firstFind(edits: readonly Edit[], seeds: number, likely = 1, rule = /(?:)/) {
  const system = await loadEditedExample(edits);
  let hasPassed = false;
  for (const seed of new Set([likely, ...Array.from({ length: seeds }, (_, at) => at + 1)])) {
    const { verdict } = await simulateTrial(specOf(system, seed), { details: false });
    const find = verdict.anomalies[0]?.facts ?? verdict.reasons[0];
    if (verdict.outcome === 'pass') hasPassed = true;
    else if (verdict.outcome !== 'vacuous' && rule.test(JSON.stringify(find))) return find;
  }
  return hasPassed ? null : 'every seed was vacuous';
}

async function run(edits: readonly Edit[], more: Partial<SpecInput> = {}) {
  return simulateTrial(
    ownSpec({
      seed: 1,
      world: 'simulator',
      system: await loadEditedExample(edits),
      timeMs: 2000,
      ratePerSecond: 100,
      keys: 1,
      bursts: true,
      faults: [],
      ...more,
    }),
  );
}

describe("Raft's rules on a user's node", () => {
  // That one takes many seeds; bench/systems/raft-example.ts tries it.
  it.each(Object.entries(MISTAKES).filter(([name]) => name !== 'vote-reset-follower'))(
    'name the mistake %s',
    async (name, { edit, rule }) => {
      expect(await firstFind([edit], 300, LIKELY[name], rule)).toMatchObject({
        invariant: expect.stringMatching(rule),
        term: expect.any(Number),
      });
    },
  );

  it.each(Object.entries(VARIANTS))(
    'accept a correct Raft, but not without its log check: %s',
    async (_name, edits) => {
      expect(await firstFind(edits, seriesLength({ suite: 2, nightly: 4 }))).toBeNull();
      const unchecked = MISTAKES['previous-term-unchecked']?.edit as Edit;
      expect(await firstFind([...edits, unchecked], 100, LIKELY['previous-term-unchecked'])).toMatchObject({
        invariant: expect.stringMatching(/log matching|state-machine safety/),
      });
    },
  );

  it.each([
    [/placeholder: add "firstIndex"/, [editStatusFields('vote, log: [null, ...log], commitIndex')]],
    [
      /as after a snapshot: add "firstIndex"/,
      [...SNAPSHOTS, editStatusFields('vote, log: log.slice(base), commitIndex')],
    ],
    [/a new node has "commitIndex" 0 and "firstIndex" 0/, [editStatusFields('vote, log, firstIndex: 0, commitIndex')]],
    [/"vote" must be a node's name/, [editStatusFields('vote: -1, log, commitIndex')]],
    [/"commitIndex" must be an integer/, [editStatusFields('vote, log')]],
    [/need "log", too/, [editStatusFields('vote, entries: log, commitIndex')]],
    [/need "vote", too/, [editStatusFields('voted_for: vote, log, commitIndex')]],
    [/"role" must be a string/, [['({ role, term,', '({ state: role, term,'] as const]],
    [/"term" must be an integer/, [['({ role, term,', '({ role, currentTerm: term,'] as const]],
    [/no "role" has been 'leader'/, [['({ role, term,', '({ role: role[0], term,'] as const]],
    [/status .* failed: votedFor is not defined/, [editStatusFields('votedFor, log, commitIndex')]],
  ])('refuse a status that they would misread: %s', async (message, edits) => {
    expect(await firstFind(edits, 1)).toMatch(message);
  });
});

it('reads a role in capitals, and refuses a misspelt "invariants"', async () => {
  const edits = [MISTAKES['commit-previous-term']?.edit as Edit, ['({ role,', '({ role: role.toUpperCase(),'] as const];
  expect(await firstFind(edits, 100, LIKELY['commit-previous-term'])).toMatchObject({ invariant: 'justified commit' });
  await expect(loadEditedExample([['start(host)', 'invariant: {}, start(host)']])).rejects.toThrow(
    'did you mean "invariants"',
  );
});

describe('one leader a term', () => {
  const allLead: Edit[] = [
    ['{ role, term, vote, log, commitIndex }', "{ role: commitIndex > 0 ? 'leader' : 'candidate', term: 1 }"],
  ];

  it('needs only role and term, also on processes', async () => {
    expect((await run(allLead)).verdict.anomalies[0]?.facts.invariant).toBe('election safety');
    const { code, out } = await ordealInProcess(
      folder,
      'run',
      '--system',
      await loadEditedExample(allLead),
      '--time',
      '1h',
      '--faults',
      'none',
      '--quiet',
      '--nodes',
      '2',
      '--seed',
      '1',
    );
    expect({ code, out }).toEqual({ code: 1, out: expect.stringMatching(/both\s+leader\s+of\s+term\s+1/) });
  });

  it.each<Edit>([
    ["'leader' : 'candidate'", "'leader' : 'starting'"],
    ["name: 'plain-raft',", "name: 'other', raft: false,"],
  ])('is not asked of other protocols: %s becomes %s', async (...edit) => {
    expect((await run([...allLead, edit])).verdict.outcome).toBe('pass');
  });
});

describe("the hunt of a user's node", () => {
  it('varies the size, chases leaders and replays messages of any name', async () => {
    const system = await loadEditedExample([]);
    const specs = Array.from({ length: 60 }, (_, seed) => specOf(system, seed));
    expect(specs.map(({ nodes }) => nodes)).toEqual(expect.arrayContaining([3, 4, 5]));
    const spec = specs.find(({ faults, simulation }) => faults[0] === 'chase' && simulation?.network.oldMessagesPpm);
    const { marks, recording } = await simulateTrial(spec as (typeof specs)[number]);
    expect(marks['old-reply-again']).toBeGreaterThan(0);
    expect(recording.faults).toContainEqual(expect.objectContaining({ kind: 'chase', tookEffect: true }));
  });

  it.each([
    [{ clientsMoveOn: true }, 0.7],
    // Two of these clients stay on the followers.
    [{ followLeader: true, clients: 12 }, 0.6],
  ])('gathers clients at a leader with %j', async (fields, okShareMin) => {
    const refusing: Edit[] = [['if (leader === null) return', "if (role !== 'leader') return"]];
    const { ok, operations } = (await run(refusing, { ...fields, ratePerSecond: 400, bursts: false })).verdict
      .statistics;
    expect(ok / operations).toBeGreaterThan(okShareMin);
  });

  it('chases any node if none says that it leads', async () => {
    const { recording } = await run([['status: () =>', 'unused: () =>']], { faults: ['chase'], timeMs: 5000 });
    expect(recording.faults).toContainEqual(expect.objectContaining({ kind: 'chase', tookEffect: true }));
  });

  it('does not fire a timer early when clocks are set or healed', async () => {
    const timers = "host.after(3600e9, () => host.mark('hour')); host.after(2e9, () => host.mark('seconds'));";
    const { marks } = await run([['restore();', `restore(); ${timers}`]], { faults: ['clock'], timeMs: 5000 });
    expect({ hour: marks.hour, seconds: marks.seconds }).toEqual({ hour: undefined, seconds: 3 });
  });
});
