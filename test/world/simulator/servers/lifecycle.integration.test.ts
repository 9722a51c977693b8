import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, describe, expect, it } from 'vitest';
import type { Evidence } from '../../../../world/world.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { realShells, simulatedShells } from './shell-nodes.ts';

const folder = mkdtempSync(`${tmpdir()}/ordeal-lives-`);
afterAll(() => rmSync(folder, { recursive: true }));

const WAIT = 'until [ -e go ]; do sleep 0.02; done; rm go';
const SERVE = `echo ready; ${WAIT}`;
const listener = (then: string): string =>
  `perl -MIO::Socket::INET -e '$| = 1; $s = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$ENV{PORT}", Listen => 5, ReuseAddr => 1) or die; print "ready\\n"; ${then}'`;
const role = (name: string, after: string[]) => ({ name, nodes: [name], takesClients: true, keepsData: true, after });
const restartRules = { roles: [role('db', []), role('web', ['db'])], failoverMs: 0, recoveryMs: 0 };

/** What only real processes have. */
const REAL = ['pids', 'processes', 'at', 'afterNs', 'endedAfterNs', 'servingAfterNs', 'log'];

/** Takes the steps with the node "web", and returns all that the world has told. */
async function story(open: typeof realShells | typeof simulatedShells, web: readonly string[], steps: string) {
  const plan = { directory: mkdtempSync(`${folder}/`), ...(steps.includes('db') && { restartRules }) };
  const { world, seen, act, runUntil, folderOf } = await open({ web, db: ['echo ready; sleep 999'] }, plan);
  const next = (kind: string, from = seen.events.length) =>
    runUntil(() => seen.events.slice(from).some((event) => event.kind === kind));
  const actions: Record<string, (node: string) => Promise<unknown>> = {
    start: (node) => act((done) => world.crashes.restart(node, done)),
    kill: (node) => act((done) => world.crashes.kill(node, done)),
    pause: (node) => act((done) => world.pauses.pause(node, done)),
    resume: (node) => act((done) => world.pauses.resume(node, done)),
    wipe: (node) => act((done) => world.wipe(node, done)),
    remove: async (node) => world.allowExit(node, true),
    add: async (node) => world.allowExit(node, false),
    serves: () => next('serving'),
    exits: (node) => {
      writeFileSync(`${folderOf(node)}/go`, '');
      return next('exited');
    },
  };
  const reports: unknown[] = [];
  try {
    for (const [name = '', node = 'web'] of steps.split(' ').map((step) => step.split(':')))
      reports.push(await actions[name]?.(node), world.view(node).state);
  } finally {
    await world.stop();
  }
  const { events, failures } = seen;
  return {
    failure: failures.map(({ reason, detail }) => ((detail as Evidence | null)?.node ? 'crash' : reason.code)).join(),
    all: JSON.parse(
      JSON.stringify({ told: reports, events, failures }, (key, value) => (REAL.includes(key) ? undefined : value)),
    ),
  };
}

describe.skipIf((await lacksPtrace()) || lacks('perl'))(
  'both worlds give the same events, evidence and failures',
  () => {
    it.each([
      [
        'kills, pauses and wipes',
        ['touch $FIRST; echo ready; exec sleep 999'],
        'start start pause resume wipe pause kill kill pause start kill wipe start',
        '',
      ],
      ['a crash', [`${SERVE}; echo fatal: no; exit 3`], 'start exits start', 'crash'],
      ['a signal to the second program', ['sleep 999', `${SERVE}; kill -TERM $$`], 'start exits', 'crash'],
      ['a failed first start', ['echo unknown flag; seq 30; exit 2'], 'start', ''],
      ['a failed restart', [`$FIRST || exit 1; ${SERVE}`], 'start kill start', 'crash'],
      [
        'a refusal to start after a wipe',
        [`[ -e ../was ] && exit 1; touch ../was; ${SERVE}`],
        'start kill wipe start',
        '',
      ],
      ['a removed member that leaves', [SERVE], 'start remove exits', ''],
      ['a removed member that aborts', [`${SERVE}; exit 134`], 'start remove exits', 'crash'],
      [
        'a segmentation fault while a dependency is down',
        [`${SERVE}; exit 139`],
        'start:db start kill:db exits',
        'crash',
      ],
      ['a member that stays out', [SERVE], 'start remove add exits', 'member-stayed-out'],
      ['an exit while a dependency is down', [`${SERVE}; exit 1`], 'start:db start kill:db exits serves', ''],
      ['a launcher that leaves at once', ['sleep 999 >/dev/null 2>&1 & sleep 0.02'], 'start', ''],
      [
        'a launcher that waits for its server',
        [`${listener('close STDOUT; close STDERR; sleep 999')} & ${WAIT}`],
        'start exits',
        'node-escaped',
      ],
      [
        'a server that leaves a helper',
        [
          `sleep 999 >/dev/null 2>&1 & exec ${listener('select undef, undef, undef, 0.02 until -e "go"; require POSIX; POSIX::_exit(0)')}`,
        ],
        'start exits',
        'crash',
      ],
    ])('for %s', async (_, scripts, steps, failure) => {
      const simulated = await story(simulatedShells, scripts, steps);
      expect(simulated).toEqual(await story(realShells, scripts, steps));
      expect(simulated.failure).toBe(failure);
    });
  },
);
