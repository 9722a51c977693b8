/** Waits until an etcd cluster serves the trial's keys, or says why it does not. */

import { setTimeout as wait } from 'node:timers/promises';
import type { Cluster, Node } from '../define/system.ts';
import { describeWithRemedy, type Remedies } from '../remedy.ts';
import { requestGateway, toBase64 } from './gateway.ts';

/**
 * How long a trial waits for all members. After that a majority is enough, since a user's cluster may have a member
 * down.
 */
const ALL_MEMBERS_TIMEOUT_MS = 10_000;
/** How long it waits for a majority of the members that it started itself. */
const MAJORITY_TIMEOUT_MS = 50_000;
const REQUEST_TIMEOUT_MS = 3000;
/** Errors of a member that is down or has no leader yet. Only these go away by waiting. */
const TRANSIENT_ERROR = /refused|timed out|deadline|leader|not capable|UNREACH|ETIMEDOUT|HTTP 50[234]/;
const REMEDIES: Remedies = [
  [/CommonName of client/, 'set ETCDCTL_CERT to a certificate without a common name, and ETCDCTL_USER=name:password'],
  [/user name is empty|authentication failed/, 'set ETCDCTL_USER=name:password'],
  [/authentication is not enabled/, 'unset ETCDCTL_USER'],
  [/permission denied/, 'set ETCDCTL_USER=name:password to a user who may read and write the prefix "ordeal_"'],
  [/bad certificate|certificate required/, 'set ETCDCTL_CERT and ETCDCTL_KEY'],
  [/self.signed|unable to (?:verify|get)/, 'set ETCDCTL_CACERT to the certificate of its authority'],
  [
    /EPROTO|TLS connection|hang up|ECONNRESET|HTTPS server/,
    'check whether it speaks http:// or https://; if it asks for a certificate, set ETCDCTL_CERT and ETCDCTL_KEY',
  ],
];

export async function waitUntilServing({ nodes, options }: Cluster): Promise<void> {
  const startedAtMs = performance.now();
  const isLocal = options.url === '';
  for (;;) {
    const answers = await Promise.all(nodes.map(tryRead));
    if (new Set(answers.flatMap(({ cluster }) => cluster ?? [])).size > 1)
      throw new Error('the addresses belong to different etcd clusters');
    const problems = answers.flatMap(({ problem }) => problem ?? []);
    if (problems.length === 0) return;
    const permanentProblem = problems.find((problem) => !TRANSIENT_ERROR.test(problem));
    if (permanentProblem !== undefined && !isLocal) throw new Error(permanentProblem);
    const waitedMs = performance.now() - startedAtMs;
    if (problems.length < nodes.length / 2 && waitedMs > ALL_MEMBERS_TIMEOUT_MS) return;
    if (waitedMs > (isLocal ? MAJORITY_TIMEOUT_MS : ALL_MEMBERS_TIMEOUT_MS)) throw new Error(problems.join('; '));
    await wait(50);
  }
}

/** A linearizable read needs a leader, and the login that the clients will use. */
async function tryRead(node: Node): Promise<{ readonly cluster?: string; readonly problem?: string }> {
  try {
    const key = toBase64(`${node.trial}-`);
    const { header } = await requestGateway<{ header: { cluster_id: string } }>(
      node,
      'kv/range',
      { key },
      REQUEST_TIMEOUT_MS,
    );
    return { cluster: header.cluster_id };
  } catch (error) {
    return { problem: `${node.url}: ${describeWithRemedy(error, REMEDIES)}` };
  }
}
