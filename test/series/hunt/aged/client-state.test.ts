import { expect, it } from 'vitest';
import { crashesClients } from '../../../../nemesis/scheduling/moments.ts';
import { retryWithSurvivingClients } from '../../../../series/hunt/aged/client-state.ts';
import { HuntTally } from '../../../../series/hunt/hunt-tally.ts';
import { createLocalExecutor } from '../../../../series/hunt/seed-executor.ts';
import { buildSeedSpec } from '../../../../series/hunt/seed-spec.ts';
import { runSeeds } from '../../../../series/hunt/seeds.ts';
import type { TrialSummary } from '../../../../series/summary.ts';
import { buildSummary, scriptRunner } from '../../summaries.ts';
import { HUNT, passJob } from './scripted-store.ts';

interface Row {
  readonly when: string;
  readonly fails: (seed: number, withClients: boolean) => boolean;
  readonly isExcused: boolean;
}

it.each<Row>([
  { when: 'always and only with crashed clients', fails: (_, withClients) => withClients, isExcused: true },
  { when: 'with surviving clients too', fails: () => true, isExcused: false },
  { when: 'only for its own seed', fails: (seed, withClients) => withClients && seed === 1, isExcused: false },
  {
    when: 'for another seed with any clients',
    fails: (seed, withClients) => withClients || seed > 1,
    isExcused: false,
  },
])('a first stage that fails $when is put down to the clients: $isExcused', async ({ fails, isExcused }) => {
  const hunt = { ...HUNT, scenario: 'aged' };
  const runner = scriptRunner(({ seed, schedule }) =>
    buildSummary(fails(seed, schedule.some(crashesClients)) ? 'violation' : 'pass'),
  );
  const tally = await runSeeds(hunt, createLocalExecutor(hunt, runner), {
    from: 1,
    seedsMax: 1,
    tally: new HuntTally(),
  });
  expect({ finds: tally.finds.size, clientsKeepState: tally.clientsKeepState, trials: tally.trials }).toEqual({
    finds: isExcused ? 0 : 1,
    clientsKeepState: isExcused,
    trials: 1,
  });
});

const huntOneSeed = (runner: ReturnType<typeof scriptRunner>) => {
  const hunt = { ...HUNT, scenario: 'aged' };
  return runSeeds(hunt, createLocalExecutor(hunt, runner), { from: 1, seedsMax: 1, tally: new HuntTally() });
};

it('never puts the crash of a node down to the clients', async () => {
  const crash = buildSummary('violation', { oracle: { violation: 'crash' } as TrialSummary['oracle'] });
  const tally = await huntOneSeed(
    scriptRunner(({ schedule }) => (schedule.some(crashesClients) ? crash : buildSummary('pass'))),
  );
  expect({ finds: tally.finds.size, excused: tally.clientsKeepState }).toEqual({ finds: 1, excused: false });
});

it('checks the clients if only the second stage fails', async () => {
  const tally = await huntOneSeed(
    scriptRunner(({ seed, schedule }) => {
      if (!schedule.some(crashesClients)) return buildSummary('pass');
      return schedule.some(({ round }) => round?.writes)
        ? buildSummary('violation')
        : passJob({ from: seed, count: 1 }, { ...HUNT, scenario: 'aged' } as typeof HUNT);
    }),
  );
  expect({ finds: tally.finds.size, excused: tally.clientsKeepState }).toEqual({ finds: 0, excused: true });
});

it('leaves a violation undecided if the check of the clients is stopped', async () => {
  const spec = buildSeedSpec(1, { ...HUNT, scenario: 'aged' });
  const { outcome, summary } = await retryWithSurvivingClients(spec, buildSummary('violation'), async () => undefined);
  expect({ outcome, summary }).toEqual({ outcome: 'unknown', summary: expect.stringContaining('hunt longer') });
});
