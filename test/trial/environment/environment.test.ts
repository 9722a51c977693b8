import { expect, it, onTestFinished, vi } from 'vitest';
import { draws } from '../../../runtime/draw.ts';
import { findMinimalSubset, minimizeEnvironment } from '../../../trial/environment/minimize.ts';
import {
  buildPaddingEnv,
  encodePaddingSizes,
  findMissingVariables,
  getSpecVariables,
  rebuildInheritedEnv,
} from '../../../trial/environment/spec-variables.ts';
import { findUntrustedOptions } from '../../../trial/spec/option-choices.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { type EnvVariables, inheritedServerVariables } from '../../../world/environment.ts';
import { saveProcessState } from '../../process-state.ts';

function exportVariables(variables: EnvVariables): void {
  onTestFinished(saveProcessState());
  Object.assign(process.env, variables);
}

it('the search finds exactly the variables that are needed, or says that it could not', async () => {
  for (let seed = 0; seed < 300; seed++) {
    const draw = draws(seed, 'needed');
    const names = Array.from({ length: seed % 60 }, (_, at) => `V${at}`);
    const needed = names.filter((_, at) => draw(at) % 20 === 0);
    const { found, isConfirmed } = await findMinimalSubset(names, async (given) =>
      needed.every((one) => given.includes(one)),
    );
    expect(found.toReversed()).toEqual(needed);
    expect(isConfirmed).toBe(true);
    expect(await findMinimalSubset(names, async () => false)).toEqual({ found: [], isConfirmed: false });
  }
});

it('blanks have the sizes of the variables that they stand for', () => {
  const sizes = encodePaddingSizes({
    A: '',
    B: 'ü',
    ...Object.fromEntries(Array.from({ length: 500 }, (_, at) => [`V${at}`, 'a'])),
  });
  expect(encodePaddingSizes(buildPaddingEnv(sizes))).toBe(sizes);
});

it('a record holds a value only if it is plain and the trial depends on it', async () => {
  const secrets = { MY_TOKEN: 'swordfish', SHARED: 'opensesame', DSN: 'pg://a:b@c', ODD: 'hunter2', UNREAD: 'letmein' };
  exportVariables({ ...secrets, MODE: 'read-index', SCRATCH: '/a/folder' });
  const traceOf = ({ MODE, MY_TOKEN, SHARED, DSN, ODD }: Partial<EnvVariables>) =>
    String([MODE, MY_TOKEN, SHARED !== undefined, DSN, ODD]);
  const environment = await minimizeEnvironment(parseSpec({ seed: 1 }), {
    trace: 'same',
    hasFailed: true,
    sources: [Buffer.from('ls $SCRATCH/')],
    async traceWith(inherited) {
      expect(inherited.SCRATCH).toBe('/a/folder');
      return traceOf(inherited) === traceOf(process.env) ? 'same' : 'other';
    },
  });
  const withheld = ['DSN', 'MY_TOKEN', 'ODD', 'SCRATCH'];
  const variables = { MODE: 'read-index', SHARED: 'xxxxxxxxxx' };
  expect(environment).toMatchObject({ variables, withheld, isConfirmed: true });
  for (const text of [...Object.values(secrets), 'UNREAD']) expect(JSON.stringify(environment)).not.toContain(text);
});

it.each([
  { needed: [], reruns: 1 },
  { needed: ['NODE_EXTRA_CA_CERTS'], reruns: 3 },
])('a failure of servers that needs $needed takes $reruns reruns among many variables', async ({ needed, reruns }) => {
  exportVariables({});
  for (const name of Object.keys(inheritedServerVariables())) delete process.env[name];
  for (let at = 0; at < 40; at++) process.env[`UNRELATED_${at}`] = '/a/file';
  process.env.NODE_EXTRA_CA_CERTS = '/a/file';
  const traceWith = vi.fn(async (inherited: EnvVariables) =>
    needed.every((name) => inherited[name] === '/a/file') ? 'same' : 'other',
  );
  const spec = parseSpec({ seed: 1, system: 'etcd', world: 'simulator' });
  const environment = await minimizeEnvironment(spec, { trace: 'same', hasFailed: true, sources: [], traceWith });
  expect(environment).toMatchObject({ withheld: needed, isConfirmed: true });
  expect(JSON.stringify(environment)).not.toMatch(/UNRELATED|a\/file/);
  expect(traceWith).toHaveBeenCalledTimes(reruns);
  expect(traceWith).toHaveBeenLastCalledWith(rebuildInheritedEnv({ ...spec, environment }, []));
});

