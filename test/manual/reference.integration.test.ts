/**
 * The reference pages describe every export and field, their examples work, and what commands print matches the
 * JSON Schema.
 */

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { buildProgram, listCommands } from '../../cli/main.ts';
import { BUILT_IN_FAULTS } from '../../nemesis/registry.ts';
import { Declarations, pathOf } from '../../scripts/manual/declarations.ts';
import { buildOutputSchema, SCHEMA_FILE } from '../../scripts/manual/json-schema.ts';
import { PAGES, refreshTables, SCHEMAS } from '../../scripts/manual/pages.ts';
import { configSchema } from '../../trial/project/config.ts';
import { parseYaml } from '../../trial/project/yaml-file.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { lacks } from '../needs.ts';
import { saveProcessState } from '../process-state.ts';

const declarations = new Declarations();
const scratch = mkdtempSync(path.join(tmpdir(), 'ordeal-reference-'));
afterAll(() => {
  declarations.close();
  rmSync(scratch, { recursive: true, force: true });
});

const pages = new Map(PAGES.map((file) => [path.basename(file), readFileSync(file, 'utf8')]));
const manual = [...pages.values()].join('\n');
const all = (pattern: RegExp, text = manual): string[][] => [...text.matchAll(pattern)].map(([, ...groups]) => groups);

/** Each name in the first column of a table that has a comment before it. */
const rows = all(
  /^<!-- (settings of|fields of|by hand:|output:) ([^:\n]+?)(?::.*)? -->\n\n.*\n.*\n((?:\|.*\n)+)/gm,
).flatMap(([kind, subject = '', table]) =>
  all(/^\| (.*?) \|(.*)$/gm, table).flatMap(([first, rest = '']) =>
    all(/`([^`(]+)[^`]*`/g, first).map(([name = '']) => ({
      kind,
      subject,
      name,
      isOptional: rest.includes('| Only '),
    })),
  ),
);
/** The paths in the tables that only name fields: "spec.schedule.round". */
const namedPaths = all(/^<!-- names in (\w+) -->\n\n.*\n.*\n((?:\|.*\n)+)/gm).flatMap(([subject, table]) =>
  all(/^\| (?:`(.*?)`|.*?) \|(.*)$/gm, table).flatMap(([parent, names]) =>
    all(/`(\w+)`/g, names).map(([name]) => [subject, parent, name].filter(Boolean).join('.')),
  ),
);
const listDescribedFields = (subject: string): string[] =>
  rows.filter((row) => row.kind !== 'output:' && row.subject.split(' ').includes(subject)).map(({ name }) => name);
const sortUnique = (names: Iterable<string>): string[] => [...new Set(names)].sort();

describe('the tables', () => {
  it.each([...pages])('of %s are up to date (else: node scripts/manual/write.ts)', (_, page) => {
    expect(page).toBe(refreshTables(page, declarations));
  });

  it('name every export', () => {
    expect(sortUnique(listDescribedFields('exports'))).toEqual(sortUnique(declarations.exports()));
  });

  /** These types have the fields of others, and no table of their own for them. */
  const SHARES: { readonly [type: string]: string } = {
    ProgramSystem: 'System',
    ClientProgram: 'Program',
    ListedOperation: 'Operation',
    RaftReport: 'NodeReport',
  };
  /** Only Ordeal's own code sets these fields, so the manual leaves them out. */
  const INTERNAL: { readonly [type: string]: readonly string[] } = {
    CheckFilesOptions: [
      'onlyPass',
      'everyKind',
      'everyAnomaly',
      'usualExpect',
      'initialOfFormat',
      'waitedMs',
      'drained',
      'timeless',
    ],
    Finding: ['found', 'confirmedBy'],
  };
  /** The manual leaves the fields of results to the shipped types, and those of a verdict to the JSON Schema. */
  const RESULTS = ['CheckedFile', 'HistoryError', 'InputError', 'OrdealError', 'PassedTrial', 'ReadHistory'];
  it.each(RESULTS)('leave %s to doc comments', (type) => {
    // An error's name is that of its class.
    expect(declarations.fieldsOf(type).filter(({ name, meaning }) => name !== 'name' && meaning === '')).toEqual([]);
  });

  const subjects = rows.flatMap(({ subject }) => (/^[A-Z]/.test(subject) ? subject.split(' ') : []));
  const types = declarations.exports().filter((name) => /^[A-Z]/.test(name) && ![...RESULTS, 'Verdict'].includes(name));
  it.each(sortUnique([...types, ...subjects]))('describe exactly the fields of %s', (type) => {
    const fields = declarations.fieldsOf(type).flatMap(({ name }) => (INTERNAL[type]?.includes(name) ? [] : name));
    const own = type === 'NotDone' ? fields.filter((name) => name !== 'name') : fields;
    expect(sortUnique([...listDescribedFields(type), ...listDescribedFields(SHARES[type] ?? type)])).toEqual(
      sortUnique(own),
    );
  });

  it.each([...SCHEMAS])('describe exactly the fields of the %s', (schema, fields) => {
    const paths = rows
      .map(({ subject, name }) => `${subject}.${name}`)
      .concat(namedPaths)
      .filter((one) => one.startsWith(`${schema}.`));
    // The page explains ranges in a sentence.
    const wanted = fields.filter(({ name }) => !/Ns\.(min|max)$/.test(name));
    expect(sortUnique(paths)).toEqual(sortUnique(wanted.map(({ name }) => `${schema}.${name}`)));
  });
});

