import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Exploration } from '../../../../series/hunt/aged/exploration.ts';
import { scratchDirectory } from '../../../history/scratch.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { edit, inProcessShellIn } from '../../../project/projects.ts';
import { writeServerProject } from '../../../self-test/windows/project.ts';
import { queueMachines } from '../../queue/machines.ts';
import { keepStoresYoung } from './young-stores.ts';

const HUNT = 'hunt --scenario aged --seeds 1 --faults kill';
const BRANCHES = 8;

/** The store has dozens of branches, which take up to a second each. */
function limitBranches(): void {
  const { takeNext } = Exploration.prototype;
  let left = BRANCHES;
  const spy = vi.spyOn(Exploration.prototype, 'takeNext').mockImplementation(function (this: Exploration) {
    const trial = left > 0 ? takeNext.call(this) : undefined;
    if (trial !== undefined) left--;
    return trial;
  });
  onTestFinished(() => spy.mockRestore());
}

describe('a hunt with branches on a queue', async () => {
  // The body of a skipped suite would still run, and start Redis.
  if (lacks('cc', 'redis-server', 'openssl') || (await lacksPtrace())) return void it.skip('needs Redis and ptrace');
  const { folder, start, url, redis } = await queueMachines();

  it('passes a sound checkpoint, and says at how many changes it has crashed the store', async () => {
    keepStoresYoung();
    limitBranches();
    const root = join(folder, 'project');
    writeServerProject(root, null);
    start(root, 'worker', '--queue', url, '--threads', '1');
    const output = await inProcessShellIn(root)(HUNT, 0, '--queue', url);
    expect(output).toContain(`PASS  1 seed and ${BRANCHES} branches`);
    const [, crashed, seen] = /crashed at (\d+) of the (\d+) distinct changes/.exec(output)?.map(Number) ?? [];
    expect(crashed, output).toBeGreaterThan(0);
    expect(seen).toBeGreaterThanOrEqual(crashed!);
    expect(await redis.keys('*')).toEqual([]);
  });
});

describe.skipIf(lacks('cc') || (await lacksPtrace()))('a client that needs a variable from prepare', () => {
  it('makes a hunt of that scenario vacuous, and no violation', async () => {
    const root = scratchDirectory();
    writeServerProject(root, null);
    // Without the prefix, it reads other keys than it wrote.
    edit(root, 'system.mjs', 'export default {', "let prefix = '';\nexport default { prepare() { prefix = 'db-'; },");
    edit(root, 'system.mjs', 'end(line', 'end(prefix + line');
    const output = await inProcessShellIn(root)(`${HUNT} --threads 1 --verbose`, 3);
    expect(output).toContain('VACUOUS  1 seed in');
    expect(output).toMatch(/no aged store was crashed, because the clients failed/i);
  });
});
