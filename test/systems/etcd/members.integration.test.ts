import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { describe, expect, it, onTestFinished } from 'vitest';
import { addMember, type EtcdNode, readStartupSettings } from '../../../systems/etcd/members.ts';
import { damageFiles } from '../../../world/disk/damage.ts';
import { MountedDisk } from '../../../world/processes/disk/mounted-disk.ts';
import { lacks } from '../../needs.ts';
import { until } from '../../until.ts';

const MEMBERS = [
  { ID: '1', name: 'n1', peerURLs: ['http://n1:2380'] },
  { ID: '7', peerURLs: ['http://n2:2380'] },
];
const JOINED = { data: 'data-7', cluster: 'n1=http://n1:2380,n2=http://n2:2380', state: 'existing' };

/** The node n2 has a mounted disk, and the cluster already lists it as a new member. */
async function prepareJoin() {
  const gateway = http.createServer((_request, response) => response.end(JSON.stringify({ members: MEMBERS })));
  await once(gateway.listen(0, '127.0.0.1'), 'listening');
  const directory = fs.mkdtempSync(`${tmpdir()}/ordeal-etcd-member-`);
  const disk = new MountedDisk(directory, { failed: expect.fail, unsupported: expect.fail });
  onTestFinished(async () => {
    gateway.close();
    await disk.ask({ order: 'unmount' });
    fs.rmSync(directory, { recursive: true });
  });
  await disk.mounted;
  const node: EtcdNode = {
    id: 'n2',
    nodes: ['n1', 'n2'],
    url: `http://127.0.0.1:${(gateway.address() as AddressInfo).port}`,
    options: {},
    trial: directory,
    directory,
    sharedAddress: (id) => `${id}:2380`,
  };
  return { node, disk, join: () => addMember({ ...node, id: 'n1' }, node) };
}

describe.skipIf(lacks('mount'))('the startup settings of a member that was added to etcd', () => {
  it('survive a power cut', async () => {
    const { node, disk, join } = await prepareJoin();
    await join();
    await disk.ask({ order: 'cut', tearSeed: null });
    expect(readStartupSettings(node)).toEqual(JOINED);
  });

  it('survive a second attempt to add it while its disk fails', async () => {
    const { node, disk, join } = await prepareJoin();
    await join();
    await disk.ask({ order: 'trouble', trouble: { kind: 'full' } });
    await expect(join()).rejects.toThrow('ENOSPC');
    expect(readStartupSettings(node)).toEqual(JOINED);
  });

  it('are written once a stalled disk has healed', async () => {
    const { node, disk, join } = await prepareJoin();
    await disk.ask({ order: 'trouble', trouble: { kind: 'stalled' } });
    const joined = join();
    const stall = () => disk.ask({ order: 'trouble', trouble: { kind: 'stalled' } });
    await until(async () => ((await stall())?.counts.slowed ?? 0) > 0, 'a sync to stall');
    await disk.ask({ order: 'trouble', trouble: { kind: 'none' } });
    await joined;
    expect(readStartupSettings(node)).toEqual(JOINED);
  });

  it('get no flipped bit', async () => {
    const { node, join } = await prepareJoin();
    await join();
    await damageFiles(node.directory, { truncate: false, block: 0, bit: 0 });
    expect(readStartupSettings(node)).toEqual(JOINED);
  });
});
