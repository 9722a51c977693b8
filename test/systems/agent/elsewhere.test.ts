/** A store that keeps its data outside its node's directory. */

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { hasReason } from '../../../history/reasons/reason.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { lacksPtrace } from '../../needs.ts';
import { temporaryFolder } from '../simulated-programs/simulating.ts';
import { project, specOf, systemWith } from './projects.ts';

const folder = temporaryFolder();
const CUT = { kind: 'power', at: 5e8, durationNs: 1e7, asked: { target: 'all', order: ['n1'] } };

async function verdictWithDataIn(place: string, logFlags: 'a' | 'as') {
  const store = `${readFileSync(new URL('store.cjs', import.meta.url))}
    const log = fs.openSync('log', '${logFlags}');
    setInterval(() => fs.writeSync(log, 'alive'), 100);
    process.chdir(${place});`;
  const system = project(folder, { 'system.mjs': systemWith(''), 'store.cjs': store });
  const spec = await specOf(system, { faults: ['power'], schedule: [CUT], ratePerSecond: 120 });
  return (await simulateTrial(spec)).verdict;
}

describe.skipIf(await lacksPtrace())('a simulated power cut', () => {
  it('does not count if it only hit a log, and a file that outlasts the trial is named', async () => {
    const verdict = await verdictWithDataIn('__dirname', 'a');
    expect(verdict.outcome).toBe('vacuous');
    expect(verdict.reasons.join()).toMatch(
      /synced nothing in their directories, but wrote to \/ordeal\/project\/draft/,
    );
    expect(hasReason(verdict, 'file-outlasts-trial')).toBe(true);
  });

  it('names the files that it spared', async () => {
    const verdict = await verdictWithDataIn('"/tmp"', 'as');
    expect(verdict.coverage?.allowedGaps).toContain('power cuts spared /tmp/draft');
    expect(hasReason(verdict, 'file-outlasts-trial')).toBe(false);
  });
});
