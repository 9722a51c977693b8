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
os.mkdir('folder')
file = os.open('folder/file', os.O_RDWR | os.O_CREAT)
os.write(file, b'old')
os.fsync(file)
mapped = mmap.mmap(file, 3)
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        if line := self.rfile.readline():
            code = line.split()[1][1:].decode()
            self.wfile.write(b'HTTP/1.0 200 OK\\r\\n\\r\\n%a' % eval(bytes.fromhex(code)))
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
