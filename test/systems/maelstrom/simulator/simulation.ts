/** What the tests of simulated programs share. */

import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll } from 'vitest';
import { BUILT_IN_DEFINITIONS } from '../../../../trial/spec/definitions.ts';
import type { SpecInput } from '../../../../trial/spec/schema.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';
import { withFile } from '../../../../trial/spec/user-files.ts';
import { simulateAfterPreflight } from '../../../trial/with-preflight.ts';

/** It is removed after the file's tests. */
export function createTemporaryFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-programs-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

export function writeScript(folder: string, name: string, text: string): string {
  const file = path.join(folder, name);
  writeFileSync(file, text);
  chmodSync(file, 0o755);
  return file;
}

/** Returns a function that simulates trials of the program. They share one probe. */
export async function prepareSimulation(node: string, common: Partial<SpecInput>) {
  const definitions = await withFile(BUILT_IN_DEFINITIONS, 'node', node);
  const usual = { system: 'maelstrom', world: 'simulator', nodes: 3, timeMs: 1500, ratePerSecond: 60, bursts: true };
  return (more: Partial<SpecInput> = {}) => {
    const options = { node, ...common.options, ...more.options };
    return simulateAfterPreflight(parseSpec({ ...usual, seed: 1, ...common, ...more, options, definitions }));
  };
}
