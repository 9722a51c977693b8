/**
 * `flip` may destroy the only copy of the data. A store is blamed for what follows only if it is known to have others.
 */

import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { openResultsDatabase } from '../../../../history/store/results-database.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import { planNightlyRun } from '../../../../series/nightly/plan.ts';
import type { System } from '../../../../systems/define/system.ts';
import type { DriveResult } from '../../../../trial/phases/driver.ts';
import { parseConfig } from '../../../../trial/project/config-file.ts';
import { formatConfigTemplate } from '../../../../trial/project/templates.ts';
import { runTrial } from '../../../../trial/run.ts';
import { loadTrialData } from '../../../../trial/trial-report.ts';
import { assessRecovery } from '../../../../trial/verdict/phase-findings.ts';
import { scratchDirectory } from '../../../history/scratch.ts';
import { addSystem, own, ownSpec } from '../../../own-definitions.ts';

const SERVER = fileURLToPath(new URL('only-copy-server.mjs', import.meta.url));
const RAFT = { raft: true, status: () => ({ role: 'follower', term: 1 }) };

function system(changes: Partial<System> = {}): string {
  const shop: System = {
    name: 'shop',
    options: { damage: ['refuse', 'ignore'] },
    command: ({ id, port, addressOf, options }) => [
      process.execPath,
      SERVER,
      id,
      port,
      addressOf('n1'),
      String(options.damage),
    ],
    client: ({ url }) => ({
      read: (key) => fetch(`${url}/${key}`),
      write: (key, value) => fetch(`${url}/${key}/${value}`),
    }),
  };
  return addSystem('./shop.js', { ...shop, ...changes }, path.dirname(SERVER));
}

describe('after a flip of the only node that has the data', () => {
  async function told(changes: Partial<System>, rest: object = {}): Promise<string> {
    const asked = { target: 'one', order: ['n1', 'n2', 'n3'], truncate: true, block: 0, bit: 0 };
    const schedule = [{ kind: 'flip', at: 1e8, durationNs: 1e8, asked }];
    const spec = {
      seed: 1,
      system: system(changes),
      schedule,
      timeMs: 400,
      clients: 3,
      ratePerSecond: 60,
      keys: 1,
      recoveryMs: 100,
    };
    const store = openResultsDatabase(scratchDirectory(), 'write');
    const { id } = await runTrial(ownSpec({ ...spec, ...rest }), { store, storesOnlyFailure: true });
    const sentence = describeTrialVerdict(loadTrialData(store, id));
    store.close();
    return sentence;
  }

  it('a store that stops serving is not accused', async () => {
    expect(await told({})).toMatch(/^Vacuous: "flip" damaged n1 \(log cut short\).*no \w+ succeeded through n2 and n3/);
  });

  it('a store that claims to be a Raft is', async () => {
    expect(await told(RAFT)).toMatch(/^No progress: "flip" damaged only n1 \(log cut short\), but no \w+ succeeded/);
  });

  it('a Raft that serves only at its leader is not, while the damaged node may be that leader', () => {
    const spec = ownSpec({ seed: 1, system: system(RAFT) });
    const isAccused = (isRunning: boolean, serving: number): boolean => {
      const damaged = [{ node: 'n1', how: 'log cut short', isRunning }];
      const drive: Partial<DriveResult> = {
        recoveredAfterNs: null,
        servingNodeCounts: new Map([['read', serving]]),
        damaged,
      };
      return assessRecovery(spec, drive as DriveResult, []).anomaly !== undefined;
    };
    expect(isAccused(true, 1)).toBe(false);
    expect(isAccused(false, 1)).toBe(true);
    expect(isAccused(true, 3)).toBe(true);
  });

  it('a store that serves wrong data is', async () => {
    expect(await told({}, { options: { damage: 'ignore' }, recoveryMs: 30_000 })).toMatch(/(read|returned) -1/);
  });
});

describe('the choice of faults', () => {
  const replacing = { status: () => ({ role: 'leader' }), admin: { add() {}, remove() {} } };
  const losing = (spec: object, faults = ['all']) =>
    ownSpec({ seed: 1, faults, ...spec }).faults.filter((name) => ['wipe', 'flip'].includes(name));

  it('has flip and wipe in "all" only if the system can replace a member', () => {
    expect(losing({ system: system() })).toEqual([]);
    expect(losing({ system: system() }, ['all', 'flip'])).toEqual(['flip']);
    expect(losing({ system: system(replacing) })).toEqual(['wipe', 'flip']);
    expect(losing({ system: system(replacing), nodes: 1 })).toEqual([]);
    expect(losing({ nodes: 1 })).toEqual([]);
  });

  it('leaves flip out of a new configuration', () => {
    for (const changes of [{}, replacing])
      expect(formatConfigTemplate({ system: system(changes), ...own })).not.toContain('flip');
  });

  it("keeps flip in a night's hunt if a matrix names it", () => {
    const hunted = (faults: string) => {
      const config = parseConfig(`{ system: ${system()}, matrices: [{ faults: ${faults}, seeds: 1 }] }`, 'test');
      const { items } = planNightlyRun({ ...config, ...own }, { date: '2026-11-21', bugs: [] });
      return items.flatMap((item) => (item.kind === 'hunt' ? item.hunted.faults : []));
    };
    expect(hunted('[[kill], [flip]]')).toEqual(['kill', 'flip']);
    expect(hunted('[[all]]')).not.toContain('flip');
  });
});
