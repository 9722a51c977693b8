import type { FindingRow, PinnedStore } from '../row.ts';

/** Debian 12's versions, which its Go can compile. */
const DEPENDENCIES = {
  'golang-github-armon-go-metrics-dev': '0.3.4-1',
  'golang-github-fatih-color-dev': '1.7.0-1',
  'golang-github-hashicorp-go-hclog-dev': '0.11.0-1',
  'golang-github-hashicorp-go-immutable-radix-dev': '1.3.1-3',
  'golang-github-hashicorp-go-msgpack-dev': '0.5.5-1',
  'golang-github-hashicorp-golang-lru-dev': '0.5.4-2',
  'golang-github-mattn-go-colorable-dev': '0.1.13-1',
  'golang-github-mattn-go-isatty-dev': '0.0.17-1',
  'golang-golang-x-sys-dev': '0.3.0-1',
};

const store: PinnedStore = {
  title: 'hashicorp/raft 1.5.0',
  folder: 'hashicorp-raft',
  isCluster: true,
  debian: [
    { name: 'golang-github-hashicorp-raft-dev', version: '1.5.0-1', release: 'sid' },
    ...Object.entries(DEPENDENCIES).map(([name, version]) => ({ name, version, release: 'bookworm' })),
  ],
};

export const HASHICORP_RAFT_FINDINGS: readonly FindingRow[] = [
  {
    name: 'hashicorp-raft',
    store,
    finding: 'a follower installs one snapshot after another, and a majority commits nothing',
    byHand: {
      command: [
        'sh',
        '-c',
        'GO111MODULE=off GOPATH="$PWD/../../roots/hashicorp-raft/usr/share/gocode" go run by-hand.go',
      ],
      needs: ['go'],
      pattern: /no write commits.*installed: ([3-9]|\d\d+)\n[\s\S]*control:[\s\S]*a write commits/,
    },
  },
];
