#!/usr/bin/env node
// Stands in for npm's node-gyp in a checkout. SQLite's module calls it only if no prebuilt binary could be downloaded.
// Compiling then takes most of a first run, so this builds less, and on all cores.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';

/** Compiles far sooner than the module's own -O3, and bench/history/results-database.ts records about as fast. */
const OPTIMISATION = '-O1';
/** Full-text search and spatial indexes. */
const UNUSED_EXTENSIONS = ['FTS3', 'FTS4', 'FTS5', 'GEOPOLY', 'RTREE'];
const BINDING = 'better_sqlite3';

// To install Ordeal from a git URL, npm first installs all dependencies in a temporary clone, where it sets this
// variable, only to run `prepare`. That needs no SQLite, and the user's project compiles its own.
if (process.env._PACOTE_NO_PREPARE_ !== undefined) process.exit();

if (process.env.npm_package_name === 'better-sqlite3') compileSqlite();
else runNodeGyp(process.argv.slice(2));

function compileSqlite() {
  console.error(`ordeal: compiling SQLite, because no prebuilt binary could be had for Node ${process.version} …`);
  // Windows builds with MSBuild, which has no makefile and ignores CFLAGS.
  if (process.platform === 'win32') return runNodeGyp([...process.argv.slice(2), '--jobs=max']);
  // The user's own flags come last, and so win.
  const { CFLAGS = '', CXXFLAGS = '', JOBS = 'max' } = process.env;
  process.env.CFLAGS = [OPTIMISATION, ...UNUSED_EXTENSIONS.map((name) => `-USQLITE_ENABLE_${name}`), CFLAGS].join(' ');
  process.env.CXXFLAGS = `${OPTIMISATION} ${CXXFLAGS}`;
  runNodeGyp(['clean', 'configure', '--release']);
  letBindingCompileInParallel();
  runNodeGyp(['build', BINDING, '--release', `--jobs=${JOBS}`]);
}

/**
 * There are only two source files, and gyp makes the binding wait for SQLite's library although it needs only the
 * header.
 */
function letBindingCompileInParallel() {
  const makefile = `build/${BINDING}.target.mk`;
  const dropLibraries = (rule) => rule.replace(/ \S+\.a\b/g, '');
  writeFileSync(makefile, readFileSync(makefile, 'utf8').replace(/^\$\(OBJS\): \|.*/m, dropLibraries));
}

/** Shows the output only if it fails, and then ends this process. */
function runNodeGyp(args) {
  const { status, error, stdout, stderr } = spawnSync(process.execPath, [process.env.npm_config_node_gyp, ...args], {
    encoding: 'utf8',
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  if (status === 0) return;
  console.error(error?.message ?? stdout + stderr);
  process.exit(status ?? 1);
}
