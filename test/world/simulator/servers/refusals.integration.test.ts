import { describe, expect, it, onTestFinished } from 'vitest';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { simulatedShells } from './shell-nodes.ts';

const python = (code: string): string => `python3 -S -c 'import fcntl, mmap, os, _socket; ${code}'`;
const OPTIONAL_CALL = python('os.pidfd_open(os.getpid())');
const GET_ATTRIBUTE = python('os.getxattr(".", "user.a")');
const SERVE = 'echo ready; sleep 99';

async function start(script: string) {
  const shells = await simulatedShells({ n1: [script] });
  onTestFinished(() => shells.world.stop());
  await shells.act((done) => shells.world.crashes.restart('n1', done));
  return shells;
}

describe.skipIf((await lacksPtrace()) || lacks('python3'))('the log of refused calls', () => {
  it.each([
    ['marks an optional call at every start as routine', OPTIONAL_CALL, 'true', [{ isRoutine: true }]],
    [
      'has an optional call before a failed restart',
      OPTIONAL_CALL,
      'exit 1',
      [{ wasTolerated: true, isRoutine: false }],
    ],
    [
      'has an optional call that a restart adds',
      OPTIONAL_CALL,
      OPTIONAL_CALL,
      [{ name: 'pidfd_open', wasTolerated: false }],
    ],
    ['marks what every start tolerates', GET_ATTRIBUTE, 'true', [{ name: 'getxattr', wasTolerated: true }]],
    ['has a clone of a file', 'true', python('fcntl.ioctl(1, 0x40049409, 0)'), [{ name: 'ioctl' }]],
    ['has a hole in a mapping', 'true', python('mmap.mmap(-1, 1).madvise(mmap.MADV_REMOVE)'), [{ name: 'madvise' }]],
    ['has those of the network', 'true', python('_socket.socket(_socket.AF_INET6)'), [{ name: 'ipv6' }]],
  ])('%s', async (_, always, atRestart, expected) => {
    const { world, act } = await start(`${always}; $FIRST || ${atRestart}; ${SERVE}`);
    await act((done) => world.crashes.kill('n1', done));
    await act((done) => world.crashes.restart('n1', done));
    expect(world.simulated.refusals()).toMatchObject(expected);
  });

  it.each([
    ['program-unfit', /before that it made the system call getxattr/, GET_ATTRIBUTE],
    ['program-exited', /had refused pidfd_open/, OPTIONAL_CALL],
  ])('explains a failed first start as %s', async (code, text, script) => {
    const { world } = await start(script);
    expect(world.lastFailure('n1')).toMatchObject({ code, text: expect.stringMatching(text) });
  });
});