const EXAMPLE_FILES = all(/^```\w+ file=(\S+)\n(.*?)^```/gms);

/** A folder with the toy store and the examples of all pages. Only the page about ordeal.yaml gets that file. */
function folderFor(name: string): string {
  const folder = path.join(scratch, name);
  mkdirSync(folder);
  cpSync(new URL('../../examples/store.mjs', import.meta.url), path.join(folder, 'store.mjs'));
  writeFileSync(path.join(folder, 'package.json'), '{ "type": "module" }');
  for (const [file = '', text = ''] of EXAMPLE_FILES)
    if (file !== 'ordeal.yaml' || name === 'configuration.md') writeFileSync(path.join(folder, file), text);
  return folder;
}

describe('the examples', () => {
  it('of the library run', async () => {
    const folder = folderFor('library');
    onTestFinished(saveProcessState());
    process.chdir(folder);
    const programs = EXAMPLE_FILES.filter(([file]) => file?.endsWith('.mjs'));
    expect(programs.length).toBeGreaterThan(0);
    for (const [file = ''] of programs) await import(path.join(folder, file));
  });

  it('of YAML are valid', () => {
    for (const [text = ''] of all(/^```yaml.*?\n(.*?)^```/gms)) parseYaml(text, 'an example', configSchema);
  });

  it("of a fault's parameters are valid", () => {
    const examples = all(/^\| `(\w+)` \| `(\{.*?\})`/gm, pages.get('spec.md'));
    expect(examples.length).toBeGreaterThan(0);
    for (const [kind = '', asked = ''] of examples) {
      const fault = BUILT_IN_FAULTS.get(kind)!;
      fault.paramsSchema.or((fault.variant ?? fault).paramsSchema).parse(JSON.parse(asked));
    }
  });

  it.skipIf(lacks('python3')).each([...pages].filter(([name]) => name !== 'client-protocol.md'))(
    'of commands in %s pass',
    async (name, page) => {
      const folder = folderFor(name);
      const commands = all(/^ {4}npx ordeal (.*)$/gm, page);
      expect(commands.length).toBeGreaterThan(0);
      for (const [command = ''] of commands) {
        const ended = await ordealInProcess(folder, ...command.split(' '));
        expect(ended, ended.out + ended.err).toMatchObject({ code: 0 });
      }
    },
  );
});

/** A store of lists that lives in its client, so the node only has to run. Its latency keeps the history short. */
const LISTS = `const lists = {};
const apply = ([f, key, value]) => {
  if (f === 'append') lists[key] = [...(lists[key] ?? []), value];
  return [f, key, f === 'r' ? (lists[key] ?? []) : value];
};
export default {
  name: 'lists',
  nodes: 1,
  command: () => ['sleep', '600'],
  ready: () => true,
  client: () => ({ txn: (steps) => new Promise((resolve) => setTimeout(() => resolve(steps.map(apply)), 5)) }),
};`;
const NIGHT = `{ corpus: null, canaries: [], hunt: { share: 0 },
  matrices: [{ world: simulator, workloads: [register], faults: [[]], time: 500ms, seeds: 1 }] }`;
const ENTRY = 'ack-at-append-linearizability.json';
const STALE_READ = 'client,op,value,result,start,end\nann,write,1,,0,10\nann,write,2,,20,30\nbob,read,,1,40,50\n';
const TRANSACTION =
  '{:process 0, :type :invoke, :f :txn, :value [[:append :x 7]]}\n{:process 0, :type :ok, :f :txn, :value [[:append :x 7]]}\n';

