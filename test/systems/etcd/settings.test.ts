import { describe, expect, it } from 'vitest';
import { addLeaseWorkload, chooseClaimedWorkloads } from '../../../series/hunt/workloads.ts';
import { buildSnapshotVariables, chooseSnapshotOptions } from '../../../systems/etcd/snapshots.ts';
import { formatRunCommand } from '../../../trial/spec/fields.ts';
import { knownHoldMs } from '../../../trial/spec/hold-time.ts';
import type { SpecInput } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';

it.each([
  ['3.4.23', 'ETCD_SNAPSHOT_CATCHUP_ENTRIES'],
  ['3.5.13', 'ETCD_SNAPSHOT_CATCHUP_ENTRIES'],
  ['3.5.14', 'ETCD_EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES'],
  ['3.5.30', 'ETCD_EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES'],
  ['3.6.14', 'ETCD_SNAPSHOT_CATCHUP_ENTRIES'],
])('etcd %s gets only %s for its catch-up', (version, name) => {
  const options = chooseSnapshotOptions(`etcd Version: ${version}\nGit SHA: 0\nGo Version: go1.24\n`);
  expect(buildSnapshotVariables(options)).toEqual({ ETCD_SNAPSHOT_COUNT: '100', [name]: '10' });
});

describe("etcd's leases", () => {
  const specOf = (fields: Partial<SpecInput>) => parseSpec({ seed: 1, system: 'etcd', workload: 'lease', ...fields });

  it.each<[string, Partial<SpecInput>, number]>([
    ['a new trial', {}, 3],
    ['a trial with other options', { options: { fsync: 'off' } }, 3],
    ['a trial that sets them', { options: { 'lease-seconds': 7 } }, 7],
    ['a trial that turns them off', { options: { 'lease-seconds': 0 } }, 0],
    ['a trial with a hold time', { holdMs: 5000 }, 0],
    ['a trial whose model allows no expiry', { model: 'fenced-lock' }, 0],
    ['a trial of locks', { workload: 'lock' }, 0],
  ])('last as long as %s expects', (_, fields, seconds) => {
    const spec = specOf(fields);
    expect(spec.options?.['lease-seconds']).toBe(seconds);
    expect(knownHoldMs(spec)).toBe(fields.holdMs ?? 1000 * seconds);
  });

  it.each<[Partial<SpecInput>, string[]]>([
    [{}, ['lock', 'lease']],
    [{ options: { 'lease-seconds': 0 } }, ['lock']],
    [{ options: { 'lease-seconds': 3 } }, ['lease']],
    [{ holdMs: 0 }, ['lock']],
    [{ holdMs: 5000 }, ['lease']],
  ])('are hunted beside its locks, unless the user has chosen: %j', (fields, expected) => {
    const spec = specOf({ ...fields, workload: 'register' });
    const claimed = chooseClaimedWorkloads(spec, new Set(['acquire', 'release']));
    expect(addLeaseWorkload({ system: 'etcd', ...fields }, spec, claimed)).toEqual(expected);
  });

  it('stay off in the command that repeats a stored trial without them', () => {
    expect(formatRunCommand(specOf({ options: { 'lease-seconds': 0 } }))).toContain('lease-seconds=0');
  });
});
