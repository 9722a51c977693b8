import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { lacks, lacksPtrace } from '../../needs.ts';
import { CHECKOUT, edit, inProcessShellIn, projectWith, read } from '../../project/projects.ts';
import { skipTrialsAfterViolation } from '../short-search.ts';

const SYSTEM = `
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
export default {
  name: 'logged',
  nodes: 1,
  command: ({ port }) => ['python3', '-S', './store.py', port],
  client({ host, port }) {
    const ask = (...request) => json(connect(port, host).end(JSON.stringify(request) + '\\n'));
    return { read: (key) => ask(key), write: (key, value) => ask(key, value) };
  },
};`;
const REMEMBERS = 'log.seek(0)';
const FORGETS = 'log.truncate(0)';
const FILES = {
  'ordeal.yaml': 'system: ./system.mjs\n',
  'system.mjs': SYSTEM,
  'store.py': read(CHECKOUT, 'test/series/servers/store.py').replace(REMEMBERS, FORGETS),
};
const RUN = 'run --faults kill --time 1s --clients 2 --keys 30 --rate 100 --seed 1';

describe.skipIf(lacks('python3') || (await lacksPtrace()))('a failure of real servers', () => {
  it('shrinks to a script, which repeats in another folder until the store is mended', async () => {
    const root = projectWith(FILES);
    const copy = projectWith(FILES);
    const here = inProcessShellIn(root);
    const elsewhere = inProcessShellIn(copy);
    await here(RUN, 1);
    const shrunk = JSON.parse(await here('shrink latest --budget 1h --threads 1 --json --quiet', 1));
    expect(shrunk).toMatchObject({ simulated: { after: { faults: 1 } }, processes: null });
    expect(shrunk.simulated.after.operations).toBeLessThanOrEqual(3);
    expect(shrunk.simulated.steps.join('\n')).toMatch(
      /write\("k\d+", 731\d+\).* kill n1.* restart n1.*returns nothing.*wrong$/s,
    );
    const script = await here('export latest --format spec', 0);
    writeFileSync(`${copy}/script.json`, script.replace(/"value":731\d+/, '"value":42'));
    expect(await elsewhere('run --spec script.json --world processes', 1)).toContain(', 42)');
    await here('export latest --bundle', 0, `${copy}/small.ordeal`);
    expect(await elsewhere('repro small.ordeal', 1)).toContain(`${shrunk.simulated.traceHash}: the same trial`);

    edit(copy, 'store.py', FORGETS, REMEMBERS);
    await elsewhere('corpus add small.ordeal --tries 1', 0);
    // Five simulated tries, and three of the original on processes.
    expect(await elsewhere('corpus run', 0)).toContain('not seen in 8 seeds');
  });

  it('is left to processes, with the reason, if the store does not repeat in the simulator', async () => {
    const countsRuns = `import time\nruns = open(__file__ + ".runs", "a")\ntime.sleep(runs.tell() / 1000)\nprint(file=runs, flush=True)\n`;
    const here = inProcessShellIn(projectWith({ ...FILES, 'store.py': countsRuns + FILES['store.py'] }));
    await here(RUN, 1);
    expect(await here('shrink latest --budget 1h --world simulator --threads 1', 1)).toMatch(
      /simulator was not used: .*ran differently/,
    );
    skipTrialsAfterViolation();
    const shrunk = JSON.parse(await here('shrink latest --budget 1h --threads 1 --json --quiet', 1));
    expect(shrunk).toMatchObject({ simulated: null, processes: { problem: null, recurred: true } });
    expect(await here(`${RUN} --world simulator`, 1)).toMatch(/^VIOLATION.*note .*ran differently/ms);
  });
});
