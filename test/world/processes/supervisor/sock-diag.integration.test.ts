import { execFile } from 'node:child_process';
import { once } from 'node:events';
import net from 'node:net';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { withSockDiag } from '../../../../world/processes/supervisor/sock-diag.ts';
import { listOpenSockets, type SocketPorts, type TcpSocket } from '../../../../world/processes/supervisor/tcp-table.ts';
import { lacks } from '../../../needs.ts';

const source = new URL('../../../../world/processes/supervisor/sock-diag.ts', import.meta.url).href;

async function listSockets(only?: readonly SocketPorts[]): Promise<TcpSocket[]> {
  const script = `import(${JSON.stringify(source)}).then((found) => console.log(JSON.stringify(found.listSocketsByNetlink(${JSON.stringify(only)}))))`;
  const [program = '', ...words] = withSockDiag([process.execPath, '-e', script]).command;
  return JSON.parse((await promisify(execFile)(program, words, { maxBuffer: 2 ** 26 })).stdout);
}

async function openConnection(localAddress: string): Promise<SocketPorts> {
  const server = net.createServer().listen(0);
  await once(server, 'listening');
  const { port } = server.address() as net.AddressInfo;
  const client = net.connect({ port, host: '127.0.0.1', localAddress });
  await once(server, 'connection');
  onTestFinished(() => {
    client.destroy();
    server.close();
  });
  return { localPort: client.localPort as number, remotePort: port };
}

describe.skipIf(lacks('linux', 'perl'))('netlink', () => {
  it('lists the same sockets as /proc, or only the one that is asked for', async () => {
    const ports = await openConnection('127.0.0.1');
    const ours = (sockets: TcpSocket[]) =>
      sockets
        .filter((one) => [one.localPort, one.remotePort].includes(ports.remotePort))
        .sort((a, b) => Number(a.inode) - Number(b.inode));
    const expected = ours(listOpenSockets());
    expect(expected).toHaveLength(3);
    expect(ours(await listSockets())).toEqual(expected);
    expect(await listSockets([ports])).toEqual(expected.filter(({ localPort }) => localPort === ports.localPort));
  });

  it('finds a caller that has another loopback address', async () => {
    const ports = await openConnection('127.0.0.2');
    expect(await listSockets([ports])).toContainEqual(expect.objectContaining(ports));
  });
});
