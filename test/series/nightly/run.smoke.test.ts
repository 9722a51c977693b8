import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ordeal } from '../../cli/command.ts';
import { read } from '../../project/projects.ts';
import { NightlyWorkspace, OUTPUT_FILES, TINY_CONFIG, WITHOUT_CANARY } from './workspace.ts';

const withOneSeed = (config: string): string => config.replace('seeds: 2', 'seeds: 1');

it('a simulated night is red with a planted bug, which repeats and is left out of trends, and green without it', async () => {
  // The hunt ends with its first find, long before the budget.
  const place = new NightlyWorkspace(withOneSeed(TINY_CONFIG).replace('share: 0', 'share: 0.1, finds: 1, time: 300ms'));
  const results = join(place.directory, 'out');
  const red = await ordeal(...place.arguments('out', '--bug', 'follower-read'));
  expect(red.code, red.err).toBe(1);
  expect(red.out).toMatch(/VIOLATION .*\n.*Read from an old state.*, new, /s);
  const { failures, night } = place.result('out');
  expect(failures[0]).toMatchObject({ title: 'Read from an old state (raft)', new: true });
  expect(night.items.find(({ kind }) => kind === 'canary')?.outcome).toBe('pass');
  expect(night.items.some(({ id }) => id.startsWith('hunt/s'))).toBe(true);
  const failed = night.items.filter(({ id, outcome }) => outcome === 'violation' && id !== 'hunt');
  for (const { bundle, report } of failed) {
    expect(existsSync(join(results, String(bundle)))).toBe(true);
    expect(read(results, String(report))).toContain('Violation');
  }
  for (const page of ['index.html', 'summary.md']) expect(read(results, page)).toContain('Read from an old state');
  expect(read(results, 'junit.xml')).toContain('<failure');

  const again = /again +npx ordeal (repro \S+)/.exec(red.out)?.[1]?.split(' ') ?? [];
  expect(await ordeal(...again, '--store', join(place.directory, 'elsewhere'))).toMatchObject({
    code: 1,
    out: expect.stringContaining('the same trial, event by event'),
  });

  writeFileSync(place.config, withOneSeed(WITHOUT_CANARY));
  const second = await place.nightly('out', '--bug', 'follower-read', '--verbose');
  expect(second.out).toContain('new, with no earlier nightly run to compare with');
  expect(second.out).toMatch(/shrink +this run did not shrink/);

  const green = await ordeal(...place.arguments('out'));
  expect(green).toMatchObject({ code: 0, out: expect.stringMatching(/^PASS /) });
  expect(green.out).not.toContain('  fixed ');
  expect(green.err).not.toContain('plan ');
  expect(place.result('out').night.items.map(({ outcome }) => outcome)).toEqual(['pass', 'pass']);
  expect(readdirSync(results)).toEqual(expect.arrayContaining([...OUTPUT_FILES, 'reports']));
  expect(readdirSync(results)).not.toContain('bundles');
  expect(read(results, 'summary.md').split('\n')[0]).toMatch(/pass/i);
  expect(read(results, 'index.html')).not.toContain('Read from an old state');
  expect(read(results, 'junit.xml')).not.toMatch(/<failure|<error/);
});
