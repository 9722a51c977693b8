import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { schemaMatching } from '../../../runtime/matching-schema.ts';
import { resolvePrograms } from '../../../systems/define/start-nodes.ts';
import type { System } from '../../../systems/define/system.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { wrapSystem } from '../../../trial/spec/checked-system.ts';
import { addSystem, addWorkload, ownSpec } from '../../own-definitions.ts';

const SOUND: System = { name: 'mine', command: () => ['true'], client: () => ({}) };

/** What Ordeal gets from the function at this path, if the user's returns `result`. */
async function through(path: string, result: unknown): Promise<unknown> {
  const steps = path.split('.');
  const part = steps.reduceRight<object>(
    (inner, step) => ({ [step]: inner }),
    () => result,
  );
  const found = steps.reduce<object>((owner, step) => Reflect.get(owner, step), wrapSystem({ ...SOUND, ...part }));
  return (found as () => unknown)();
}

describe("a function of a user's system", () => {
  const exited = spawnSync('false');

  it.each(['prepare', 'roles.db.prepare', 'afterHealing', 'cleanUp', 'restart', 'cut', 'admin.add'])(
    'has failed if it returns a failure: %s',
    async (path) => {
      await expect(through(path, new Error('no'))).rejects.toThrow('no');
      await expect(through(path, new Response('', { status: 500 }))).rejects.toThrow('HTTP 500');
      await expect(through(path, exited)).rejects.toThrow('exit code 1');
      await expect(through(path, [Promise.reject(new Error('late'))])).rejects.toThrow('late');
      await expect(through(path, [exited, exited])).rejects.toThrow('exit code 1');
      await expect(through(path, [Promise.resolve(new Response('', { status: 503 }))])).rejects.toThrow('HTTP 503');
      for (const fine of [undefined, false, 'OK', { status: 1 }, ['OK', exited]])
        expect(await through(path, fine)).toBe(fine);
    },
  );

  it.each([
    ['time', 'noon', "returned 'noon'"],
    ['status', { role: 'leader', members: 'n1' }, '"members" is a list'],
    ['client', 5, 'returned 5'],
    ['ready', new Error('down'), 'down'],
    ['faults.mine.evidence', new Error('down'), 'returned the error "down"'],
    ['isolation', 'serial', 'isolation of the system "mine" failed: it returned \'serial\''],
    ['failoverMs', '3s', "returned '3s'"],
    ['urlsGiven', 'a,b', "returned 'a,b'"],
  ])('is refused if %s returns %s', (path, result, words) => expect(through(path, result)).rejects.toThrow(words));

  it('proves no fault with an empty list', async () => expect(await through('faults.mine.evidence', [])).toBe(false));

  it('proves no fault with a list of denials', async () =>
    expect(await through('faults.mine.evidence', [false, Promise.resolve(false)])).toBe(false));

  it('may not put undefined into a command', () =>
    expect(() => resolvePrograms(['store', undefined as never], '.')).toThrow(
      "command returned [ 'store', undefined ]",
    ));

  it('may be a method of a class with private fields', () => {
    class Store {
      readonly name = 'mine';
      readonly #words = ['store'];
      readonly client = SOUND.client;
      command() {
        return this.#words;
      }
    }
    expect(wrapSystem(new Store()).command?.(undefined as never)).toEqual(['store']);
  });
});

it.each([{ kill: 'docker kill' }, { options: { url: undefined } }, { admin: { add: true } }, { syncsWithFsync: 'no' }])(
  'a system with %o is refused',
  (field) =>
    expect(() => addSystem('mine', { ...SOUND, ...field } as never, '.')).toThrow(`no valid "${Object.keys(field)}`),
);

it.each([
  ['next', undefined, 'undefined'],
  ['next', { f: 'write', key: 'k', value: Number.NaN }, 'NaN'],
  ['next', { f: 'write', key: 'k', val: 1 }, 'val: 1'],
  ['next', { f: 'read', key: () => 'k' }, 'Function'],
  ['last', undefined, 'undefined'],
  ['last', ['read'], "'read'"],
])("a trial is broken if its workload's %s returns %o", async (name, result, words) => {
  const sound = { name: 'mine', model: 'register', next: () => ({ f: 'read', key: 'k' }) };
  const workload = addWorkload('mine', { ...sound, [name]: () => result });
  const { verdict } = await simulateTrial(ownSpec({ seed: 1, world: 'simulator', workload, faults: [], timeMs: 100 }));
  expect(verdict.outcome).toBe('broken');
  expect(verdict.reasons[0]).toEqual(expect.stringMatching(`^${name} of the workload.*${words}`));
});

// The compiler runs these.
const documented = schemaMatching<{ readonly inner: { readonly order?: 'a' | 'b' } }>();
const order = z.enum(['a', 'b']).optional();
documented(z.object({ inner: z.object({ order }) }));
// @ts-expect-error a field is missing
documented(z.object({ inner: z.object({}) }));
// @ts-expect-error a field is not documented
documented(z.object({ inner: z.object({ order, other: order }) }));
// @ts-expect-error a value is missing
documented(z.object({ inner: z.object({ order: z.literal('a').optional() }) }));
// @ts-expect-error the field is not required
documented(z.object({ inner: z.object({ order: order.unwrap() }) }));
