import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { BUILT_IN_OPERATION_NAMES } from '../history/declarations/built-in.ts';
import { BUILT_IN_FAULTS } from '../nemesis/registry.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

/** The folders that each folder may import, as shown in docs/internals/architecture.md. Longer prefixes win. */
const MAY_IMPORT: readonly (readonly [layer: string, may: readonly string[]])[] = [
  ['runtime', []],
  ['history', ['runtime']],
  ['checker/porcupine-ts', []],
  ['checker/isolation', []],
  ['checker', ['history', 'runtime/heap.ts', 'runtime/shell-quoting.ts', 'checker/porcupine-ts', 'checker/isolation']],
  ['cluster/raft', ['history']],
  ['cluster/kv', ['cluster/raft', 'history']],
  ['cluster/bugs', ['cluster/raft', 'cluster/replica', 'cluster/kv', 'runtime/edit-distance.ts']],
  ['cluster/replica', ['world/host.ts', 'cluster/raft', 'cluster/kv', 'history']],
  ['world', ['history', 'runtime']],
  ['cluster', ['world', 'history', 'runtime/draw.ts']],
  ['systems/raft', ['systems', 'world', 'cluster', 'history', 'runtime/draw.ts']],
  ['systems', ['world', 'history', 'checker/isolation', 'runtime']],
  ['workload', ['history', 'checker', 'runtime/draw.ts']],
  [
    'nemesis',
    [
      'world/world.ts',
      'world/operator.ts',
      'world/capabilities.ts',
      'world/system-faults.ts',
      'world/message-filters.ts',
      'world/roles.ts',
      'history',
      'runtime/draw.ts',
    ],
  ],
  ['diagnosis', ['world/name.ts', 'history', 'checker', 'workload', 'nemesis', 'runtime']],
  ['reports', ['diagnosis', 'nemesis', 'world/name.ts', 'world/hosts.ts', 'history', 'checker', 'runtime']],
  ['trial', ['history', 'checker', 'world', 'systems', 'workload', 'nemesis', 'reports', 'diagnosis', 'runtime']],
  [
    'series',
    ['trial', 'history', 'checker', 'world', 'systems', 'workload', 'nemesis', 'reports', 'diagnosis', 'runtime'],
  ],
  ['service', ['world/name.ts', 'series', 'trial', 'reports', 'diagnosis', 'history', 'checker', 'runtime']],
  [
    'library',
    [
      'world/name.ts',
      'series',
      'trial',
      'reports',
      'diagnosis',
      'history',
      'checker',
      'systems',
      'workload',
      'nemesis',
      'runtime',
    ],
  ],
  [
    'cli',
    [
      'series',
      'trial',
      'reports',
      'diagnosis',
      'history',
      'checker',
      'world',
      'systems',
      'workload',
      'nemesis',
      'service',
      'runtime',
    ],
  ],
];

/**
 * The layers of series/, lowest first, as shown in docs/internals/architecture.md. A file imports from its own layer
 * and from lower ones.
 */
const SERIES_LAYERS: readonly (readonly [name: string, parts: readonly string[]])[] = [
  [
    'records',
    ['identity/', 'observed/', 'stacks/', 'debug/', 'run-data.ts', 'schedules.ts', 'night-result.ts', 'hash.ts'],
  ],
  ['summary', ['summary.ts', 'describe-failure.ts', 'fatal-end.ts']],
  ['tally', ['tally.ts', 'purposes.ts', 'evidence.ts', 'set-aside.ts', 'coverage-gaps.ts', 'series.ts']],
  ['executors', ['executors/', 'profile/', 'held-files.ts', 'import-bundle.ts', 'machine-load.ts']],
  ['runner', ['runner.ts', 'confirm/', 'overload.ts', 'retry-vacuous.ts']],
  ['hunt', ['hunt/', 'compare/']],
  ['repro', ['repro/', 'queue/', 'failure/']],
  ['shrink', ['shrink/', 'corpus/']],
  ['investigation', ['investigation/']],
  ['nightly', ['nightly/']],
  ['commands', ['project-worker.ts', 'resolve-input.ts', 'prune.ts']],
];

function listSources(directory: string): string[] {
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : listSources(path);
    return /\.ts$/.test(entry.name) ? [path] : [];
  });
}

