/** The fields with which YAML forms a cluster, and the mistakes in them. member.ts is the server's side. */

import type { Case } from '../case.ts';
import { serverFields } from './plain-fields.ts';

const SERVER = ['node', './server.mjs', '{id}', '{port}', '{options.label}'];

export function clusterFields(one: Case): object {
  const { cluster, mistake, seed } = one;
  const orBroken = (command: string[], isBroken: boolean) => ({
    command: isBroken ? [seed % 2 === 0 ? 'true' : 'false'] : command,
  });
  const status = {
    http: mistake === 'wrong-status-path' ? '/member/state' : '/member/status',
    leader: 'leader={id}',
    members: 'member=(\\w+)',
  };
  switch (cluster) {
    case null:
      return {};
    case 'listed':
      return {
        ports: ['store'],
        lists: { others: { of: 'peers', each: '{hostOf(member)}:{portOf(member, store)}' } },
        command:
          mistake === 'placeholder-in-script'
            ? ['sh', '-c', SERVER.join(' ')]
            : [...SERVER, seed % 2 === 0 ? '{lists.others}' : '{peers(store)}'],
        environment: { MEMBERS: mistake === 'members-written-out' ? 'n1,n2' : '{nodes}' },
      };
    case 'configured':
      return {
        command: SERVER,
        files: { 'conf/peers': mistake === 'unknown-placeholder' ? '{pears}' : '{peers}' },
        setup: ['mkdir', 'formatted'],
        starts: { first: { environment: { START: 'first' } }, restart: { environment: { START: 'restart' } } },
        status,
        failoverMs: 0,
      };
    case 'joined':
      return {
        setup: ['touch', 'outside'],
        prepare: { command: ['rm', '{directory}/outside'] },
        join: { command: ['rm', `{directory}/${mistake === 'join-fails' ? 'inside' : 'outside'}`] },
        ...(mistake === 'join-fails' && { startMs: 3000 }),
      };
    case 'changing':
      return {
        status,
        failoverMs: 0,
        admin: {
          add: orBroken(['rm', '{member.directory}/outside'], mistake === 'admin-cannot-add'),
          remove: orBroken(['touch', '{member.directory}/outside'], mistake === 'admin-cannot-remove'),
        },
        unsupportedFaults: { ...serverFields(one).unsupportedFaults, wipe: 'it has one copy', flip: 'it has one copy' },
      };
  }
}
