/**
 * Defines etcd as a system under test: either started from this machine's installation, or an existing cluster (`--set
 * url=http://…,http://…`).
 */

import { setTimeout as wait } from 'node:timers/promises';
import { type AddressForm, parseUrlList, requireUnsetWithUrl } from '../address.ts';
import { type Cluster, defineSystem } from '../define/system.ts';
import { requireInstalledServer, unsetVariables } from '../installed-server.ts';
import { createEtcdClient } from './client.ts';
import { type EtcdEndpoint, fetchMetrics, isResponding, requestGateway, toBase64 } from './gateway.ts';
import {
  addMember,
  type EtcdNode,
  fetchMemberList,
  listMemberNames,
  mayBeRemoved,
  readStartupSettings,
  removeMember,
} from './members.ts';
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
    const { isLeader, term } = await fetchRole(node);
    return { role: isLeader ? 'leader' : 'follower', term: Number(term), members: await listMemberNames(node) };
  },
  admin: {
    add: addMember,
    remove: removeMember,
    transfer: async (node, to) => {
      const { header } = await fetchMemberList(to);
      await requestGateway(node, 'maintenance/transfer-leadership', { targetID: header.member_id });
    },
    compact: async (node) => {
      const read = { key: toBase64(`${node.trial}-`), serializable: true };
      const { header } = await requestGateway<Pick<Status, 'header'>>(node, 'kv/range', read);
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

/**
 * A removed member runs on for a second, and panics if it is asked for its status then
 * (https://github.com/etcd-io/etcd/issues/21966). That known bug would end most hunts, so such a member is asked for
 * its metrics, which cost more.
 */
async function fetchRole(node: EtcdNode): Promise<{ readonly isLeader: boolean; readonly term: string | undefined }> {
  if (mayBeRemoved(node)) {
    const isLeader = /^etcd_server_is_leader 1$/m.test(await fetchMetrics(node));
    return { isLeader, term: (await fetchMemberList(node)).header.raft_term };
  }
  const { header, leader, raftTerm } = await fetchStatus(node);
  return { isLeader: header.member_id === leader, term: raftTerm };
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
