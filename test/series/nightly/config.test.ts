import { Ajv2020 } from 'ajv/dist/2020.js';
import formats from 'ajv-formats';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { planNightlyRun } from '../../../series/nightly/plan.ts';
import { buildConfigJsonSchema } from '../../../trial/project/config.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { formatConfigTemplate, formatWorkflowTemplate } from '../../../trial/project/templates.ts';

const planOf = (text: string) => planNightlyRun(parseConfig(text, 'ordeal.yaml'), { date: '2026-11-20', bugs: [] });

const said = (text: string): string => {
  try {
    planOf(text);
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error(`nothing was said against:\n${text}`);
};

describe('the configuration of a night', () => {
  it('reports an unknown key with its line and a suggestion', () => {
    const text = 'budget: 10m\nmatrices:\n  - name: mine\n    worklods: [register]\n';
    expect(said(text)).toMatch(/^ordeal\.yaml:4: matrices\.0: unknown key "worklods" \(did you mean "workloads"\?\)/);
    expect(said('\nbuget: 10m\n')).toMatch(/^ordeal\.yaml:2: unknown key "buget" \(did you mean "budget"\?\)/);
  });

  it('suggests a correction for an unknown workload, fault, bug or kind', () => {
    const matrix = (entry: string): string => said(`matrices:\n  - ${entry}\n`);
    expect(matrix('workloads: [regster]')).toMatch(/:2: .*unknown value "regster" \(did you mean "register"\?\)/);
    expect(matrix('faults: [[kil]]')).toMatch(/did you mean "kill"/);
    expect(said('canaries: [{ bug: no-dedup }]')).toMatch(/:1: .*did you mean "no-dedupe"/);
    expect(said('canaries: [{ bug: no-dedupe, by: liveliness }]')).toMatch(/did you mean "liveness"/);
  });

  it('describes only the first of thousands of problems, and refuses thousands of aliases', () => {
    const repeat = (format: (at: number) => string) => Array.from({ length: 20_000 }, (_, at) => format(at)).join('\n');
    const lines = said(repeat((at) => `k${at}: 1`)).split('\n');
    expect(lines.slice(9)).toEqual([expect.stringContaining(':10: unknown key "k9"'), '… and 19990 more problems']);
    expect(said(repeat((at) => `k${at}: [&a${at} 1, *a${at}]`))).toContain(
      ':2001: invalid YAML: more than 2000 aliases',
    );
  });

  it('reports all problems at once, each with its line', () => {
    const lines = said('budget: soon\nhunt:\n  share: 7\n  time: 3\nmemory: 5\n').split('\n');
    expect(lines.map((line) => line.split(':')[1]).sort()).toEqual(['1', '3', '4', '5']);
  });

  it('rejects invalid YAML, a non-mapping, and an alias bomb', () => {
    expect(said('budget: [1')).toMatch(/^ordeal\.yaml:\d+: invalid YAML/);
    expect(said('budget: 1m\nbudget: 2m')).toMatch(/:2: invalid YAML: .*unique/);
    expect(said('- 1')).toMatch(/expected object/);
    const bomb = [
      'a: &a [x]',
      ...'bcdefgh'.split('').map((name, at) => {
        const before = 'abcdefgh'[at];
        return `${name}: &${name} [${Array.from({ length: 9 }, () => `*${before}`).join(', ')}]`;
      }),
    ];
    expect(said(bomb.join('\n'))).toMatch(/alias/);
  });

  it('has an editor schema that agrees with the parser', () => {
    // Zod writes a format of its own for `startsWith`, beside a pattern that does the checking.
    const ajv = new Ajv2020({ strict: false, formats: { starts_with: true } });
    (formats as unknown as (ajv: Ajv2020) => void)(ajv);
    const validate = ajv.compile(JSON.parse(buildConfigJsonSchema()) as object);
    const texts = [
      formatConfigTemplate(),
      '{}',
      'budget: 5',
      'system: ./mine.js',
      'system: mine',
      'canaries: [{ set: { reads: copy } }]',
      'budgets: 5m',
      'canaries: []',
      'corpus: null',
      'canaries: [{}]',
      'canaries: [{ bug: no-dedupe, tries: 0 }]',
      'canaries: [{ system: redis, set: { wait: 1 }, expect: violation }]',
      'canaries: [{ system: redis, bug: no-dedupe }]',
      'matrices: [{ workloads: [] }]',
      'matrices: [{ faults: [[kill], []], nodes: [3, 5], reads: [lease], time: 500ms }]',
      'hunt: { share: 2 }',
    ];
    for (const text of texts) {
      let accepted = true;
      try {
        parseConfig(text, 'ordeal.yaml');
      } catch {
        accepted = false;
      }
      expect(validate(parse(text)), text).toBe(accepted);
    }
  });

  it('written by `ordeal init` equals the defaults', () => {
    expect(planOf(formatConfigTemplate())).toEqual(planOf(''));
  });
});

describe('the workflow', () => {
  it('passes inputs through the environment, and never interpolates them into a script', () => {
    const { jobs } = parse(formatWorkflowTemplate(['npm ci'])) as { jobs: { nightly: { steps: { run?: string }[] } } };
    const scripts = jobs.nightly.steps.flatMap(({ run }) => run ?? []);
    expect(scripts.some((script) => script.includes('ordeal nightly'))).toBe(true);
    for (const script of scripts) expect(script).not.toContain('${{');
  });
});
