import { describe, expect, it } from 'vitest';
import { lacks, lacksPtrace } from '../../../../needs.ts';
import { AIO, createMachine } from './machine.ts';

const SETUP = [
  `exec(${JSON.stringify(AIO)})`,
  "f = opened('f'); source = opened('source'); write(source, b'new'); r, w = pipe(); sync()",
].join('; ');

describe.skipIf(lacks('python3') || (await lacksPtrace()))('copies and AIO on a simulated disk', () => {
  it.each([
    'sendfile(f, source, 0, 3)',
    'copy_file_range(source, f, 3, 0)',
    "write(w, b'new'); splice(r, f, 3)",
    "aio.write(f, b'new', fstat(f).st_size); aio.wait()",
  ])('%s fails by a disk fault, and lasts only if it is synced', async (line) => {
    const machine = await createMachine();
    expect(machine.run(`${SETUP}; ${line}; aio.sync(f); aio.wait(); ${line}`)).toBe('ok');
    machine.disk.setFault({ kind: 'write-error' });
    expect(machine.run(line)).toBe('EIO');
    expect(machine.read('f')).toBe('newnew');
    machine.cut();
    expect(machine.read('f')).toBe('new');
  });

  it.skipIf(lacks('direct-writes'))(
    'a direct write needs whole sectors, and its buffer until it completes',
    async () => {
      const machine = await createMachine();
      expect(machine.run(`${SETUP}; f = opened('f', O_DIRECT); aio.write(f, b'a', 0); aio.wait()`)).toBe('EINVAL');
      machine.run("aio.write(f, b'a' * 4096, 0); aio.page[:6] = b'reused'; aio.wait()");
      expect(machine.read('f')).toBe('reused'.padEnd(4096, 'a'));
    },
  );

  it('a request with RWF_DSYNC fails with its sync, and reaches a crash point', async () => {
    const machine = await createMachine();
    machine.run(SETUP);
    machine.disk.setFault({ kind: 'sync-error' });
    expect(machine.run("aio.write(f, b'a', 0, RWF_DSYNC); aio.wait()")).toBe('EIO');
    machine.disk.setFault({ kind: 'none' });
    machine.crashPoint.arm({ call: 'sync', when: 'before', count: 2 }, 1e9, () => machine.cut());
    expect(machine.run("for v in b'b', b'c': aio.write(f, v, 0, RWF_DSYNC); aio.wait()")).toBeNull();
    expect(machine.read('f')).toBe('b');
  });
});
