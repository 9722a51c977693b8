/** However a setting is stated, and wherever, the same thing is tested and judged. */

import { symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { resolveJudgeFlags } from '../../cli/flags/checker.ts';
import { buildRunSpec } from '../../cli/run/spec.ts';
import { loadCorpus } from '../../series/corpus/corpus.ts';
import { loadNightlyInputs } from '../../series/nightly/load-inputs.ts';
import { planNightlyRun } from '../../series/nightly/plan.ts';
import { resolveInput } from '../../series/resolve-input.ts';
import { acceptSpec, resolveRequest } from '../../service/accept-spec.ts';
import { resolveLayers } from '../../trial/project/layers.ts';
import { applyProject, applyProjectToAll, specFieldsOf, type TestTarget } from '../../trial/project/project.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { saveProcessState } from '../process-state.ts';
import { seriesLength } from '../series-length.ts';
import { CHECKOUT, projectWith, read } from './projects.ts';

const STORE = `export default {
  name: 'store', options: { colour: ['red', 'green'], size: 1 }, command: () => ['true'], client: () => ({}),
};`;
const MODEL = 'export default { init: () => null, step: (state) => state };';
const NIGHT = { corpus: null, canaries: [], matrices: [{ faults: [['kill']], seeds: 1 }] };

let root = '';
let printed = '';
let restore = (): void => {};
beforeEach(() => {
  restore = saveProcessState();
  root = projectWith({ 'store.mjs': STORE, 'model.mjs': MODEL, 'node.py': '', 'corpus/README': '' });
  symlinkSync('.', path.join(root, 'link'));
  process.chdir(root);
  printed = '';
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    printed += text;
    return true;
  });
});
afterEach(() => {
  vi.restoreAllMocks();
  restore();
});

const write = (file: string, value: object): void => writeFileSync(file, JSON.stringify(value));
const asSpec = (target: TestTarget) => ({ seed: 1, faults: [], ...specFieldsOf(target) });
const run = (flags: object) => buildRunSpec({ store: 'unused', ...flags });

async function planNightlyItems(flags: TestTarget = {}) {
  const { config, regressions } = await loadNightlyInputs(flags);
  return planNightlyRun(config, { date: '2026-11-20', bugs: [], regressions }).items;
}

function essence(fields: object | undefined) {
  const spec = parseSpec({ seed: 1, ...fields, faults: [], schedule: null });
  const { system, options, network, workload, model, expect } = spec;
  return { system: path.basename(system), options, network, workload, model: model && path.basename(model), expect };
}

const CHOICES: fc.Arbitrary<TestTarget> = fc
  .tuple(
    fc.constantFrom<TestTarget[]>(
      {},
      { system: './store.mjs' },
      { system: './store.mjs', set: { colour: 'green' } },
      { system: './store.mjs', set: { size: 2 }, network: 'namespaces' },
    ),
    fc.constantFrom<TestTarget[]>(
      { model: './model.mjs' },
      { expect: 'sequential' },
      { model: 'cas-register', expect: 'sequential' },
      { workload: 'list-append', expect: 'serializable' },
      { workload: 'kv' },
    ),
  )
  .map(([system, judge]) => ({ ...system, ...judge }));

const PLACES = ['project', 'spec', 'flags'] as const;
const NAMES = ['system', 'set', 'network', 'workload', 'model', 'expect'] as const;
const SPELLINGS = ['./', '', 'link/', 'corpus/../', 'ROOT/'];
const PLACEMENTS = fc.tuple(
  ...NAMES.map((name) =>
    fc.record({ name: fc.constant(name), places: fc.subarray([...PLACES]), folder: fc.constantFrom(...SPELLINGS) }),
  ),
);

