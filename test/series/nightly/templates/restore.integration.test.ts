/** Runs the workflows' step that restores open failures, against a mock of `gh`. */

import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { formatWorkflowTemplate } from '../../../../trial/project/templates.ts';
import { lacks } from '../../../needs.ts';
import { CHECKOUT, projectWith, read } from '../../../project/projects.ts';

type Steps = readonly { readonly name?: string; readonly run?: string; readonly uses?: string; readonly if?: string }[];

const steps: Steps = parse(formatWorkflowTemplate([])).jobs.nightly.steps;
const RESTORE = 'Restore open failures';

it('all nightly workflows restore and save alike, and require what was saved', () => {
  const select = (all: Steps) => all.filter(({ name, uses }) => /open failures|actions\/cache/.test(`${name} ${uses}`));
  const { cluster } = parse(read(CHECKOUT, '.github/workflows/nightly.yml')).jobs;
  const { shard, merge } = parse(read(CHECKOUT, 'examples/nightly-sharded.github.yml')).jobs;
  for (const job of [cluster, merge]) expect(select(job.steps)).toEqual(select(steps));
  expect(select(shard.steps)).toEqual(select(steps).slice(0, 2));
  for (const job of [{ steps }, cluster, shard, merge])
    expect(JSON.stringify(job)).toContain('{LAST_SAVE:+--require-earlier}');
});

/** A download that fails leaves a part of the database. */
const MOCK_GH = `#!/bin/bash
case "$*" in
  'api -X GET repos/o/r/actions/workflows/ordeal.yml/runs -f branch=release/1 '*) jq -r "\${!#}" runs.json ;;
  'api --paginate repos/o/r/actions/runs/'*'/jobs?filter=all'*) jq -r "\${!#}" "jobs-$(basename "\${3%/*}").json" ;;
  'run download '*) mkdir "$9"; touch "$9/ordeal.sqlite"; cp "artifacts/$3/$7" "$9/ordeal.sqlite" ;;
  *) exit 1 ;;
esac`;

/** The day on which an attempt's job ended, and the conclusion of its step that saves. */
type Attempt = readonly [day: number, conclusion: string];
type Runs = { readonly [id: number]: readonly Attempt[] };
const FORK = 9;

function restore(runs: Runs, missingFile = '') {
  const timeOf = (day: number): string => `2026-11-0${day}T03:00:00Z`;
  const name = steps.find(({ uses }) => uses?.includes('upload-artifact'))?.name;
  const files: { [name: string]: string } = { 'bin/gh': MOCK_GH, env: '', output: '' };
  const listed = Object.entries(runs).map(([id, attempts]) => {
    const jobs = attempts.map(([day, conclusion], index) => {
      if (conclusion === 'success') files[`artifacts/${id}/ordeal-data-${index + 1}`] = `${id}-${index + 1}`;
      return { run_id: id, run_attempt: index + 1, completed_at: timeOf(day), steps: [{ name, conclusion }] };
    });
    files[`jobs-${id}.json`] = JSON.stringify({ jobs: [...jobs, { completed_at: null }] });
    const origin = { repository: { id: 1 }, head_repository: { id: Number(id) === FORK ? 2 : 1 } };
    return { id, updated_at: jobs.at(-1)?.completed_at, ...origin };
  });
  files['runs.json'] = JSON.stringify({ workflow_runs: listed.reverse() });
  delete files[missingFile];
  const root = projectWith(files);
  chmodSync(join(root, 'bin/gh'), 0o755);
  const env = {
    PATH: `${root}/bin:${process.env.PATH}`,
    GITHUB_REPOSITORY: 'o/r',
    GITHUB_REF_NAME: 'release/1',
    GITHUB_WORKFLOW_REF: 'o/r/.github/workflows/ordeal.yml@refs/heads/release/1',
    GITHUB_ENV: 'env',
    GITHUB_OUTPUT: 'output',
  };
  const script = steps.find((step) => step.name === RESTORE)?.run ?? '';
  const { status } = spawnSync('bash', ['-ec', script], { cwd: root, env });
  const database = existsSync(join(root, 'ordeal-data/ordeal.sqlite')) ? read(root, 'ordeal-data/ordeal.sqlite') : null;
  return { status, database, told: read(root, 'env') + read(root, 'output') };
}

const saved = (day: number): Attempt => [day, 'success'];
const skipped = (day: number): Attempt => [day, 'skipped'];
const withShell = it.skipIf(lacks('linux', 'bash', 'jq'));

withShell.each<[string, Runs, string]>([
  ['a later run that saved nothing', { 1: [saved(1)], 2: [saved(2)], 3: [skipped(3)] }, '2-1'],
  ['a re-run', { 1: [saved(1)], 2: [saved(2), saved(3), skipped(4)] }, '2-2'],
  ['a re-run of an old run', { 1: [saved(1), saved(3)], 2: [saved(2)] }, '1-2'],
  ['a re-run of an old run that saved nothing', { 1: [saved(1), skipped(3)], 2: [saved(2)] }, '2-1'],
  ['a re-run of other jobs', { 1: [saved(1), saved(1)] }, '1-1'],
  ["a fork's run", { 1: [saved(1)], [FORK]: [saved(2)] }, '1-1'],
])('the last save is restored after %s', (_, runs, last) => {
  expect(restore(runs)).toEqual({ status: 0, database: last, told: `LAST_SAVE=${last}\ndownloaded=true\n` });
});

withShell('a first run requires nothing', () => {
  expect(restore({ 1: [skipped(1)] })).toEqual({ status: 0, database: null, told: '' });
});

withShell('a save that is gone or that failed is still required, and no older one takes its place', () => {
  const required = { status: 0, database: null, told: 'LAST_SAVE=2-1\n' };
  expect(restore({ 1: [saved(1)], 2: [saved(2)] }, 'artifacts/2/ordeal-data-1')).toEqual(required);
  expect(restore({ 1: [saved(1)], 2: [[2, 'failure']] })).toEqual(required);
});

withShell.each(['runs.json', 'jobs-2.json'])('the step fails if GitHub does not answer with %s', (file) => {
  expect(restore({ 1: [saved(1)], 2: [saved(2)] }, file).status).not.toBe(0);
});

withShell('runs from before the last save are not looked at', () => {
  expect(restore({ 1: [saved(1)], 2: [saved(2)] }, 'jobs-1.json').database).toBe('2-1');
});
