import { cpSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { lacks } from '../needs.ts';
import { CHECKOUT, edit, nightIn, projectWith, read, shellIn } from './projects.ts';

const program = (name: string): string => read(CHECKOUT, 'test/systems/programs', name);
const CONFIG = `
system:
  roles:
    db: { command: [python3, ./store.py, "{port}"], ready: { output: listens } }
    web: { count: 2, after: [db], clients: true, command: [python3, ./store.py, "{port}", "{addressOf(db)}"] }
  client: { command: [python3, ./client.py] }
matrices:
  - { faults: [[pause:db]], time: 1500ms, seeds: 1, rate: 100, clients: 6 }
hunt: { share: 0 }
`;
const [RIGHT, WRONG] = ['TRUSTS_CACHE = False', 'TRUSTS_CACHE = True'];

it.skipIf(lacks('python3'))(
  'a Python application goes from a red night to a green one, without JavaScript',
  async () => {
    const files = { 'store.py': program('store.py').replace(RIGHT, WRONG), 'client.py': program('client.py') };
    const [server, laptop] = [projectWith({ ...files, 'ordeal.yaml': CONFIG }), projectWith(files)];
    await shellIn(server)('nightly --seed-of 2026-11-20', 1);
    expect(nightIn(server).items).toMatchObject([{ system: './ordeal.yaml', outcome: 'violation' }]);

    const ordeal = shellIn(laptop);
    cpSync(path.join(server, 'ordeal-nightly'), path.join(laptop, 'ordeal-nightly'), { recursive: true });
    const bundle = `ordeal-nightly/${nightIn(laptop).items[0]?.bundle}`;
    expect(await ordeal(`repro ${bundle}`, 64)).toContain('a bundle or a spec alone may not run code');
    cpSync(path.join(server, 'ordeal.yaml'), path.join(laptop, 'ordeal.yaml'));
    expect(await ordeal(`repro ${bundle} --tries 1`, 1)).toContain('violation, the same as before');
    // A busy machine may finish no rerun within a short budget.
    let shrunk = '';
    for (const budget of ['10s', '40s', '160s']) {
      shrunk = await ordeal(`shrink ${bundle} --world processes --budget ${budget}`, 1);
      if (!shrunk.includes('needs a longer --budget')) break;
    }
    expect(shrunk).toMatch(/Fails in \d+ of \d+ run/);

    edit(server, 'store.py', WRONG, RIGHT);
    expect(await shellIn(server)('nightly --seed-of 2026-11-21', 0)).toContain('gone since');
    expect(readdirSync(server).filter((name) => /\.[cm]?[jt]s$/.test(name))).toEqual([]);
  },
);