it('stating a default, or moving a setting between the project, a spec and flags, changes nothing', async () => {
  const property = fc.property(CHOICES, PLACEMENTS, async (chosen, placements) => {
    write('ordeal.yaml', chosen);
    const plain = await run({});
    const wanted = essence({ ...specFieldsOf(chosen), definitions: plain.definitions });

    const stated: TestTarget = { system: 'raft', workload: 'register', ...chosen, set: plain.options };
    const layers: Record<(typeof PLACES)[number], TestTarget> = { project: {}, spec: {}, flags: {} };
    for (const { name, places, folder } of placements) {
      // A spec may not be alone in naming a file.
      const isFile = String(stated[name]).startsWith('./');
      const isMissing = places.every((place) => place === 'spec' && isFile);
      const spelled = isFile ? String(stated[name]).replace('./', folder.replace('ROOT', root)) : stated[name];
      for (const place of isMissing && name in chosen ? (['project', ...places] as const) : places)
        Object.assign(layers[place], { [name]: place === 'project' ? stated[name] : spelled });
    }
    write('ordeal.yaml', { ...layers.project, ...NIGHT });
    write('spec.json', asSpec(layers.spec));
    const flags = { ...layers.spec, ...layers.flags };

    const direct = await run(flags);
    const fromSpec = await run({ ...layers.flags, spec: 'spec.json' });
    const subject = await resolveInput('spec.json', layers.flags);
    if (subject.kind !== 'spec') throw new Error('the spec was not recognised');
    const hunt = await applyProject(flags);
    const compared = await applyProjectToAll([{ system: stated.system }], flags);
    const items = await planNightlyItems(flags);
    const offer = { system: hunt.system ?? 'raft', ...specFieldsOf(layers.project) };
    const request = resolveRequest(asSpec({ ...flags, model: flags.model && hunt.model }), [offer]);
    const found = {
      run: direct,
      'run --spec': fromSpec,
      repro: subject.spec,
      hunt: specFieldsOf(hunt),
      compare: compared.map(specFieldsOf)[0],
      'a trial of a night': items.find((item) => item.kind === 'trial')?.spec,
      'the hunt of a night': items.find((item) => item.kind === 'hunt')?.hunted,
      serve: acceptSpec(request.spec, [offer], hunt.definitions),
    };
    for (const [way, fields] of Object.entries(found)) expect(essence(fields), way).toEqual(wanted);
    expect({ told: printed, notes: request.notes }).toEqual({ told: '', notes: [] });
  });
  await fc.assert(property, { numRuns: seriesLength({ suite: 15, nightly: 40 }) });
});

it('each model, consistency model and option of the project either holds or is named in a note', async () => {
  const target = fc.record(
    {
      system: fc.constantFrom('raft', 'etcd', 'redis'),
      set: fc.dictionary(fc.constantFrom('a', 'b'), fc.nat(1)),
      workload: fc.constantFrom('register', 'set', 'list-append'),
      model: fc.constantFrom('register', 'kv'),
      expect: fc.constantFrom('sequential', 'serializable'),
    },
    { requiredKeys: [] },
  );
  const settings = ({ model, expect, set }: TestTarget) => ({ model, 'consistency model': expect, 'option a': set?.a });
  const kinds = fc.constantFrom(undefined, 'record' as const);
  const property = fc.property(target, target, kinds, target, (project, spec, kind, flags) => {
    const resolved = resolveLayers(
      { source: 'project', target: project },
      { source: 'spec', target: spec, kind },
      { source: 'flags', target: flags, kind: 'amendment' },
    );
    expect(resolved.target).toMatchObject(flags);
    for (const name of ['model', 'consistency model', 'option a'] as const) {
      const was = settings(project)[name];
      const is = settings(resolved.target)[name];
      expect(resolved.notes.join().includes(`the ${name}`)).toBe(was !== undefined && was !== is);
    }
  });
  await fc.assert(property, { numRuns: 500 });
});

it('another workload sets the model aside, and says so', async () => {
  write('ordeal.yaml', { model: './model.mjs' });
  expect((await run({ workload: 'kv' })).model).toBeUndefined();
  expect(printed).toContain('names the workload kv, which sets aside the model ./model.mjs of ordeal.yaml');
});

