import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { expect, it, vi } from 'vitest';
import { z } from 'zod';
import { expecting } from '../../../history/gaps/gap.ts';
import { because } from '../../../history/reasons/reason.ts';
import { CRASH_VARIANTS, SITE_CHARACTERS_MAX, SITES_MAX } from '../../../nemesis/crash-sites/counts.ts';
import { createHostedHunt } from '../../../series/hunt/planning/hosted.ts';
import { NOTHING_LEARNED } from '../../../series/hunt/search/learned.ts';
import { OfferBoard } from '../../../series/queue/board.ts';
import { acceptHunt, batchJobSchema, parseBatchResult, runBatch, scenariosOf } from '../../../series/queue/hunt.ts';
import { computeCodeIdentity, whyIncompatible } from '../../../series/queue/identity.ts';
import { BYTES_MAX, decodePayload, encodePayload } from '../../../series/queue/payload.ts';
import { summarizeWithoutVerdict } from '../../../series/summary.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { buildSummary, scriptRunner } from '../summaries.ts';

it('a result that is damaged or leaves seeds out makes its seeds broken', () => {
  const passes = (...seeds: number[]) =>
    encodePayload(
      'result',
      seeds.map((seed) => summarizeWithoutVerdict({ seed, world: 'simulator' }, 'pass', because('interrupted'))),
    );
  const outcomes = (result: unknown) =>
    parseBatchResult({ from: 1, count: 3, world: 'simulator' }, result).map(({ outcome }) => outcome);
  expect(outcomes(passes(1, 2, 3))).toEqual(['pass', 'pass', 'pass']);
  for (const result of [passes(1, 2), passes(1, 2, 3, 4), passes(1, 2, 2), encodePayload('result', {}), 'text', null])
    expect(outcomes(result)).toEqual(['broken', 'broken', 'broken']);
});

it('a job over the size limit is neither sent nor read', () => {
  const large = 'x'.repeat(BYTES_MAX.job);
  expect(() => encodePayload('job', large)).toThrow('larger than');
  expect(() => decodePayload('job', deflateRawSync(JSON.stringify(large)).toString('base64'), z.string())).toThrow(
    'larger than',
  );
});

it('a job holds as many crash sites as a hunt can learn', () => {
  const sites = Array.from({ length: SITES_MAX }, (_, n) => `sync ${n}`.padEnd(SITE_CHARACTERS_MAX, '"'));
  const fill = <T>(keys: readonly string[], value: T) => Object.fromEntries(keys.map((key) => [key, value]));
  const learned = {
    ...NOTHING_LEARNED,
    crashCounts: fill(sites, fill(CRASH_VARIANTS, 1e6)),
    firstSeeds: fill(sites, 1e9),
  };
  const job = { from: 1, count: 1, learned };
  expect(decodePayload('job', encodePayload('job', job), batchJobSchema)).toEqual(job);
});

it('a worker says how it differs from the sender', () => {
  const sender = { version: '1.0.0', code: 'a', commit: 'c1', files: { 'store.js': 'x' } };
  expect(whyIncompatible(sender, { ...sender, commit: null, files: { ...sender.files, more: 'y' } })).toBeNull();
  expect(whyIncompatible(sender, { ...sender, version: '1.1.0' })).toMatch(/1\.1\.0.*1\.0\.0/);
  expect(whyIncompatible(sender, { ...sender, code: 'b' })).toContain('another build');
  expect(whyIncompatible(sender, { ...sender, commit: 'c2' })).toMatch(/c2.*c1/);
  expect(whyIncompatible(sender, { ...sender, files: {} })).toContain("the worker's project lacks store.js");
});

it('an offer cannot make a worker load a file or run a program', () => {
  const project = { targets: [] };
  const accept = (hunted: object) => () =>
    acceptHunt(
      {
        kind: 'hunt',
        hunted,
        bugs: [],
        scenarios: scenariosOf(createHostedHunt({}, [], 100)),
        stopAtFind: true,
      },
      project,
    );
  expect(accept({ system: './examples/my-node.js' })).toThrow('may not run code');
  expect(accept({ system: 'maelstrom', options: { node: './node.py' } })).toThrow("the worker's project does not use");
});

it('a violation may end a batch early, and arrives with all that the sender adds up', () => {
  const trials = [
    buildSummary('pass', {
      gaps: [expecting('nodes', ['n1'])],
      methods: { offered: ['read'], succeeded: [] },
      overloaded: true,
      peersConnected: false,
      independentNodes: true,
    }),
    buildSummary('violation', { seed: 2, bundle: 'abc' }),
  ];
  expect(parseBatchResult({ from: 1, count: 3, world: 'processes' }, encodePayload('result', trials))).toEqual(trials);
});

it.each([true, false])(
  'a worker runs past broken seeds, and stops at a find only on request (%s)',
  async (stopAtFind) => {
    const runner = scriptRunner(({ seed }) => buildSummary(seed === 4 ? 'violation' : 'broken'));
    const trials = await runBatch(
      createHostedHunt({}, [], 100),
      { from: 0, count: 6 },
      runner,
      new AbortController().signal,
      stopAtFind,
    );
    expect(trials).toHaveLength(stopAtFind ? 5 : 6);
  },
);

it('a worker differs from the sender if a program that the system file names has changed', () => {
  const folder = scratchDirectory();
  const path = join(folder, 'system.js');
  writeFileSync(path, 'export default { command: "./store.py" };');
  const identityWith = (text: string) => {
    writeFileSync(join(folder, 'store.py'), text);
    return computeCodeIdentity([{ role: 'system', name: './system.js', path, sha256: '' }]);
  };
  expect(whyIncompatible(identityWith('old'), identityWith('new'))).toMatch(/files differ.*store\.py$/);
});

it('a worker that has not answered for over ten seconds is forgotten', async () => {
  const answer = { capacity: 2, refusal: null };
  const redis = {
    time: async () => ['100'],
    hgetall: async () => ({ alive: `90 ${JSON.stringify(answer)}`, dead: `89 ${JSON.stringify(answer)}` }),
    hdel: vi.fn(),
  };
  const board = new OfferBoard(redis as unknown as ConstructorParameters<typeof OfferBoard>[0]);
  expect(await board.answers('run')).toEqual(new Map([['alive', answer]]));
  expect(redis.hdel).toHaveBeenCalledExactlyOnceWith(expect.any(String), 'dead');
});
