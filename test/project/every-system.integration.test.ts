import path from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { lacks } from '../needs.ts';
import { CHECKOUT, inProcessShellIn, nightIn, projectWith, read } from './projects.ts';

const GOSSIP = { 'node.mjs': read(CHECKOUT, 'test/systems/maelstrom/nodes/gossip.mjs') };
/** A promise that etcd does not make. Its stale reads would depend on timing. */
const WRITE_ONCE = {
  'once.js':
    "export default { init: () => 0, step: (writes, { f }) => f !== 'write' ? writes : writes === 0 ? 1 : undefined };",
};

/**
 * Each fails in every short trial. The journey and the regressions test a defineNode file, and the tutorial a system
 * file.
 */
const SYSTEMS = [
  { kind: 'the built-in cluster', target: { system: 'raft' }, world: 'simulator', bug: ' --bug follower-read' },
  {
    kind: 'etcd',
    target: { system: 'etcd', model: './once.js' },
    nodes: 1,
    files: WRITE_ONCE,
    needs: ['etcd' as const],
  },
  { kind: 'a Maelstrom node', target: { node: 'node ./node.mjs --alone' }, nodes: 2, files: GOSSIP },
];

for (const { kind, target, world = 'processes', bug = '', nodes = 3, files = {}, needs = [] } of SYSTEMS)
  it.skipIf(lacks(...needs))(`every command works on ${kind}`, async () => {
    const matrices = [{ world, faults: [[]], nodes: [nodes], time: '1s', rate: 200, seeds: 1 }];
    const config = {
      ...target,
      workload: 'register',
      corpus: 'regressions',
      canaries: [],
      matrices,
      hunt: { share: 0 },
    };
    const all = { ...files, 'regressions/README': '', 'ordeal.yaml': stringify(config) };
    const root = projectWith(all);
    const copy = projectWith(all);
    const here = inProcessShellIn(root);
    const elsewhere = inProcessShellIn(copy);
    const trial = `--world ${world} --nodes ${nodes} --faults none --time 1s${bug}`;

    await here(`run --seed 1 --rate 200 ${trial}`, 1);
    await here(`hunt --seeds 100 --no-shrink --threads 1 ${trial}`, 1);
    await here(`nightly --seed-of 2026-11-20${bug}`, 1);
    const [failure] = nightIn(root).items;
    expect(failure?.system).toBe(target.system ?? 'maelstrom');
    const bundle = path.join(root, 'ordeal-nightly', String(failure?.bundle));
    expect(await elsewhere('repro --tries 1', 1, bundle)).toContain('VIOLATION  The same as before');
    await elsewhere(`shrink --world ${world} --threads 1 --budget ${world === 'simulator' ? '2s' : '1s'}`, 1, bundle);
    await elsewhere('corpus add --budget 100ms', 0, bundle);
    // A planted bug must go on failing.
    expect(await elsewhere('corpus run', bug === '' ? 1 : 0)).toContain(bug === '' ? 'fails again' : 'still caught');
  });
