/** A trial that resumes from an image must be the trial that runs from its start. */

import { copyFileSync, readdirSync, renameSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isSendSite } from '../../../history/crash-sites.ts';
import { draws, pick } from '../../../runtime/draw.ts';
import { describeAgedStore, listStepsBefore, planBranch, planStage } from '../../../series/hunt/aged/plans.ts';
import { fitsTrial, listStepTimes } from '../../../series/hunt/aged/steps.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import type { HuntTarget } from '../../../series/hunt/target.ts';
import { IMAGE_BYTES_MAX, type ImageCache } from '../../../trial/images/cache.ts';
import { hashMoment, listResumableMoments } from '../../../trial/images/moments.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { BUILT_IN_DEFINITIONS } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import { withFile } from '../../../trial/spec/user-files.ts';
import type { TraceEvent } from '../../../world/simulator/trace.ts';
import { describeFirstDifference } from '../../../world/simulator/trace-difference.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks, lacksPtrace } from '../../needs.ts';
import { writeServerProject } from '../../self-test/windows/project.ts';
import { seriesLength } from '../../series-length.ts';

const FIRST_SEED = Number(process.env.ORDEAL_TEST_SEED ?? 1);
const SEEDS = Array.from({ length: seriesLength({ suite: 1, nightly: 8 }) }, (_, offset) => FIRST_SEED + offset);
const ETCD_NODES = seriesLength({ suite: 1, nightly: 3 });
const FAULTS = ['kill', 'power'];

type Steps = ReturnType<typeof planStage>;
type Run = Awaited<ReturnType<typeof run>>;

const loadTarget = async (system: string): Promise<HuntTarget> => ({
  system,
  definitions: await withFile(BUILT_IN_DEFINITIONS, 'system', system),
});

const createCTarget = () => loadTarget(writeServerProject(scratchDirectory(), 100));

function createPythonTarget(): Promise<HuntTarget> {
  const folder = scratchDirectory();
  for (const name of ['hasty-store.mjs', 'hasty-store.py'])
    copyFileSync(new URL(`../../series/hunt/${name}`, import.meta.url), join(folder, name));
  return loadTarget(join(folder, 'hasty-store.mjs'));
}

async function run(spec: CompleteSpec, images?: ImageCache) {
  const trace: TraceEvent[] = [];
  return { ...(await simulateTrial(spec, { details: false, images, trace: (event) => trace.push(event) })), trace };
}

/** A branch leaves no image at a kind of change that an earlier trial has claimed. */
function forgetClaims({ folder }: ImageCache): void {
  for (const name of readdirSync(folder)) if (name.startsWith('claim-')) rmSync(join(folder, name));
}

function expectSameTrial(spec: CompleteSpec, cached: Run, straight: Run): void {
  expect(straight.verdict.outcome, straight.verdict.reasons.join()).toBe('pass');
  expect(straight.resumedAt).toBeUndefined();
  const skipped = cached.trace[0]?.number;
  expect(describeFirstDifference(straight.trace.slice(skipped), cached.trace, nodesOf(spec))).toBeNull();
  const essenceOf = ({ traceHash, events, virtualNs, recording, faults, drive, verdict }: Run) => ({
    ...{ traceHash, events, virtualNs, faults },
    operations: recording.operations,
    changes: drive?.changes,
    outcome: verdict.outcome,
  });
  expect(essenceOf(cached)).toEqual(essenceOf(straight));
}

