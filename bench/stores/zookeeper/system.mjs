// Apache ZooKeeper 3.9.6 (Debian unstable's libzookeeper-java), with its own Java client. It needs a JDK, and the jars
// that jars.mjs lists.
// Promise ("ZooKeeper Internals"): "Write operations in ZooKeeper are linearizable", and so are reads "if an actual
// quorum operation (e.g., a write) is performed before a read". The Programmer's Guide adds that updates which a client
// has seen "will never be rolled back when recovering from server failures". The Administrator's Guide says that "the
// failed server once restarted will automatically rejoin the ensemble w/o any manual interaction".
// Settings: those of the packaged sample configuration. They switch off `reconfig` and the snapshot command.
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { JAVA } from './jars.mjs';

const SAMPLE_SETTINGS = ['tickTime=2000', 'initLimit=10', 'syncLimit=5', 'admin.enableServer=false'];
const SESSION_MS = 10_000;
const LOG = '-Dorg.slf4j.simpleLogger';

const askServer = ({ host, port }) => {
  const socket = connect({ host, port, signal: AbortSignal.timeout(2000) });
  socket.write('srvr');
  return text(socket);
};

function writeConfiguration({ number, nodes, host, port, ports, directory, addressOf }) {
  const servers = nodes.map((node, index) => `server.${index + 1}=${addressOf(node, 'quorum')}:${ports.election}`);
  const own = [`dataDir=${directory}`, `clientPortAddress=${host}`, `clientPort=${port}`];
  writeFileSync(`${directory}/zoo.cfg`, [...SAMPLE_SETTINGS, ...own, ...servers, ''].join('\n'), { flush: true });
  writeFileSync(`${directory}/myid`, `${number}\n`, { flush: true });
}

export default {
  name: 'zookeeper',
  version: '3.9.6',
  nodes: 3,
  ports: { client: 2181, quorum: 2888, election: 3888 },
  // Servers tell each other the addresses on which they listen, so proxies cannot link them.
  network: 'namespaces',
  failoverMs: 11_000,
  // The Administrator's Guide: "As long as a majority of the ensemble are up, the service will be available."
  majorityServes: true,
  // An attempt to join a leader may take 20 s, and a server waits up to 60 s before it sends its vote again.
  recoveryMs: 120_000,
  holdMs: SESSION_MS,
  syncsWithFsync: true,
  unsupportedFaults: { flip: 'its manual leaves a damaged file to the operator' },
  command(node) {
    if (node.firstStart) writeConfiguration(node);
    return [
      ...[...JAVA, `${LOG}.defaultLogLevel=warn`, `${LOG}.showShortLogName=true`],
      ...['quorum', 'persistence'].map((part) => `${LOG}.log.org.apache.zookeeper.server.${part}=info`),
      ...['org.apache.zookeeper.server.quorum.QuorumPeerMain', 'zoo.cfg'],
    ];
  },
  // The port is open before the server has loaded its data, but nothing answers until then.
  ready: async (node) => (await askServer(node)) !== '',
  async status(node) {
    const [, zxid, role] = /Zxid: (\w+)\s+Mode: (\w+)/.exec(await askServer(node)) ?? [];
    return role ? { role, term: Number(BigInt(zxid) >> 32n) } : { role: 'looking' };
  },
  client: {
    command: [
      ...[...JAVA, `${LOG}.defaultLogLevel=off`, '-Dzookeeper.sasl.client=false', '-Dzookeeper.request.timeout=3000'],
      // A scan lists all keys in one answer. By default, the client takes none of more than 1 MB.
      `-Djute.maxbuffer=${2 ** 25}`,
      ...['Client.java', String(SESSION_MS)],
    ],
  },
};
