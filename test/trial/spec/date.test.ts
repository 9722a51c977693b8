import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { planNightlyRun } from '../../../series/nightly/plan.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { formatRunCommand } from '../../../trial/spec/fields.ts';
import { buildOriginalSpec, withOriginal } from '../../../trial/spec/original.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';

const SERVERS = { seed: 1, system: 'etcd', world: 'simulator', faults: ['kill'] } as const;
const setClock = (time: string) => vi.spyOn(Date, 'now').mockReturnValue(Date.parse(time));

beforeEach(() => {
  vi.stubEnv('ORDEAL_DATE', '');
  setClock('2027-03-01T14:20Z');
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

describe('the date of a spec', () => {
  it.each([
    ['2027-03-01T14:00Z', '2027-03-01T15:00Z'],
    ['2027-03-01T14:54Z', '2027-03-01T15:00Z'],
    ['2027-12-31T23:59Z', '2028-01-01T01:00Z'],
  ])('at %s is %s', (now, date) => {
    setClock(now);
    expect(parseSpec(SERVERS).date).toBe(date);
  });

  it('is absent on processes and for the built-in cluster, even if one is given', () => {
    expect(parseSpec({ ...SERVERS, world: 'processes', date: 'now' })).not.toHaveProperty('date');
    expect(parseSpec({ seed: 1, world: 'simulator', date: 'now' })).not.toHaveProperty('date');
  });

  it('stays a week later, and is in the printed command', () => {
    const spec = parseSpec(SERVERS);
    setClock('2027-03-08T09:00Z');
    expect(parseSpec(spec)).toEqual(spec);
    expect(formatRunCommand(spec)).toContain('--date 2027-03-01T15:00Z');
  });

  it('is the first day of 2025 in a spec from before there were dates, and the printed command says so', () => {
    const { date: _, ...stored } = parseSpec(SERVERS);
    expect(formatRunCommand(parseSpec({ ...stored, version: 2 }))).toContain('--date 2025-01-01');
  });

  it('comes from ORDEAL_DATE unless one is given', () => {
    vi.stubEnv('ORDEAL_DATE', '2026-05-05');
    expect(parseSpec(SERVERS).date).toBe('2026-05-05');
    expect(parseSpec({ ...SERVERS, date: 'now' }).date).toBe('2027-03-01T15:00Z');
    vi.stubEnv('ORDEAL_DATE', 'soon');
    expect(() => parseSpec(SERVERS)).toThrow('ORDEAL_DATE: "soon" is not a date');
  });

  it.each(['2027-02-30', '2027-03-01T14:00', '2027-03-01T25:00Z', '1999-01-01', '2100-01-01', ''])(
    'cannot be "%s"',
    (date) => expect(() => parseSpec({ ...SERVERS, date })).toThrow('date: write a time in UTC'),
  );

  it('applies to the trial that it was shrunk from too', () => {
    const spec = parseSpec(SERVERS);
    expect(buildOriginalSpec({ ...withOriginal(spec, spec), date: '2028-01-01' })?.date).toBe('2028-01-01');
  });
});

describe('the date of a series', () => {
  const config = parseConfig(
    'system: etcd\nmatrices: [{ world: simulator, faults: [[kill]] }]\ncanaries: [{ set: { reads: serializable }, world: simulator }]',
    'ordeal.yaml',
  );
  const plan = (simulatedDate?: string) => planNightlyRun(config, { date: '2027-03-01', simulatedDate, bugs: [] });

  it('is the same for all items of a nightly run, also if the hour ends while it is planned', () => {
    let nowMs = Date.parse('2027-03-01T14:20Z');
    vi.spyOn(Date, 'now').mockImplementation(() => (nowMs += 3_600_000));
    const { items, simulatedDate } = plan();
    const dated = items.map((item) => [
      item.kind,
      'spec' in item ? item.spec.date : 'hunted' in item && item.hunted.date,
    ]);
    expect([...new Set(dated.map(String))]).toEqual(
      ['canary', 'trial', 'hunt'].map((kind) => `${kind},${simulatedDate}`),
    );
  });

  it('changes neither the hash of a plan nor the ids and checks of its items', () => {
    const identify = ({ hash, items }: ReturnType<typeof plan>) => [hash, items.map(({ id, check }) => [id, check])];
    expect(identify(plan('2030-01-01'))).toEqual(identify(plan()));
  });

  it('is absent from a nightly run that simulates only the built-in cluster', () => {
    const builtIn = planNightlyRun(parseConfig('', 'the defaults'), { date: '2027-03-01', bugs: [] });
    expect(JSON.stringify(builtIn)).not.toContain('2027-03-01T');
  });
});