/** Runs the first stage of an aged store, which fills a new cache. */
async function ageStore(target: HuntTarget, nodes: number, seed: number) {
  const plan = { workloads: ['register'], sizes: [nodes], faults: FAULTS, timeMs: null, leftOut: {} };
  const hunt: Hunt = { kind: 'servers', world: 'simulator', target, bugs: [], plan, scenario: 'aged' };
  const specOf = (steps?: Steps) => buildSeedSpec(seed, hunt, undefined, steps);
  const store = describeAgedStore(specOf(), FAULTS);
  const cache = { folder: scratchDirectory(), bytesMax: IMAGE_BYTES_MAX };
  const steps = planStage(store, 0);
  const stage = { steps, spec: specOf(steps), run: await run(specOf(steps), cache) };
  expect(stage.run.verdict.outcome, stage.run.verdict.reasons.join()).toBe('pass');
  const draw = draws(seed, 'test');

  /** Draws a crash at a change that has an image, and that comes after the crash of the parent if that is a branch. */
  function drawBranch(parent: { steps: Steps; run: Run }, isPowerCut: boolean) {
    // All branches of a store share its first step.
    const lastShared = Math.max(
      0,
      parent.steps.findLastIndex(({ point }) => point),
    );
    const parentCrashAt = listStepTimes(parent.steps)[lastShared]!;
    const variant = { isPowerCut, firstQuorum: pick(draw(parentCrashAt + 1), [0, 1] as const) };
    const branches = (parent.run.drive?.changes ?? [])
      .filter(({ before }) => before > parentCrashAt)
      .map((change) => ({ change, steps: planBranch(store, listStepsBefore(parent.steps, change), change, variant) }))
      .filter((branch) => fitsTrial(branch.steps))
      .map((branch) => ({ ...branch, spec: specOf(branch.steps) }))
      .map((branch) => ({ ...branch, key: hashMoment(branch.spec, listResumableMoments(branch.spec)[0]!) }))
      .filter(({ key }) => readdirSync(cache.folder).includes(key));
    // After a write, a power cut has something to drop.
    const afterWrites = branches.filter(({ change }) => isPowerCut && /^(over)?write/.test(change.site));
    const ofFiles = branches.filter(({ change }) => !isSendSite(change.site));
    const choices = [afterWrites, ofFiles, branches].find(({ length }) => length > 0) ?? [];
    expect(choices, 'changes with an image').not.toEqual([]);
    return pick(draw(parentCrashAt), choices);
  }
  return { cache, stage, drawBranch };
}

describe.skipIf(await lacksPtrace())('a branch that resumes from an image', () => {
  const stores = [
    { language: 'C', needs: 'cc', nodes: 1, createTarget: createCTarget },
    { language: 'Python', needs: 'python3', nodes: 1, createTarget: createPythonTarget },
    { language: 'Go', needs: 'etcd', nodes: ETCD_NODES, createTarget: async () => ({ system: 'etcd' }) },
  ] as const;

  for (const [index, { language, needs, nodes, createTarget }] of stores.entries())
    it.skipIf(lacks(needs)).each(SEEDS)(
      `has the events of a straight run, as has its own branch, in a store in ${language} with seed %i`,
      async (seed) => {
        const { cache, stage, drawBranch } = await ageStore(await createTarget(), nodes, seed);
        let parent = stage;
        for (const depth of [0, 1]) {
          const { steps, spec, change } = drawBranch(parent, (seed + index + depth) % 2 === 0);
          forgetClaims(cache);
          const resumed = await run(spec, cache);
          expect(resumed.resumedAt).toBeGreaterThan(parent.run.resumedAt ?? 0);
          expect(resumed.trace[0]?.number).toBeGreaterThan(0);
          expect(resumed.faults.findLast(({ facts }) => facts.crashPoint)?.facts).toMatchObject({
            struckAt: resumed.resumedAt,
            crashPoint: { node: change.node, site: change.site },
          });
          expectSameTrial(spec, resumed, await run(spec));
          parent = { steps, spec, run: resumed };
        }
        expect(new Set(parent.spec.schedule.map(({ kind }) => kind)).size).toBe(2);
      },
    );

  it.skipIf(lacks('cc'))('only takes longer if the image is damaged, wrong or gone', async () => {
    const { cache, stage, drawBranch } = await ageStore(await createCTarget(), 1, FIRST_SEED);
    const { spec, key } = drawBranch(stage, false);
    const straight = await run(spec);
    const image = join(cache.folder, key);
    const shortenContents = () => {
      for (const name of readdirSync(image).filter(Number)) truncateSync(join(image, name), 1);
    };
    // It is whole, so only the replay of its journal shows that it is the wrong one.
    const replaceImage = () => {
      const other = readdirSync(cache.folder).find((name) => name !== key && name.length === key.length);
      rmSync(image, { recursive: true });
      renameSync(join(cache.folder, other!), image);
    };
    for (const damage of [shortenContents, replaceImage, () => rmSync(cache.folder, { recursive: true })]) {
      damage();
      expectSameTrial(spec, await run(spec, cache), straight);
    }
  });
});
