// A node that talks UDP to its peers. Usage: node datagram-node.mjs HOST PORT. PUT sends its path by every route; GET
// tells what it knows.
import dgram from 'node:dgram';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';

const [host, port] = process.argv.slice(2);
const GROUP = '239.1.1.1';
const heard = [];
const [v4, v6] = [dgram.createSocket('udp4'), dgram.createSocket({ type: 'udp6', ipv6Only: true })];
for (const socket of [v4, v6])
  await once(socket.on('message', (text) => heard.push(String(text))).bind(7000), 'listening');
v4.setBroadcast(true);
v4.addMembership(GROUP);

const routes = {
  unicast: [v4, '10.77.0.2', '10.77.0.3'],
  multicast: [v4, GROUP],
  broadcast: [v4, '255.255.255.255'],
  subnet: [v4, '10.77.0.255'],
  unicast6: [v6, 'fe80::2%eth0', 'fe80::3%eth0'],
  multicast6: [v6, 'ff02::1%eth0'],
};

http
  .createServer(({ method, url }, response) => {
    if (method === 'PUT')
      for (const [name, [socket, ...addresses]] of Object.entries(routes))
        for (const address of addresses) socket.send(`${url.slice(1)} ${name}`, 7000, address);
    const [, capabilities] = /CapEff:\s*(\w+)/.exec(fs.readFileSync('/proc/self/status', 'utf8'));
    const isPrivileged = /[^0]/.test(capabilities);
    response.end(JSON.stringify({ heard, uid: process.getuid(), isPrivileged, run: fs.statSync('/run').dev }));
  })
  .listen(Number(port), host);
