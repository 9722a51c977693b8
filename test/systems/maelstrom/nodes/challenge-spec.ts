import { expect } from 'vitest';
import { createMaelstromCommand } from '../../../../cli/maelstrom.ts';
import { buildMaelstromSpec, type MaelstromTest } from '../../../../trial/spec/maelstrom-test.ts';
import { own } from '../../../own-definitions.ts';
import { addNode } from './virtual-nodes.ts';

/** The spec that `ordeal maelstrom test` makes of these flags, for challenges.mjs. */
export async function buildChallengeSpec(workload: string, flags: string, flaw: string) {
  const command = createMaelstromCommand(() => {}).commands[0]!;
  const words = `-w ${workload} --node-count 2 --concurrency 3n --time-limit 1 --rate 100 ${flags}`.trim().split(' ');
  expect(command.parseOptions(words).unknown).toEqual([]);
  const node = await addNode(`challenges.mjs ${workload} ${flaw}`);
  return buildMaelstromSpec(command.opts<MaelstromTest>(), node, 1, own.definitions);
}
