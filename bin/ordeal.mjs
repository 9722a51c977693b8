#!/usr/bin/env node
// The `ordeal` command: finds the compiled program, compiles it first in a checkout whose sources have changed, and
// runs it.
import { existsSync } from 'node:fs';
import module from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { exitIfNodeIsTooOld } from './node-version.mjs';

const EXIT_BROKEN = 4;
const EXIT_USAGE = 64;
const EXIT_STOPS_BISECT = 128;

/** The exit code that the command returned, once it has ended in order. */
let returnedCode;
if (process.argv.includes('--bisect')) stopBisectOnAbnormalExit();

exitIfNodeIsTooOld();
// An uncaught error is a broken harness (exit code 4), never a violation (1).
for (const event of ['uncaughtException', 'unhandledRejection'])
  process.on(event, (error) => {
    // A running trial reports the errors of its system file itself.
    if (process.listeners(event).some((listener) => Symbol.for('ordeal.reportsStrayErrors') in listener)) return;
    console.error(`ordeal: broken: ${error instanceof Error ? error.message : error}`);
    if (process.env.ORDEAL_DEBUG !== undefined) console.error(error);
    process.exit(EXIT_BROKEN);
  });
// A reader such as `head` may close the pipe early, which is not an error. Exit with 128 + SIGPIPE, as other programs
// do.
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error) => {
    // The terminal has closed. SIGHUP follows, and ends the command in order.
    if (error.code === 'EIO' && stream.isTTY) return;
    // A log on a full disk must not end a service or a trial.
    if (error.code === 'ENOSPC' && stream === process.stderr) return;
    // Windows may call it EOF.
    if (error.code !== 'EPIPE' && error.code !== 'EOF') throw error;
    process.exit(141);
  });
const directory = await findCompiledDirectory();
// Node's default is the temporary folder, where other users can write. A read-only installation does without a cache.
module.enableCompileCache(`${directory}/compile-cache`);
const { start } = await import(pathToFileURL(`${directory}/main.mjs`).href);
returnedCode = await start();
process.exitCode = returnedCode;
// Timers or sockets that a user's file left open must not keep the process alive after its output is written.
setInterval(() => process.stdout.writableLength === 0 && process.exit(), 1000).unref();

/**
 * Git takes a code below 128 for a verdict on the commit. So a stray error, or a `process.exit` in a user's file, must
 * stop the bisection. This wraps `emit`, because it must run after all listeners, which may change the code.
 */
function stopBisectOnAbnormalExit() {
  const emit = process.emit.bind(process);
  process.emit = (event, ...args) => {
    try {
      return emit(event, ...args);
    } finally {
      const code = process.exitCode ?? 0;
      if (event === 'exit' && code !== returnedCode && code < EXIT_STOPS_BISECT) process.exitCode = EXIT_STOPS_BISECT;
    }
  };
}

async function findCompiledDirectory() {
  const isCheckout = existsSync(new URL('../cli/main.ts', import.meta.url));
  if (!isCheckout) {
    const dist = fileURLToPath(new URL('../dist', import.meta.url));
    if (existsSync(`${dist}/main.mjs`)) return dist;
    console.error(
      'ordeal: not compiled: npm ran no scripts when it installed this from a git URL; install it again with --ignore-scripts=false',
    );
    process.exit(EXIT_USAGE);
  }
  const { ensureFreshBundle } = await import('../runtime/bundle.mjs');
  try {
    return ensureFreshBundle();
  } catch (error) {
    const root = fileURLToPath(new URL('..', import.meta.url));
    const missing = error.code === 'MODULE_NOT_FOUND';
    console.error(
      missing ? `ordeal: its dependencies are not installed; run "npm ci" in ${root}` : `ordeal: ${error.message}`,
    );
    process.exit(missing ? EXIT_USAGE : EXIT_BROKEN);
  }
}