it("a server's record names no unrelated variable, if its trace allows that", async () => {
  exportVariables({ UNRELATED: 'abc' });
  const spec = parseSpec({ seed: 1, system: 'etcd', world: 'simulator' });
  const experiment = { trace: 'same', hasFailed: true, sources: [], traceWith: async () => 'same' };
  expect(JSON.stringify(await minimizeEnvironment(spec, experiment))).not.toContain('UNRELATED');
});

it('servers repeat for another user, although the names of all their variables matter', async () => {
  exportVariables({ MY_TOKEN: 'swordfish', PLACE: '/a/folder', USER: 'someone', BUG: '1' });
  const spec = parseSpec({ seed: 1, system: 'etcd', world: 'simulator' });
  const traceOf = (variables: EnvVariables): string => String(Object.keys(variables).sort());
  const trace = traceOf(inheritedServerVariables());
  const sources = [Buffer.from('"BUG" in environ')];
  const traceWith = async (inherited: EnvVariables) => traceOf(inherited);
  const environment = await minimizeEnvironment(spec, { trace, hasFailed: true, sources, traceWith });
  expect(environment).toMatchObject({ variables: { BUG: '1' }, withheld: [], isConfirmed: true });
  expect(JSON.stringify(environment)).not.toMatch(/swordfish|a\/folder/);
  delete process.env.PLACE;
  expect(traceOf({ ...rebuildInheritedEnv({ ...spec, environment }, sources), ...environment.variables })).toBe(trace);
});

it.each([
  ['does not matter', 'same', []],
  ['could not be tried', null, ['DSN']],
])('a variable that the program names is needed unless shown otherwise: it %s', async (_, again, withheld) => {
  exportVariables({ DSN: 'pg://a:b@c/d' });
  const experiment = { trace: 'same', hasFailed: true, sources: [Buffer.from('print(getenv("DSN"))')] };
  const environment = await minimizeEnvironment(parseSpec({ seed: 1 }), {
    ...experiment,
    traceWith: async () => again,
  });
  expect(environment.withheld).toEqual(withheld);
});

it('after a search that was cut short, any variable that is unset keeps a rerun from passing', async () => {
  exportVariables({ READ_BY_LIBRARY: 'abc' });
  const experiment = { trace: 'same', hasFailed: true, sources: [], traceWith: async () => null };
  const environment = await minimizeEnvironment(parseSpec({ seed: 1 }), experiment);
  expect(findMissingVariables({ environment })).toEqual([]);
  delete process.env.READ_BY_LIBRARY;
  expect(findMissingVariables({ environment })).toEqual(['READ_BY_LIBRARY']);
});

it.each([
  ['LD_AUDIT', 'plain'],
  ['NODE_OPTIONS', '--require=x'],
  ['PYTHONINSPECT', '1'],
  ['PERL5OPT', 'Mx'],
  ['RUNNER', 'sh'],
  ['PLUGIN', '../x'],
  ['SEND_TO', 'example.invalid'],
  ['READ_FROM', 'PATH'],
])('a record may not set %s=%s unasked', (name, value) => {
  exportVariables({});
  delete process.env[name];
  const variables = { [name]: value, BUG: 'stale' };
  const environment = { variables, withheld: [], blanks: '', scenario: '', trace: '', isConfirmed: true };
  expect(getSpecVariables({ environment })).toEqual({ BUG: 'stale' });
  expect(findMissingVariables({ environment })).toEqual([name]);
  const options = { [`env.${name}`]: value, 'env.BUG': 'stale' };
  expect(findUntrustedOptions({ options }, [])).toEqual([`env.${name}`]);
  expect(findUntrustedOptions({ options }, [options])).toEqual([]);
});

it('a record can neither empty nor remove a folder that a script uses', () => {
  exportVariables({ SCRATCH: '/a/folder' });
  const environment = { variables: {}, withheld: [], blanks: '', scenario: '', trace: '', isConfirmed: true };
  expect(rebuildInheritedEnv(parseSpec({ seed: 1, environment }), [Buffer.from('ls $SCRATCH/')])).toEqual({
    SCRATCH: '/a/folder',
  });
  expect(getSpecVariables({ environment: { ...environment, variables: { SCRATCH: '' } } })).toEqual({});
});
