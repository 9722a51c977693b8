// Installs the pinned dependencies if they are missing or differ from package-lock.json, so that `npm start` and `npm
// test` work on a fresh clone. Plain JavaScript without dependencies: it runs before there are any.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { exitIfNodeIsTooOld } from '../bin/node-version.mjs';
import { canWrite } from '../runtime/writable-folder.mjs';

exitIfNodeIsTooOld();
const root = dirname(dirname(fileURLToPath(import.meta.url)));
const lock = readFileSync(join(root, 'package-lock.json'), 'utf8');
// esbuild has a package for each platform, and Windows and WSL may share one checkout.
const machine = `${process.platform}-${process.arch}`;
const expectedStamp = `${createHash('sha256').update(lock).digest('hex')} ${machine}\n`;
const stampFile = join(root, 'node_modules', '.installed-for');

if (readOrEmpty(stampFile) !== expectedStamp) {
  if (!isInstalled() || !canRunEsbuild()) install();
  if (canWrite(dirname(stampFile))) writeFileSync(stampFile, expectedStamp);
}

function install() {
  if (!canWrite(dirname(stampFile))) {
    console.error(
      `ordeal: ${root} is read-only, and lacks the dependencies for this machine: ` +
        'run "npm ci" there as a user who can write to it, or use a writable copy',
    );
    process.exit(4);
  }
  console.error('ordeal: downloading and installing its npm packages, once …');
  // Standard output stays free for data: npm's own output goes to standard error.
  const { status } = spawnSync('npm ci --no-audit --no-fund --loglevel=error', {
    cwd: root,
    stdio: ['ignore', 2, 2],
    // On Windows npm is npm.cmd, which only a shell can run.
    shell: true,
  });
  if (status === 0) return;
  console.error('ordeal: npm ci failed; see above');
  process.exit(4);
}

/** Whether node_modules matches the lock file, however it was installed. */
function isInstalled() {
  const installed = JSON.parse(
    readOrEmpty(join(root, 'node_modules', '.package-lock.json')) || '{"packages":{}}',
  ).packages;
  return Object.entries(JSON.parse(lock).packages).every(
    ([name, { version, optional }]) => name === '' || optional || installed[name]?.version === version,
  );
}

function canRunEsbuild() {
  return spawnSync(process.execPath, ['--eval', "require('esbuild').transformSync('')"], { cwd: root }).status === 0;
}

function readOrEmpty(file) {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
