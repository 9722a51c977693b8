/** The output of `ordeal init` and the examples for other platforms must be valid, and safe to run every night. */

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { Ajv } from 'ajv';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { formatWorkflowTemplate } from '../../../../trial/project/templates.ts';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

function validatorOf(schema: string) {
  const text = gunzipSync(readFileSync(new URL(`schemas/${schema}.json.gz`, import.meta.url))).toString();
  return new Ajv({ strict: false, allErrors: true }).compile(JSON.parse(text) as object);
}

const workflows = new Map([
  ['the one of `ordeal init`', formatWorkflowTemplate(['npm ci'])],
  ['the same in a subfolder', formatWorkflowTemplate(['npm ci'], 'tests/my: store')],
  ['our own', read('../../../../.github/workflows/ci.yml')],
  ['our own night', read('../../../../.github/workflows/nightly.yml')],
  ['our release', read('../../../../.github/workflows/release.yml')],
  ['the sharded example', read('../../../../examples/nightly-sharded.github.yml')],
]);
const job = read('../../../../examples/nightly-sharded.kubernetes.yaml');

interface Step {
  readonly uses?: string;
  readonly run?: string;
  readonly with?: { readonly [name: string]: unknown };
}
interface Workflow {
  readonly jobs: { readonly [name: string]: { readonly steps: readonly Step[] } };
}
const stepsOf = (text: string): Step[] => Object.values((parse(text) as Workflow).jobs).flatMap(({ steps }) => steps);

describe('workflows for GitHub', () => {
  const valid = validatorOf('github-workflow');

  it('are valid for GitHub', () => {
    for (const [name, text] of workflows) {
      valid(parse(text));
      expect({ name, errors: valid.errors }).toEqual({ name, errors: null });
    }
    expect(valid({ ...(parse(formatWorkflowTemplate([])) as object), job: {} })).toBe(false);
  });

  it('run on one fixed version of Ubuntu, unless they try other platforms', () => {
    const runners = [...workflows.values()].flatMap((text) => text.match(/(?<=runs-on: )(?!\$\{\{ matrix).*/g));
    expect([...new Set(runners)]).toEqual([expect.stringMatching(/^ubuntu-\d\d\.04$/)]);
  });

  it('name the same versions of the actions everywhere', () => {
    const versions = new Set(
      [...workflows.values()].flatMap((text) => stepsOf(text).flatMap(({ uses }) => uses ?? [])),
    );
    const actions = [...versions].map((uses) => uses.replace(/@.*/, ''));
    expect(new Set(actions).size).toBe(versions.size);
  });

  it('avoid name conflicts on a rerun, by using a new name or overwriting', () => {
    for (const [name, text] of workflows)
      for (const { uses, with: given } of stepsOf(text)) {
        if (uses?.startsWith('actions/cache/save'))
          expect(String(given?.key), name).toMatch(/^ordeal-data-.*github\.run_id.*github\.run_attempt/);
        if (uses?.startsWith('actions/upload-artifact')) {
          expect(name).toEqual(name);
          expect(given?.overwrite === true || String(given?.name).includes('github.run_attempt')).toBe(true);
        }
      }
  });
});

describe('jobs for Kubernetes', () => {
  it('describe the pods of queue workers with fields that Kubernetes knows', () => {
    const { template } = parse(read('../../../../examples/workers.kubernetes.yaml')).spec;
    expect(validatorOf('kubernetes-job')({ ...parse(job), spec: { template } })).toBe(true);
  });

  it('use only fields that Kubernetes knows', () => {
    const valid = validatorOf('kubernetes-job');
    const parsed = parse(job) as { spec: object };
    valid(parsed);
    expect(valid.errors).toBeNull();
    expect(valid({ ...parsed, spec: { ...parsed.spec, backoffLimitPerindex: 0 } })).toBe(false);
  });
});

describe('commands in templates', () => {
  const commands = [
    ...[...workflows.values()].flatMap((text) => stepsOf(text).flatMap(({ run }) => run ?? [])),
    ...(parse(job) as KubernetesJob).spec.template.spec.containers.flatMap(({ args }) => args),
  ].filter((command) => command.includes('ordeal ') && !command.startsWith('bash'));

  it('run the installed Ordeal, never a downloaded package of the same name', () => {
    expect(commands.length).toBe(5);
    for (const command of commands)
      expect(command).toMatch(/^(exec \.\/node_modules\/\.bin\/|PATH="\S+" exec |npx --no )ordeal /);
  });

  it("start a night with exec, so that it receives the shell's signals", () => {
    const nights = commands.filter((command) => command.includes('ordeal nightly'));
    expect(nights.length).toBe(4);
    for (const command of nights) expect(command).toMatch(/^(PATH="\S+" )?exec /);
  });
});

interface KubernetesJob {
  readonly spec: {
    readonly template: { readonly spec: { readonly containers: readonly { readonly args: readonly string[] }[] } };
  };
}
