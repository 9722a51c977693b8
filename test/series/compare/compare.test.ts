import { describe, expect, it } from 'vitest';
import { buildComparisonSpecs, parseComparedSystem } from '../../../series/compare/compare.ts';
import { buildLevelSpecs } from '../../../series/compare/isolation-survey.ts';
import { specFieldsOf } from '../../../trial/project/project.ts';

describe('systems to compare', () => {
  it('are named with their options after a colon', () => {
    expect(parseComparedSystem('etcd')).toEqual({ system: 'etcd', set: {} });
    const name = './my store.js:url=redis://a:1,redis://b:2,wait=1';
    const options = { url: 'redis://a:1,redis://b:2', wait: '1' };
    expect(parseComparedSystem(name)).toEqual({ system: './my store.js', set: options });
  });

  const specs = (names: readonly string[], common: Parameters<typeof buildComparisonSpecs>[1]) =>
    buildComparisonSpecs(names.map(parseComparedSystem).map(specFieldsOf), {
      seed: 5,
      workload: 'set',
      timeMs: 12_000,
      ...common,
    });

  it('get the same cluster, load and faults at the same times', () => {
    for (const common of [{}, { faults: ['partition', 'kill'] }]) {
      const [redis, raft] = specs(['redis:wait=1', 'raft'], common);
      expect(redis?.options).toMatchObject({ wait: 1 });
      expect(redis?.schedule.length).toBeGreaterThan(0);
      expect({ ...redis, system: 'raft', options: {} }).toEqual(raft);
    }
  });

  it('have the leader cut off once by default', () => {
    const [{ schedule } = { schedule: [] }] = specs(['redis', 'etcd'], {});
    expect(schedule).toMatchObject([{ kind: 'partition', at: 3e9, durationNs: 6e9, asked: { shape: 'leader' } }]);
  });

  it('have a single node killed instead, because no partition affects it', () => {
    for (const { schedule } of specs(['redis', 'etcd'], { nodes: 1 }))
      expect(schedule).toMatchObject([{ kind: 'kill', at: 3e9 }]);
  });

  it('get no faults by default if one of them runs elsewhere', () => {
    expect(specs(['raft', 'redis:url=redis://127.0.0.1:1,redis://127.0.0.1:2,redis://127.0.0.1:3'], {})).toMatchObject([
      { faults: [], schedule: [] },
      { faults: [], schedule: [] },
    ]);
  });

  it('must all support the requested faults', () => {
    expect(() => specs(['raft', 'redis'], { faults: ['lossy'] })).toThrow(/"lossy" needs messages.*"redis"/);
    expect(() => specs(['raft', 'redis'], { faults: ['clock'] })).toThrow(/"clock" is not the same/);
  });
});

it('a survey of isolation tries each level without faults, the weakest first', () => {
  expect(buildLevelSpecs({ system: 'postgres', seed: 1 })).toMatchObject(
    ['read-committed', 'repeatable-read', 'serializable'].map((isolation) => ({
      options: { isolation },
      workload: 'list-append',
      faults: [],
    })),
  );
});
