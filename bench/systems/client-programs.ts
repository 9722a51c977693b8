/**
 * Tests etcd through the client programs in etcd-clients/, in Python, Go and Java. Prints each one's verdict with
 * linearizable and with serializable reads, and then compares the Go client's throughput with the JavaScript client's.
 *
 *   node bench/systems/client-programs.ts [--rounds 3]
 */

import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { runOrdeal } from '../command.ts';

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '3' } } });
const system = fileURLToPath(new URL('etcd-clients/system.ts', import.meta.url));
const SECONDS = 8;

function runTrialWithClient(client: string, ...flags: readonly (string | number)[]) {
  process.env.CLIENT = client;
  return runOrdeal<{ outcome: string; ok: number; sentence: string }>('run', '--system', system, ...flags);
}

for (const client of ['python', 'go', 'java'])
  for (const reads of ['linearizable', 'serializable']) {
    const { sentence } = await runTrialWithClient(
      client,
      '--set',
      `reads=${reads}`,
      '--time',
      '12s',
      '--rate',
      200,
      '--fail-fast',
    );
    console.log(`${client}, ${reads} reads: ${sentence.slice(0, 120)}`);
  }

for (let round = 0; round < Number(values.rounds); round++) {
  const rates: number[] = [];
  for (const client of ['javascript', 'go']) {
    const { outcome, ok, sentence } = await runTrialWithClient(
      client,
      '--faults',
      'none',
      '--rate',
      0,
      '--time',
      `${SECONDS}s`,
    );
    if (outcome !== 'pass') throw new Error(sentence);
    rates.push(Math.round(ok / SECONDS));
  }
  const [javascript = 0, go = 0] = rates;
  console.log(`operations a second: JavaScript ${javascript}, Go ${go} (${Math.round((100 * go) / javascript)} %)`);
}
