import { expect, it } from 'vitest';
import { crashesClients } from '../../../../nemesis/scheduling/moments.ts';
import { HuntTally } from '../../../../series/hunt/hunt-tally.ts';
import { createLocalExecutor } from '../../../../series/hunt/seed-executor.ts';
import { runSeeds } from '../../../../series/hunt/seeds.ts';
import { buildSummary, scriptRunner } from '../../summaries.ts';
import { HUNT } from './scripted-store.ts';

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
