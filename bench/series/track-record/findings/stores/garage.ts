import type { FindingRow, PinnedStore } from '../row.ts';

const store: PinnedStore = {
  title: 'Garage 2.2.0',
  folder: 'garage',
  isCluster: true,
  conda: { name: 'garage', version: '2.2.0' },
  links: { 'usr/bin/garage': 'bin/garage' },
};

export const GARAGE_FINDINGS: readonly FindingRow[] = [
  {
    name: 'garage',
    store,
    finding: 'an interrupted overwrite destroys the object',
    byHand: {
      command: ['node', 'by-hand.mjs'],
      pattern: /4000 bytes, the client hangs up: [1-9]\d* of \d+ objects are missing.*\n.*: aborted\n/,
    },
  },
];
