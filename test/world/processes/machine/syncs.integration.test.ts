import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type MachinePlan, startMachineWorld } from '../../../../world/processes/machine/world.ts';
import type { FileSystemFault } from '../../../../world/world.ts';
import { scratchDirectory } from '../../../history/scratch.ts';
import { lacks } from '../../../needs.ts';

/** Runs each line that it gets in a thread of its own, and answers with the value. */
const SERVER = `
import ctypes, mmap, os, socketserver, sys
libc = ctypes.CDLL(None, use_errno=True)
os.makedirs('folder', exist_ok=True)
file = os.open('folder/file', os.O_RDWR | os.O_CREAT)
if os.fstat(file).st_size == 0: os.write(file, b'old')
os.fsync(file)
mapped = mmap.mmap(file, 3)
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        if line := self.rfile.readline():
            code = line.split()[1][1:].decode()
            self.wfile.write(b'HTTP/1.0 200 OK\\r\\n\\r\\n%a' % eval(bytes.fromhex(code)))
socketserver.TCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(('127.0.0.1', int(sys.argv[1])), Handler).serve_forever()`;
const WRITE = "os.pwrite(file, b'new', 0)";

async function startNode(plan: Partial<MachinePlan> = {}, hasReaper = true) {
  const failures: string[] = [];
  const world = await startMachineWorld(
    {
      nodes: ['n1'],
      seed: 1,
      directory: scratchDirectory(),
      equipment: ['mount'],
      system: {
        start: ({ port }) => [
          // A program with a channel runs without a reaper.
          { command: ['python3', '-c', SERVER, String(port)], ...(!hasReaper && { channel: () => () => {} }) },
        ],
      },
      ...plan,
    },
    { nodeEvent() {}, logLine() {}, message() {}, failure: ({ code }) => void failures.push(code) },
  );
  onTestFinished(() => world.stop());
  const { port, directory } = world.place('n1');
  return {
    world,
    failures,
    run: async (code: string) => (await fetch(`http://127.0.0.1:${port}/${Buffer.from(code).toString('hex')}`)).text(),
    setFault: (fault: FileSystemFault) => new Promise((done) => world.fileSystems.setFault('n1', fault, done)),
    async cutAndRead() {
      await new Promise((done) => world.power.cut('n1', null, done));
      return fs.readFileSync(path.join(directory, 'folder/file'), 'utf8');
    },
  };
}

describe.skipIf(lacks('mount', 'perl'))("a node's mounted disk", () => {
  it.each([
    [WRITE, 'libc.syncfs(file)', 'new'],
    [WRITE, 'libc.sync()', 'new'],
    ["mapped.write(b'new')", 'libc.syncfs(file)', 'new'],
    [WRITE, 'libc.syncfs(-1)', 'old'],
    [WRITE, 'None', 'old'],
  ])('after %s and %s keeps "%s"', async (write, sync, left) => {
    const { run, cutAndRead, failures } = await startNode();
    await run(write);
    await run(sync);
    expect({ left: await cutAndRead(), failures }).toEqual({ left, failures: [] });
  });

  it.each([
    ['goes on', 'old'],
    ['restarts', 'new'],
    ['takes another descriptor', 'new'],
  ])('if a program %s after a failed sync and syncs again, keeps "%s"', async (step, left) => {
    const { world, run, setFault, cutAndRead } = await startNode();
    await run(WRITE);
    await setFault({ kind: 'sync-error' });
    expect(await run('libc.fsync(file)')).toBe('-1');
    await setFault({ kind: 'none' });
    if (step === 'restarts')
      for (const act of [world.crashes.kill, world.crashes.restart]) await new Promise((done) => act('n1', done));
    const descriptor = step === 'goes on' ? 'file' : "os.open(f'/proc/self/fd/{file}', os.O_RDONLY)";
    expect(await run(`libc.fsync(${descriptor})`)).toBe('0');
    expect(await cutAndRead()).toBe(left);
  });

  it('fails syncfs when its syncs fail', async () => {
    const { run, setFault } = await startNode();
    await setFault({ kind: 'sync-error' });
    expect(await run('[libc.syncfs(file), ctypes.get_errno()]')).toBe('[-1, 5]');
  });

  it.each([
    [{}, ['syncs-unseen']],
    [{ syncsWithFsync: true }, []],
  ])('loses data that unwatched calls may have saved, and with %j reports %j', async (plan, expected) => {
    const { run, cutAndRead, failures } = await startNode(plan, false);
    await run(WRITE);
    expect({ left: await cutAndRead(), failures }).toEqual({ left: 'old', failures: expected });
  });
});

describe.skipIf(lacks('mount', 'perl'))("a node's boot id", () => {
  const FOLDER = '/proc/sys/kernel/random';

  it('changes with each power cut, and not with a kill', async () => {
    const { world, run, failures } = await startNode();
    const read = () => run(`open('${FOLDER}/boot_id').read()`);
    const ids = [await read()];
    for (const fault of ['cut', 'kill', 'cut']) {
      await new Promise((done) =>
        fault === 'cut' ? world.power.cut('n1', null, done) : world.crashes.kill('n1', done),
      );
      await new Promise((done) => world.crashes.restart('n1', done));
      ids.push(await read());
    }
    expect({ boots: ids.map((id) => ids.indexOf(id)), failures }).toEqual({ boots: [0, 1, 1, 3], failures: [] });
    expect(ids[3]).toMatch(/^'[\da-f-]{36}\\n'$/);
    expect(await run(`os.popen('cd ${FOLDER}; cat boot_id').read()`)).toBe(ids[3]);
    expect(await run("[open('boot_id', 'w').write('own'), open('boot_id').read()]")).toBe("[3, 'own']");
  });
});
