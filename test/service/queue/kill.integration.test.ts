import { rmSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { lacks } from '../../needs.ts';
import { killRepeatedly } from '../killing.ts';
import { createScratchFolder } from '../running.ts';

let directory = '';
afterEach(() => rmSync(directory, { recursive: true, force: true }));

describe.skipIf(lacks('linux'))('a service that is killed', () => {
  // bench/service/kills.ts repeats this fifty times.
  it('loses no finished trial, leaves no process, and opens its store again, also when its trials or workers are killed', async () => {
    directory = createScratchFolder();
    const kills = await killRepeatedly(directory, 3, 1, 1500);
    expect(kills.map(({ victim }) => victim)).toContain('service');
  });
});
