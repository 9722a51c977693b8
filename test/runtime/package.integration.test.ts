import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { compiledPath } from '../../runtime/compiled.ts';
import { lacks } from '../needs.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');

it.skipIf(lacks('clone'))('every file that the sources refer to is compiled', () => {
  const sources = execFileSync('git', ['ls-files', '*.ts', ':!test'], { cwd: root, encoding: 'utf8' })
    .trim()
    .split('\n');
  const asked = sources
    .filter((file) => existsSync(path.join(root, file)))
    .flatMap((file) =>
      [...read(file).matchAll(/\b(?:compiledPath|urlOf|loadAsset)\('([\w-]+\.\w+)'\)/g)].map((match) => match[1]!),
    );
  expect(asked).toContain('recording-thread.mjs');
  expect(asked.filter((file) => !existsSync(compiledPath(file)))).toEqual([]);
});

it('the package contains the regression corpus and the sources in C, but no tests', () => {
  const listed = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], {
    cwd: root,
    encoding: 'utf8',
  });
  const files = (JSON.parse(listed) as { files: { path: string }[] }[])[0]!.files.map((file) => file.path);
  const corpus = readdirSync(path.join(root, 'test/corpus')).filter((file) => file.endsWith('.json'));
  // CONTRIBUTING.md links to the README.
  expect(files.filter((file) => file.startsWith('test/')).sort()).toEqual(
    ['test/README.md', ...corpus.map((file) => `test/corpus/${file}`)].sort(),
  );
  expect(files.filter((file) => /\.ts$/.test(file) && !/^(dist|examples)\//.test(file))).toEqual([]);
  const namesIn = (folder: string): string[] =>
    files.filter((file) => path.dirname(file) === folder).map((file) => path.basename(file));
  const tracer = 'world/simulator/tracer';
  expect(namesIn('world/processes/machine/clock')).toEqual(['self-test.c', 'shift.c']);
  const sources = readdirSync(path.join(root, tracer), { recursive: true, encoding: 'utf8' }).filter(path.extname);
  expect(sources.filter((name) => !files.includes(`${tracer}/${name}`))).toEqual([]);
});

it('the packed types compile in a project without SQLite types', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'ordeal-types-'));
  const typescript = (...options: string[]): string =>
    spawnSync(process.execPath, [path.join(root, 'node_modules/typescript/bin/tsc'), '--singleThreaded', ...options], {
      cwd: root,
      encoding: 'utf8',
    }).stdout;
  try {
    expect(typescript('--project', 'tsconfig.types.json', '--outDir', directory)).toBe('');
    mkdirSync(path.join(directory, 'node_modules/@types'), { recursive: true });
    for (const installed of ['zod', '@types/node', 'undici-types'])
      symlinkSync(path.join(root, 'node_modules', installed), path.join(directory, 'node_modules', installed));
    writeFileSync(path.join(directory, 'package.json'), '{"type": "module"}');
    const settings = { strict: true, noEmit: true, skipDefaultLibCheck: true, module: 'nodenext', types: ['node'] };
    const files = ['index.d.ts', 'checker/porcupine-ts/src/index.d.ts'];
    writeFileSync(path.join(directory, 'tsconfig.json'), JSON.stringify({ compilerOptions: settings, files }));
    expect(typescript('--project', directory)).toBe('');
  } finally {
    rmSync(directory, { recursive: true });
  }
});

it('a package that npm installed without compiling it says so', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'ordeal-uncompiled-'));
  try {
    cpSync(path.join(root, 'bin'), path.join(directory, 'bin'), { recursive: true });
    const { status, stderr } = spawnSync(process.execPath, [path.join(directory, 'bin/ordeal.mjs'), 'check', 'x.csv'], {
      encoding: 'utf8',
    });
    expect({ status, stderr }).toEqual({ status: 64, stderr: expect.stringContaining('--ignore-scripts=false') });
  } finally {
    rmSync(directory, { recursive: true });
  }
});

it('no dependency requires a newer Node than the package declares', () => {
  const { packages } = JSON.parse(read('package-lock.json')) as {
    packages: { [name: string]: { dev?: boolean; engines?: { node?: string } } };
  };
  const promised = Number(packages['']!.engines!.node!.replace('>=', ''));
  const admits = (range: string): boolean => {
    const [, operator, major, minor] = /^\s*(>=|\^|~)?\s*v?(\d+)?(?:\.(\d+))?/.exec(range)!;
    if (major === undefined) return true;
    const isSame = Number(major) === promised && Number(minor ?? 0) === 0;
    return isSame || (operator === '>=' && Number(major) < promised);
  };
  const wanting = Object.entries(packages).filter(
    ([, { dev, engines }]) => !dev && engines?.node !== undefined && !engines.node.split('||').some(admits),
  );
  expect(wanting.map(([name, { engines }]) => `${name}: ${engines?.node}`)).toEqual([]);
});
