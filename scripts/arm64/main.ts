/**
 * Tests simulated programs on Linux for arm64, under qemu. test/README.md says how to use it.
 * It exits with 0 if the tests passed, 1 if they failed, and 4 if they could not be run.
 */

import { spawn } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { findProgram } from '../../systems/installed-server.ts';
import { CACHE, createCpioArchive, ensureKernel, ensureSystemArchive, KERNEL_RELEASE } from './image.ts';
import { CROSS_COMPILER, writeTests } from './tests.ts';

const QEMU = 'qemu-system-aarch64';
const PACKAGES_BY_PROGRAM = {
  [QEMU]: 'qemu-system-arm',
  [CROSS_COMPILER]: 'gcc-aarch64-linux-gnu libc6-dev-arm64-cross',
  cpio: 'cpio',
  go: 'golang-go',
};
const QEMU_FLAGS = [
  ['-machine', 'virt', '-m', '2G', '-nodefaults', '-nic', 'none', '-display', 'none', '-serial', 'stdio', '-no-reboot'],
  // This CPU has the random-number instructions and pointer authentication, with an algorithm that is quick to emulate.
  ['-cpu', 'max,pauth-impdef=on,sve=off,sme=off'],
  // Its clock counts instructions, so neither emulation nor a busy host makes a test miss a deadline.
  ['-icount', 'shift=0,sleep=off'],
  ['-append', 'console=ttyAMA0 quiet panic=-1 mitigations=off cryptomgr.notests'],
].flat();
const TIMEOUT_MS = 60 * 60_000;

/** Returns whether the tests passed. */
async function boot(kernel: string, initramfs: string): Promise<boolean> {
  const qemu = spawn(QEMU, [...QEMU_FLAGS, '-kernel', kernel, '-initrd', initramfs], {
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: TIMEOUT_MS,
  });
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => qemu.kill());
  let exitCode: string | undefined;
  for await (const line of createInterface({ input: qemu.stdout, crlfDelay: Number.POSITIVE_INFINITY })) {
    exitCode ??= /^tests exited with (\d+)$/.exec(line)?.[1];
    if (exitCode === undefined) console.log(line);
  }
  if (exitCode === undefined) throw new Error('the machine stopped before its tests had ended');
  return exitCode === '0';
}

async function runGuestTests(folder: string): Promise<boolean> {
  const { values } = parseArgs({
    options: {
      only: { type: 'string', default: '' },
      kernel: { type: 'string', default: 'linux-image-cloud-arm64' },
      'kernel-from': { type: 'string', default: KERNEL_RELEASE },
    },
  });
  const missing = Object.entries(PACKAGES_BY_PROGRAM).flatMap(([program, name]) =>
    findProgram(program) ? [] : [name],
  );
  if (missing.length > 0) throw new Error(`programs are missing; apt-get install ${missing.join(' ')}`);
  const root = path.join(folder, 'root');
  const initramfs = path.join(folder, 'files.cpio');
  await writeTests(root, new RegExp(values.only));
  fs.copyFileSync(ensureSystemArchive(), initramfs);
  fs.appendFileSync(initramfs, createCpioArchive(root));
  return boot(ensureKernel(values['kernel-from'], values.kernel), initramfs);
}

const folder = fs.mkdtempSync(path.join(CACHE, 'run-'));
try {
  const hasPassed = await runGuestTests(folder);
  console.log(`arm64 under qemu: ${hasPassed ? 'PASS' : 'FAIL'}`);
  process.exitCode = hasPassed ? 0 : 1;
} catch (error) {
  console.log(`arm64 under qemu: BROKEN, ${messageOf(error)}`);
  process.exitCode = 4;
} finally {
  fs.rmSync(folder, { recursive: true, force: true });
}
