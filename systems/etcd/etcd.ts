/** etcd, either installed on this machine or an existing cluster (`--set url=http://…,http://…`). */

import { setTimeout as wait } from 'node:timers/promises';
import { type AddressForm, parseUrlList, requireUnsetWithUrl } from '../address.ts';
import { type Cluster, defineSystem } from '../define/system.ts';
import { requireInstalledServer, unsetVariables } from '../installed-server.ts';
import { etcdClient } from './client.ts';
import { untilServing } from './first-request.ts';
import { askGateway, base64, type Endpoint, tellsVersion } from './gateway.ts';
import { addMember, beginningOf, memberNames, removeMember } from './members.ts';

const FORM: AddressForm = {
  example: 'http://host1:2379,http://host2:2379',
  schemes: ['http', 'https'],
  path: /^[\w./-]*$/,
  parameters: [],
};
const DELETE_MS = 10_000;

const options = { reads: ['linearizable', 'serializable'], fsync: ['on', 'off'], url: '' } as const;

/** The trials whose members have all started once. */
const formed = new Set<string | undefined>();

export const etcd = defineSystem<typeof options>({
  name: 'etcd',
  summary: 'a key-value store on three or more nodes, replicated by Raft',
  options,
  urlsGiven: ({ url, fsync }) => {
    requireUnsetWithUrl('fsync', url !== '' && fsync === 'off');
    return urlsIn(url);
  },
  unsupportedFaults: { clock: 'the shift does not reach Go programs' },
  failoverMs: 1000,
  holdMs: 0,
  ports: ['client', 'peer'],
  command: (node) => {
    const { id, directory, host, ports, sharedAddress } = node;
    const { data, cluster, state } = beginningOf(node);
    const clients = `http://${host}:${ports.client}`;
    const command = [
      requireInstalledServer('etcd', 'etcd-server', 'etcd'),
      ...['--name', id, '--data-dir', `${directory}/${data}`],
      ...['--listen-client-urls', clients, '--advertise-client-urls', clients],
      ...['--listen-peer-urls', `http://${host}:${ports.peer}`],
      ...['--initial-advertise-peer-urls', `http://${sharedAddress(id, 'peer')}`],
      ...['--initial-cluster', cluster, '--initial-cluster-state', state],
      ...['--heartbeat-interval', 50, '--election-timeout', 500, '--pre-vote'],
      ...(node.options.fsync === 'off' ? ['--unsafe-no-fsync'] : []),
      ...['--logger', 'zap', '--log-outputs', 'stderr', '--log-level', 'warn'],
    ];
    return { command, environment: unsetVariables(/^ETCD_(?!UNSUPPORTED_ARCH)/) };
  },
  // A new member asks each peer whether it has joined before, and waits a second for every one that is just starting,
  // too.
  startOrder: 'one-by-one',
  // etcd opens its ports before it knows whether it can start. In a new cluster, only the peers' port answers before
  // there is a majority.
  ready: ({ url, host, ports, options, trial }) => {
    const isNew = options.url === '' && !formed.has(trial);
    return tellsVersion({ url: isNew ? `http://${host}:${ports.peer}` : url, options });
  },
  prepare: async (cluster) => {
    formed.add(cluster.nodes[0]?.trial);
    await untilServing(cluster);
  },
  cleanUp: deleteKeys,
  syncsWithFsync: true,
  version: async (node) => {
    // A member of an existing cluster may be down.
    const members = (urlsIn(node.options.url) ?? [node.url]).map((url) => statusOf({ ...node, url }));
    return `etcd ${(await Promise.any(members).catch(() => null))?.version ?? 'of unknown version'}`;
  },

  client: (node) => etcdClient(node, node.options.reads === 'serializable'),
  status: async (node) => {
    const { header, leader, raftTerm } = await statusOf(node);
    const members = await memberNames(node);
    return { role: header.member_id === leader ? 'leader' : 'follower', term: Number(raftTerm), members };
  },
  admin: {
    add: addMember,
    remove: removeMember,
    transfer: async (node, to) => {
      const { header } = await statusOf(to);
      await askGateway(node, 'maintenance/transfer-leadership', { targetID: header.member_id });
    },
    compact: async (node) => {
      const { header } = await statusOf(node);
      await askGateway(node, 'kv/compaction', { revision: header.revision, physical: true });
    },
  },
});

function urlsIn(list: string): string[] | undefined {
  return list === '' ? undefined : parseUrlList(list, FORM).map((url) => url.replace(/[/?]+$/, ''));
}

interface Status {
  readonly header: { readonly member_id: string; readonly revision: string };
  readonly version: string;
  readonly leader?: string;
  readonly raftTerm?: string;
}

function statusOf(node: Endpoint): Promise<Status> {
  return askGateway(node, 'maintenance/status', {});
}

/** Deleting twice does no harm, so each member is tried in turn, and once more in case the login had expired. */
async function deleteKeys({ nodes }: Cluster): Promise<void> {
  let failure: unknown;
  for (const node of [...nodes, ...nodes]) {
    // "." is the character after "-".
    const range = { key: base64(`${node.trial}-`), range_end: base64(`${node.trial}.`) };
    try {
      // Writes of an interrupted trial may still be arriving.
      while ((await askGateway<{ readonly deleted?: string }>(node, 'kv/deleterange', range, DELETE_MS)).deleted)
        await wait(100);
      return;
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}
