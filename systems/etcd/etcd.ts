/**
 * Defines etcd as a system under test: either started from this machine's installation, or an existing cluster (`--set
 * url=http://…,http://…`).
 */

import { setTimeout as wait } from 'node:timers/promises';
import { type AddressForm, parseUrlList, requireUnsetWithUrl } from '../address.ts';
import { type Cluster, defineSystem } from '../define/system.ts';
import { requireInstalledServer, unsetVariables } from '../installed-server.ts';
import { createEtcdClient } from './client.ts';
import { type EtcdEndpoint, isResponding, requestGateway, toBase64 } from './gateway.ts';
import { addMember, type EtcdNode, readMembership, readStartupSettings, removeMember } from './members.ts';
import { waitUntilServing } from './readiness.ts';
import { buildSnapshotVariables, USER_VARIABLES } from './snapshots.ts';

const ADDRESS_FORM: AddressForm = {
  example: 'http://host1:2379,http://host2:2379',
  schemes: ['http', 'https'],
  path: /^[\w./-]*$/,
  parameters: [],
};
const DELETE_TIMEOUT_MS = 10_000;

const options = { reads: ['linearizable', 'serializable'], fsync: ['on', 'off'], 'lease-seconds': 0, url: '' } as const;

/** The trials whose members have all started once. */
const formedTrials = new Set<string | undefined>();

export const etcd = defineSystem<typeof options>({
  name: 'etcd',
  summary: 'a key-value store on three or more nodes, replicated by Raft',
  options,
  urlsGiven: ({ url, fsync }) => {
    requireUnsetWithUrl('fsync', url !== '' && fsync === 'off');
    return parseUrls(url);
  },
  unsupportedFaults: { clock: 'the shift does not reach Go programs', lossy: 'its nodes use only TCP' },
  failoverMs: 1000,
  majorityServes: true,
  rangeSnapshots: true,
  holdMs: (values) => 1000 * Math.ceil(values['lease-seconds']),
  ports: ['client', 'peer'],
  command: (node) => {
    const { id, directory, host, ports, sharedAddress } = node;
    const { data, cluster, state } = readStartupSettings(node);
    const clientUrl = `http://${host}:${ports.client}`;
    const command = [
      requireInstalledServer('etcd', 'etcd-server', 'etcd'),
      ...['--name', id, '--data-dir', `${directory}/${data}`],
      ...['--listen-client-urls', clientUrl, '--advertise-client-urls', clientUrl],
      ...['--listen-peer-urls', `http://${host}:${ports.peer}`],
      ...['--initial-advertise-peer-urls', `http://${sharedAddress(id, 'peer')}`],
      ...['--initial-cluster', cluster, '--initial-cluster-state', state],
      ...['--heartbeat-interval', 50, '--election-timeout', 500, '--pre-vote'],
      ...(node.options.fsync === 'off' ? ['--unsafe-no-fsync'] : []),
      ...['--logger', 'zap', '--log-outputs', 'stderr', '--log-level', 'warn'],
    ];
    return { command, environment: { ...unsetVariables(USER_VARIABLES), ...buildSnapshotVariables(node.options) } };
  },
  // Starting together is slower: a new member asks each peer whether it has joined before, and waits a second for each
  // one that is also just starting.
  startOrder: 'one-by-one',
  // etcd opens its ports before it knows whether it can start. In a new cluster, only the peers' port answers before
  // there is a majority.
  ready: ({ url, host, ports, options, trial }) => {
    const isNew = options.url === '' && !formedTrials.has(trial);
    return isResponding({ url: isNew ? `http://${host}:${ports.peer}` : url, options });
  },
  prepare: async (cluster) => {
    formedTrials.add(cluster.nodes[0]?.trial);
    await waitUntilServing(cluster);
  },
  cleanUp: deleteKeys,
  syncsWithFsync: true,
  version: async (node) => {
    // A member of an existing cluster may be down.
    const members = (parseUrls(node.options.url) ?? [node.url]).map((url) => fetchStatus({ ...node, url }));
    return `etcd ${(await Promise.any(members).catch(() => null))?.version ?? 'of unknown version'}`;
  },

  client: (node) =>
    createEtcdClient(node, node.options.reads === 'serializable', Math.ceil(node.options['lease-seconds'])),
  status: async (node) => {
    const { names: members, isRemoved } = await readMembership(node);
    if (isRemoved) return { role: 'follower', members };
    const { header, leader, raftTerm } = await fetchStatus(node);
    return { role: header.member_id === leader ? 'leader' : 'follower', term: Number(raftTerm), members };
  },
  admin: {
    add: addMember,
    remove: removeMember,
    transfer: async (node, to) => {
      const { header } = await fetchMemberStatus(to);
      await requestGateway(node, 'maintenance/transfer-leadership', { targetID: header.member_id });
    },
    compact: async (node) => {
      const { header } = await fetchMemberStatus(node);
      await requestGateway(node, 'kv/compaction', { revision: header.revision, physical: true }).catch(
        (error: Error) => {
          // A compaction applies to all members, so another may have asked for this revision already.
          if (!error.message.includes('compacted')) throw error;
        },
      );
      // It blocks the member, which is not for us to do to an existing cluster.
      if (node.options.url === '') await requestGateway(node, 'maintenance/defragment', {});
    },
  },
});

function parseUrls(list: string): string[] | undefined {
  return list === '' ? undefined : parseUrlList(list, ADDRESS_FORM).map((url) => url.replace(/[/?]+$/, ''));
}

interface Status {
  readonly header: { readonly member_id: string; readonly revision: string };
  readonly version: string;
  readonly leader?: string;
  readonly raftTerm?: string;
}

function fetchStatus(node: EtcdEndpoint): Promise<Status> {
  return requestGateway(node, 'maintenance/status', {});
}

async function fetchMemberStatus(node: EtcdNode): Promise<Status> {
  if ((await readMembership(node)).isRemoved) throw new Error(`${node.id} is no longer a member`);
  return fetchStatus(node);
}

/** Deleting twice does no harm, so each member is tried in turn, and once more in case the login had expired. */
async function deleteKeys({ nodes }: Cluster): Promise<void> {
  let failure: unknown;
  for (const node of [...nodes, ...nodes]) {
    // "." is the character after "-".
    const range = { key: toBase64(`${node.trial}-`), range_end: toBase64(`${node.trial}.`) };
    try {
      // Writes of an interrupted trial may still be arriving.
      while (
        (await requestGateway<{ readonly deleted?: string }>(node, 'kv/deleterange', range, DELETE_TIMEOUT_MS)).deleted
      )
        await wait(100);
      return;
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}
