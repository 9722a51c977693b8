import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { planPrivateNetwork, whyNoPrivateNetwork } from '../../../../../runtime/process/private-network.ts';
import { lacks } from '../../../../needs.ts';

let directory: string;
beforeEach(() => {
  directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-namespaces-'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  fs.rmSync(directory, { recursive: true, force: true });
});

function datagramTrial(nodes: string[], asUser: string[] = []) {
  // The prefix depends on the user who will run it.
  if (asUser.length > 0) vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValueOnce(1234);
  const { prefix, env } = planPrivateNetwork();
  const program = fileURLToPath(new URL('datagram-trial.ts', import.meta.url));
  const [file = '', ...rest] = [...asUser, ...prefix, process.execPath, program, directory, ...nodes];
  return spawnSync(file, rest, { encoding: 'utf8', timeout: 50_000, env });
}

function fakeProgram(name: string, script: string): void {
  fs.writeFileSync(path.join(directory, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${directory}:${process.env.PATH}`);
}

describe.skipIf(lacks('namespaces'))('in network namespaces', () => {
  it.skipIf(lacks('ipv6'))('a cut holds for multicast, broadcast and IPv6, on its link only', () => {
    const routes = ['broadcast', 'multicast', 'multicast6', 'subnet', 'unicast', 'unicast6'];
    const [cut = [], healed = []] = ['cut', 'healed'].map((text) => routes.map((route) => `${text} ${route}`));
    const { known, links } = JSON.parse(datagramTrial(['n1', 'n2', 'n3']).stdout);
    expect(known[1].heard.sort()).toEqual(healed);
    expect(known[2].heard.sort()).toEqual([...cut, ...healed]);
    // What the kernels send by themselves is not counted.
    expect(links).toMatchObject([
      { from: 'n1', to: 'n2', sent: 12, dropped: 6 },
      { from: 'n1', to: 'n3', sent: 12, dropped: 0 },
    ]);
  });

  const asUser = process.getuid?.() === 0 ? ['unshare', '--map-user=1234', '--map-group=1234'] : [];
  it.skipIf(lacks('user-namespaces'))('a single node runs as its user, and sees /run', () => {
    const uid = process.getuid?.() || 1234;
    const { known } = JSON.parse(datagramTrial(['n1'], asUser).stdout);
    expect(known).toMatchObject([{ uid, isPrivileged: false, run: fs.statSync('/run').dev }]);
  });

  it("a failure of the firewall is told in nft's words", () => {
    fakeProgram('nft', 'printf "Error: Operation not supported\\ntable bridge ordeal\\n^^^^^\\n" >&2; exit 1');
    expect(datagramTrial(['n1']).stderr).toMatch(/network process ended.*nft failed: Error: Operation not supported/);
  });

  it("a refusal by the kernel names Ubuntu's setting", () => {
    fakeProgram('unshare', 'echo "Operation not permitted" >&2; exit 1');
    expect(whyNoPrivateNetwork()).toMatch(/not permitted.*kernel\.apparmor_restrict_unprivileged_userns=0/);
  });
});

describe('nodes in network namespaces', () => {
  it('are rejected with a message that names the missing prerequisite', () => {
    vi.stubEnv('PATH', directory);
    expect(whyNoPrivateNetwork()).toMatch(/Linux only|need unshare and nsenter.*: on Debian, apt-get/);
  });
});
