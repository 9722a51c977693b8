/**
 * A store on two hosts, a workload that declares its operations, and a round of faults. The test of format 2 compiles
 * `programs/types.ts`, so that Ordeal's declarations are built only once.
 */

import { readFileSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import { lacksPtrace } from '../../needs.ts';
import { installOrdeal, testRunning, withService } from '../stored-format.ts';
import { FORMAT, WITH_SERVER } from './commands.ts';

interface Fault {
  readonly kind: string;
  readonly tookEffect: boolean;
  readonly targets: readonly string[];
}

const noPtrace = await lacksPtrace();
const running = FORMAT.running.map((asked) => ({ ...asked, lacksProgram: noPtrace && WITH_SERVER.includes(asked) }));
const folder = testRunning({ ...FORMAT, running });
const answers = JSON.parse(readFileSync(new URL('fault-answers.json', import.meta.url), 'utf8'));

beforeAll(() => installOrdeal(folder));

/** Asks the service for a trial that a command above has run. Its id begins with the time, so its seed identifies it. */
function expectFaults(name: string, seed: number, keepTargets: (faults: readonly Fault[]) => unknown): Promise<void> {
  return withService(folder, ['--store', 'again'], async (url) => {
    const { trials } = (await (await fetch(`${url}/api/v1/trials`)).json()) as { trials: { id: string }[] };
    const trial = trials.find(({ id }) => id.endsWith(`-s${seed}`));
    expect(trial, `the trial of seed ${seed}`).toBeDefined();
    const response = await fetch(`${url}/api/v1/trials/${trial?.id}`);
    const { faults } = (await response.json()) as { faults: Fault[] };
    const answer = [faults.map(({ kind, tookEffect }) => [kind, tookEffect]), keepTargets(faults)];
    expect({ exit: response.status, answer }).toEqual(answers[name]);
  });
}

// A store admits one service at a time, so these run in turn.
it("the faults of a round take effect, and `same` hits the first fault's node", () =>
  expectFaults('GET the new round', 810, (faults) =>
    faults.map(({ targets }) => String(targets) === String(faults[0]?.targets)),
  ));

it.skipIf(await lacksPtrace())('a clean stop takes effect on both nodes', () =>
  expectFaults('GET the new clean stop', 812, ([stop]) => stop?.targets.toSorted()),
);
