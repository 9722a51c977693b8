import { describe, expect, it } from 'vitest';
import { acceptSpec } from '../../../service/accept-spec.ts';
import { parseTrialForm, renderStartPage } from '../../../service/pages/start.ts';
import { Problem } from '../../../service/problem.ts';

describe('the form that starts a trial', () => {
  it('offers only options that the system supports, and builds a spec for it', () => {
    const { markup } = renderStartPage('redis').body;
    expect(markup).toContain('aria-current="true">redis<');
    expect(markup).toContain('<option>queue</option>');
    expect(markup).toContain('value="partition" checked');
    expect(markup).toContain('<option selected>processes</option><option>simulator</option>');
    for (const unfit of ['bank', 'value="membership"', 'planted bug'])
      expect(markup.slice(0, markup.indexOf('A whole spec'))).not.toContain(unfit);
    const fields = { system: 'redis', world: 'processes', workload: 'queue', nodes: '3', seconds: '5' };
    const spec = acceptSpec(parseTrialForm({ ...fields, clients: '5', rate: '100', seed: '' }));
    expect(spec).toMatchObject({ system: 'redis', workload: 'queue', nodes: 3, faults: [] });
  });

  it('converts its fields, and tells zero from empty', () => {
    const fields = { world: 'simulator', workload: 'kv', nodes: '3', clients: '5', seconds: '', rate: '', seed: '' };
    const spec = { world: 'simulator', workload: 'kv', nodes: 3, clients: 5, bugs: [], faults: [] };
    expect(parseTrialForm(fields)).toEqual(spec);
    const filled = {
      seconds: '1.5',
      rate: '0',
      seed: '0',
      bug: 'no-dedupe',
      faults: 'kill',
      failFast: 'on',
      'set.sync': 'no',
    };
    expect(parseTrialForm({ ...fields, ...filled })).toEqual({
      ...spec,
      timeMs: 1500,
      ratePerSecond: 0,
      seed: 0,
      bugs: ['no-dedupe'],
      faults: ['kill'],
      options: { sync: 'no' },
    });
  });

  it('starts with the system and workload of the project, and lists that system once', () => {
    const { markup } = renderStartPage(undefined, [{ system: 'redis', workload: 'queue' }]).body;
    expect(markup.match(/system=redis"[^>]*/g)).toEqual(['system=redis" aria-current="true"']);
    expect(markup).toContain('<option selected>queue');
  });

  it('offers faults that must be asked for by name', () => {
    expect(renderStartPage('raft').body.markup).toContain('value="power"');
  });
});

describe('a spec from a request', () => {
  // The second is an address too, although it has no slashes.
  it.each(['redis://127.0.0.1:1', 'http:127.0.0.1:1'])('may not name a cluster to connect to: %s', (url) => {
    expect(() => acceptSpec({ system: 'redis', options: { url }, faults: [] })).toThrow(Problem);
  });
});