/** Commands that share a store, in order, each with the definition of its output in the schema. */
const SESSIONS: { readonly [name: string]: readonly (readonly [definition: string, command: string])[] } = {
  'a simulated failure': [
    ['run', 'run --world simulator --bug follower-read --faults partition --time 2s --seed 1'],
    ['repro', 'repro latest'],
    ['repro-bisect', 'repro latest --bisect'],
    ['shrink', 'shrink latest --threads 1'],
    ['repro-world', 'repro latest --world processes --tries 1'],
    ['show', 'show latest'],
    ['show', 'show'],
    ['logs', 'logs latest --kind anomaly'],
    ['hunt', 'hunt --bug follower-read --seeds 20 --threads 1 --no-shrink'],
    ['prune', 'prune --older-than 1d --dry-run'],
  ],
  histories: [
    ['check', 'check stale.csv lists.edn package.json --explain'],
    ['shrink-file', 'shrink stale.csv'],
    ['import', 'import stale.csv'],
    ['repro-imported', 'repro latest'],
    ['shrink-recorded', 'shrink latest'],
  ],
  'a night': [
    ['nightly-dry-run', 'nightly --config night.yaml --dry-run'],
    ['nightly', 'nightly --config night.yaml --shard 1/1 --out shard'],
    ['nightly', 'merge shard --out merged'],
  ],
  'real processes': [
    ['compare', 'compare ./lists.js ./lists.js --workload list-append --faults none --time 100ms'],
    ['isolation', 'isolation ./lists.js --time 100ms'],
  ],
  'this installation': [
    ['bugs', 'bugs'],
    ['corpus', 'corpus run --corpus corpus'],
    ['doctor', 'doctor'],
  ],
};

/** Compiles the schema. Without the keyword `required`, it accepts parts of an output. */
function compileSchema(kind: 'whole' | 'part'): (definition: string, json: string) => void {
  const ajv = new Ajv2020({ allErrors: true, strictSchema: kind === 'whole' });
  if (kind === 'part') ajv.removeKeyword('required');
  ajv.addSchema(JSON.parse(readFileSync(SCHEMA_FILE, 'utf8')), 'output');
  return (definition, json) => {
    const validate = ajv.getSchema(`output#/$defs/${definition}`)!;
    validate(JSON.parse(json));
    expect(validate.errors, definition).toBeNull();
  };
}

describe('the JSON Schema', () => {
  const expectValid = compileSchema('whole');

  it('is up to date (else: node scripts/manual/write.ts)', () => {
    expect(readFileSync(SCHEMA_FILE, 'utf8')).toBe(buildOutputSchema(declarations.project));
  });

  it('refuses an unknown field', () => {
    expectValid('doctor', '{ "ok": true, "findings": [] }');
    expect(() => expectValid('doctor', '{ "ok": true, "findings": [], "other": 1 }')).toThrow();
  });

  it('allows the examples of json.md', () => {
    const expectValidPart = compileSchema('part');
    const page = readFileSync(pathOf('docs/reference/json.md'), 'utf8');
    const examples = all(/^## (\w+)\n.*?^```json\n(.*?)^```/gms, page);
    expect(examples.length).toBeGreaterThan(0);
    for (const [definition = '', json = ''] of examples) expectValidPart(definition, json);
  });

  it('covers every command that has --json', async () => {
    const commands = listCommands(await buildProgram([], () => {}), 'ordeal').filter(([, { options }]) =>
      options.some(({ long }) => long === '--json'),
    );
    const tried = Object.values(SESSIONS).flatMap((session) => session.map(([, command]) => `ordeal ${command} `));
    const untried = commands.filter(([name]) => !tried.some((line) => `${line} `.startsWith(`${name} `)));
    // It prints through `run`, and needs a node program.
    expect(untried.map(([name]) => name)).toEqual(['ordeal maelstrom test']);
  });

  it.each(Object.entries(SESSIONS))('matches what is printed for %s', async (name, session) => {
    const folder = folderFor(name);
    const files = { 'lists.js': LISTS, 'night.yaml': NIGHT, 'stale.csv': STALE_READ, 'lists.edn': TRANSACTION };
    for (const [file, text] of Object.entries(files)) writeFileSync(path.join(folder, file), text);
    cpSync(new URL(`../corpus/${ENTRY}`, import.meta.url), path.join(folder, 'corpus', ENTRY));
    for (const [definition, command] of session) {
      const { out, err } = await ordealInProcess(folder, ...command.split(' '), '--json');
      expect(out, `${command}: ${err}`).not.toBe('');
      for (const line of out.trim().split('\n')) expectValid(definition, line);
    }
    if (name === 'a night') expectValid('result-file', readFileSync(path.join(folder, 'merged/result.json'), 'utf8'));
  });
});

describe('the table of the client protocol', () => {
  it.skipIf(lacks('python3'))('matches the requests that a client program gets', async () => {
    const folder = folderFor('requests');
    const system = readFileSync(path.join(folder, 'my-store.yaml'), 'utf8');
    writeFileSync(
      path.join(folder, 'my-store.yaml'),
      system.replace('[python3, ./client.py]', '[sh, -c, "tee requests | python3 client.py"]'),
    );
    await ordealInProcess(folder, ...'run --system ./my-store.yaml --nodes 1 --faults none --time 100ms'.split(' '));
    const fields = rows.filter(({ subject }) => subject === 'request');
    for (const line of readFileSync(path.join(folder, 'requests'), 'utf8').trim().split('\n')) {
      const request = JSON.parse(line);
      const wanted = fields.filter(({ name, isOptional }) => !isOptional || name in request);
      expect(sortUnique(Object.keys(request))).toEqual(sortUnique(wanted.map(({ name }) => name)));
    }
  });
});