it('compare does not judge its own workload by the model of the project', async () => {
  write('ordeal.yaml', { model: './model.mjs' });
  expect(await applyProjectToAll([{ system: 'etcd' }], {})).toMatchObject([{ workload: 'register' }]);
});

describe('a spec', () => {
  it('keeps its options when --node repeats its program', async () => {
    const node = 'python3 ./node.py';
    write('spec.json', { system: 'maelstrom', workload: 'echo', options: { node, latency: 7 } });
    expect((await run({ spec: 'spec.json', node })).options).toMatchObject({ node, latency: 7 });
  });

  it('keeps its schedule when flags repeat its values', async () => {
    const spec = await run({ seed: 1, faults: ['kill'] });
    const schedule = spec.schedule.slice(0, 1);
    write('spec.json', { ...spec, schedule });
    expect((await run({ spec: 'spec.json', seed: 1, nodes: 5 })).schedule).toEqual(schedule);
    expect((await run({ spec: 'spec.json', seed: 2 })).schedule).not.toEqual(schedule);
  });

  it('that was recorded does not get the weaker consistency model that the project has now', async () => {
    const spec = await run({});
    write('ordeal.yaml', { expect: 'sequential' });
    write('corpus/one.json', entryWith(spec));
    expect((await loadCorpus('corpus', {})).entries.map((one) => one.spec.expect)).toEqual([undefined]);
    expect(printed).toContain('sets aside the consistency model sequential');
    const again = resolveRequest(spec, [{ system: 'raft', expect: 'sequential' }], undefined, 'record');
    expect(again.spec).not.toHaveProperty('expect');
  });
});

const entryWith = (spec: object): object => ({
  ...JSON.parse(read(CHECKOUT, 'test/releases/format-4/data/corpus/drops-writes.json')),
  spec,
});

describe('a history', () => {
  it.each([{}, { workload: 'register' }, { model: 'link/model.mjs' }])(
    'is judged by the project with %j',
    async (flags) => {
      write('ordeal.yaml', { model: './model.mjs', expect: 'sequential' });
      const { importOptions: asked, options } = await resolveJudgeFlags(flags);
      expect([asked.usualExpect, options.model, printed]).toMatchObject([['sequential'], { name: './model.mjs' }, '']);
    },
  );

  it('is judged by a built-in --model alone, with a note', async () => {
    write('ordeal.yaml', { expect: 'sequential' });
    expect((await resolveJudgeFlags({ model: 'register' })).options).toEqual({ model: 'register' });
    expect(printed).toContain('sets aside the consistency model sequential');
  });
});

describe('a night', () => {
  it.each([
    ['the project', { model: './model.mjs', matrices: [{ workloads: ['kv'], seeds: 1 }] }],
    ['a matrix', { workload: 'kv', matrices: [{ workloads: ['register'], model: './model.mjs', seeds: 1 }] }],
  ])('does not hunt one workload with the model that %s has for another', async (_, config) => {
    write('ordeal.yaml', { ...NIGHT, ...config });
    const hunt = (await planNightlyItems()).find((item) => item.kind === 'hunt');
    expect({ workload: hunt?.hunted.workload, model: hunt?.hunted.model }).toEqual({
      workload: 'kv',
      model: undefined,
    });
  });

  it('has the same regressions and hunts the same faults when --system names its own system', async () => {
    write('corpus/one.json', entryWith(parseSpec({ seed: 1, system: 'etcd', faults: [] })));
    write('ordeal.yaml', { ...NIGHT, corpus: 'corpus' });
    const plan = async (flags: TestTarget) =>
      (await planNightlyItems(flags)).map((item) => (item.kind === 'hunt' ? item.hunted.faults : item.id));
    expect(await plan({ system: 'raft' })).toEqual(await plan({}));
  });
});