function layerOf(path: string): (typeof MAY_IMPORT)[number] | undefined {
  const matching = MAY_IMPORT.filter(([layer]) => path.startsWith(`${layer}/`));
  return matching.sort((a, b) => b[0].length - a[0].length)[0];
}

function importsOf(path: string): string[] {
  const text = readFileSync(join(root, path), 'utf8');
  return [...text.matchAll(/(?:from|import|import\()\s*['"](\.[^'"]+)['"]/g)].map((match) =>
    relative(root, join(root, dirname(path), match[1] ?? '')),
  );
}

const layers = [...new Set(MAY_IMPORT.map(([layer]) => layer.split('/')[0] ?? layer))];
const files = layers.flatMap((layer) => {
  try {
    return listSources(layer);
  } catch {
    return [];
  }
});

/** The code, without comments, that must work for any fault. In the REPL, each fault is a command. */
const listFaultUsers = (): [path: string, code: string][] =>
  files
    .filter((path) => /^(diagnosis|reports|trial|series|service|library|cli)\/(?!repl\/)/.test(path))
    .map((path) => [path, readFileSync(join(root, path), 'utf8').replace(/^ *(\/\/|\/?\*).*/gm, '')]);

/** Where the name of a fault means something else. */
const HOMONYMS: readonly (readonly [words: readonly string[], paths: RegExp])[] = [
  // A name of a scenario.
  [['clean-stop'], /scenarios\/clean-stops/],
  // A kind of I/O event.
  [['kill'], /\/io\/|log\/(filter|io-entries)|debug\/server-event/],
  // Groups of the simulator's settings.
  [['disk', 'clock'], /shrink\/steps\/settings/],
  // A kind of node event.
  [['clock'], /find-periods|nodes\/timeline|browser\/(describe|timeline\/draw-system)|log\/entries|page-data\/clocks/],
  // Hooks and capabilities.
  [['kill', 'pause'], /spec\/file-checks/],
  [['power', 'membership', 'transfer'], /spec\/system-faults/],
  // The noun for any fault that blocks links.
  [['partition'], /faults\/describe/],
  // The id of an HTML element.
  [['message-type'], /browser\/controls/],
];

describe('the architecture', () => {
  it('imports run downwards only', () => {
    const wrong = files.flatMap((path) => {
      const layer = layerOf(path);
      if (layer === undefined) return [`${path}: in no layer`];
      const inside = path.includes('/test/') || path.includes('/bench/');
      return importsOf(path)
        .filter((target) => !inside && !target.startsWith(`${layer[0]}/`) && !target.endsWith('.json'))
        .filter((target) => !layer[1].some((may) => target === may || target.startsWith(`${may}/`)))
        .map((target) => `${path} imports ${target}`);
    });
    expect(wrong).toEqual([]);
  });

  it('imports run downwards inside series/ too, also those of types', () => {
    const rankOf = (path: string): number =>
      SERIES_LAYERS.findIndex(([, parts]) => parts.some((part) => path.startsWith(`series/${part}`)));
    const sources = files.filter((path) => path.startsWith('series/'));
    const wrong = sources.flatMap((path) => {
      if (rankOf(path) < 0) return `${path}: in no layer of SERIES_LAYERS`;
      return importsOf(path)
        .filter((target) => rankOf(target) > rankOf(path))
        .map((target) => `${path} imports ${target}, of the higher layer "${SERIES_LAYERS[rankOf(target)]?.[0]}"`);
    });
    expect(wrong).toEqual([]);
    const parts = SERIES_LAYERS.flatMap(([, ofLayer]) => ofLayer);
    expect(parts.filter((part) => !sources.some((path) => path.startsWith(`series/${part}`)))).toEqual([]);
  });

  it('lets only the executors of series/ start a trial, so that every command gets the same rules', () => {
    const starting = files.filter((path) =>
      importsOf(path).some((target) => /^trial\/(run|simulate)\.ts$/.test(target)),
    );
    const calling = starting.filter((path) =>
      /\b(runTrial|simulateTrial)\b/.test(readFileSync(join(root, path), 'utf8')),
    );
    expect(calling.filter((path) => !path.startsWith('series/executors/'))).toEqual(['trial/run.ts']);
    const executing = files.filter((path) => importsOf(path).some((target) => target.startsWith('series/executors/')));
    expect(executing.filter((path) => !path.startsWith('series/executors/'))).toEqual(['series/runner.ts']);
  });

  it('decides by the kind of world, and compares its name only to start or print it', () => {
    const name = "'(?:simulator|processes)'";
    // A flag is the user's word, and the `kind` of anything but a world is a tag of its own.
    const unrelated = new RegExp(`(?:flags\\.world|(?<!world)\\.kind) [=!]== ${name}`, 'g');
    const comparison = new RegExp(
      `[=!]== ${name}|${name} [=!]==|switch \\(.*world(?:\\.kind)?\\)|traceHash [=!]== null`,
    );
    const comparing = files.filter((path) =>
      comparison.test(readFileSync(join(root, path), 'utf8').replace(unrelated, '')),
    );
    const starting = [
      'history/upgrade/spec.ts',
      'series/hunt/worlds.ts',
      'systems/hosted-system.ts',
      'systems/maelstrom/system.ts',
      'trial/run.ts',
      'world/name.ts',
    ];
    const printing = ['cli/run/output.ts'];
    expect(comparing.filter((path) => ![...starting, ...printing].includes(path))).toEqual([]);
  });

  it("decides by a fault's traits, and names no fault outside nemesis/", () => {
    const names = [...BUILT_IN_FAULTS.keys()].join('|');
    const naming = new RegExp(`['\`](${names})[':]|[(|^](${names})[|/]|^ +(${names}): [['\`]`, 'gm');
    // Capabilities, seeded draws and labels have some of the same names.
    const unrelated =
      /(?:(?:needs|missing|abilities)\.includes|(?:\)|processes\?)\.has|drawsFor|labelRows|runCheck)\('.*?'/g;
    const found = listFaultUsers().flatMap(([path, code]) =>
      [...code.replace(unrelated, '').matchAll(naming)]
        .map(([, ...groups]) => groups.join(''))
        .filter((name) => !HOMONYMS.some(([words, paths]) => words.includes(name) && paths.test(path)))
        .map((name) => `${path} names ${name}`),
    );
    expect(found).toEqual([]);
  });

  it("decides by an operation's declaration, and compares its name only where that name is defined or sent", () => {
    // Models, file readers, workloads and the built-in stores know their own operations. The REPL has a command for each.
    const knowsNames =
      /^(checker\/(?!loss\/)|history\/|cluster\/|systems\/(etcd|redis|sql|raft|maelstrom)\/|trial\/repl\/)|^workload\/(?!run\.ts|script\/|operation-kinds)/;
    const name = `(?:'(?:${BUILT_IN_OPERATION_NAMES.join('|')}|r|w)'|COMMIT|LIST_COMMITTED|PUT_IF_VERSION)`;
    const comparison = new RegExp(`\\bf [=!]== ${name}|switch \\([\\w.]*\\bf\\)|\\[${name}, ${name}.*\\]\\.includes`);
    const asksByName =
      /import \{[^}]*\b(hasRole|isRead|isReadOnly|returnsFoundValue|dependsOnState|putsValue|changesState)\b/;
    const deciding = files
      .filter((path) => !knowsNames.test(path))
      .filter((path) => {
        const code = readFileSync(join(root, path), 'utf8').replace(/^ *(\/\/|\/?\*).*/gm, '');
        return comparison.test(code) || asksByName.test(code);
      });
    expect(deciding).toEqual([]);
  });

  it('imports no single fault, and digs in no stored JSON of one, outside nemesis/', () => {
    const faults = files
      .filter((path) => path.startsWith('nemesis/faults/'))
      .flatMap(
        (path) => readFileSync(join(root, path), 'utf8').match(/(?<=^export const )\w+(?=: Fault | = define)/gm) ?? [],
      );
    expect(faults).toEqual(expect.arrayContaining(['kill', 'slow']));
    const importing = new RegExp(`import \\{[^}]*\\b(${faults.join('|')})\\b[^}]*\\} from '.*nemesis/`);
    const digging = /\braw(\.|: \{ )(asked|effect)\b|Object\([\w.?]*asked\)|\.asked as /;
    const wrong = listFaultUsers().filter(([, code]) => importing.test(code) || digging.test(code));
    expect(wrong.map(([path]) => path)).toEqual([]);
  });

  it('keeps promises and real time out of faults, so that each can run in the simulator', () => {
    const forbidden = /\b(?:async|await|Promise|setTimeout|setInterval|setImmediate|Date\.now)\b/;
    const faults = files.filter((path) => path.startsWith('nemesis/'));
    expect(faults.filter((path) => forbidden.test(readFileSync(join(root, path), 'utf8')))).toEqual([]);
  });

  it('records a trial without importing reports/, even indirectly', () => {
    const reached = new Set(['trial/run.ts', 'trial/simulate.ts', 'trial/live/thread.ts']);
    const wrong: string[] = [];
    for (const path of reached)
      for (const target of importsOf(path))
        if (target.startsWith('reports/')) wrong.push(`${path} imports ${target}`);
        else if (files.includes(target)) reached.add(target);
    expect(reached).toContain('diagnosis/diagnose.ts');
    expect(wrong).toEqual([]);
  });

  it('has no import cycles', () => {
    const sourceFiles = files.filter((path) => !path.includes('/test/') && !path.includes('/bench/'));
    const needs = new Map(sourceFiles.map((path) => [path, importsOf(path)]));
    const done = new Set<string>();
    const cycles: string[] = [];
    const visit = (path: string, importChain: readonly string[]): void => {
      if (importChain.includes(path)) cycles.push([...importChain.slice(importChain.indexOf(path)), path].join(' → '));
      else if (!done.has(path)) for (const next of needs.get(path) ?? []) visit(next, [...importChain, path]);
      done.add(path);
    };
    for (const path of sourceFiles) visit(path, []);
    expect(cycles).toEqual([]);
  });

  it('changes the verdict on a trial only in trial/verdict/', () => {
    const outside = files.filter((path) => /^(trial\/(?!verdict\/)|series\/|library\/|service\/)/.test(path));
    const copy = /\.\.\.(\w+\.)*verdict,|\.\.\.parseStoredVerdict/;
    const copying = outside.filter((path) => copy.test(readFileSync(join(root, path), 'utf8')));
    // The survey only selects the anomaly that a page shows.
    expect(copying.filter((path) => path !== 'series/compare/isolation-survey.ts')).toEqual([]);
  });

  it('a replica accesses the clock, randomness, timers and files only through its host', () => {
    const forbidden =
      /\bMath\.random\b|\bnew Date\b|\bDate\.now\b|\bsetTimeout\b|\bsetInterval\b|\bawait\b|\bprocess\.|from 'node:(?!zlib')/;
    const wrong = files
      .filter((path) => /^cluster\/(raft|kv|replica)\//.test(path))
      .filter((path) => forbidden.test(readFileSync(join(root, path), 'utf8').replace(/\/\*[\s\S]*?\*\/|\/\/.*/g, '')));
    expect(wrong).toEqual([]);
  });

  it('exports each type name once in its package', () => {
    // The agent replaces the library's public classes with stubs of the same names.
    const stubs = 'systems/define/simulator/agent/library.ts';
    const names = files
      .filter((path) => !/\/(test|bench)\//.test(path) && path !== stubs)
      .flatMap((path) => {
        const packageName = /^checker\/(porcupine-ts|isolation)\//.exec(path)?.[1] ?? 'ordeal';
        const types = readFileSync(join(root, path), 'utf8').matchAll(
          /^export (?:abstract class|class|interface|type) (\w+)/gm,
        );
        return [...types].map(([, name]) => `${name} in ${packageName}`);
      });
    expect(names).toContain('Operation in ordeal');
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  });

  it('wraps comments at 120 columns, as the formatter does code', () => {
    const longComment = /^(?= *(\/\/(?! biome-ignore)|\/?\*)).{121}/m;
    expect(files.filter((path) => longComment.test(readFileSync(join(root, path), 'utf8')))).toEqual([]);
  });

  it('has no folder called utils, helpers or common, and no default export', () => {
    expect(files.filter((path) => /(^|\/)(utils|helpers|common)\//.test(path))).toEqual([]);
    const defaults = files.filter((path) => /^export default/m.test(readFileSync(join(root, path), 'utf8')));
    expect(defaults).toEqual([]);
  });
});
