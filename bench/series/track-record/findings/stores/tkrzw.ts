import { LOST_WRITE_ANOMALIES } from '../../rows.ts';
import { DEBIAN_PYTHON, type FindingRow, type PinnedStore } from '../row.ts';

const store: PinnedStore = {
  title: 'Tkrzw 1.0.34',
  folder: 'tkrzw',
  // No stable release of Debian has this version, and Debian 12's C++ library is too old for it.
  debian: [{ name: 'libtkrzw1t64', version: '1.0.34-1', release: 'sid' }],
  conda: { name: 'libstdcxx', version: '16.2.0' },
  links: {
    ...DEBIAN_PYTHON,
    'usr/lib/x86_64-linux-gnu/libstdc++.so.6': 'lib/libstdc++.so.6',
    'usr/lib/x86_64-linux-gnu/libgcc_s.so.1': 'lib/libgcc_s.so.1',
  },
};

export const TKRZW_FINDINGS: readonly FindingRow[] = [
  {
    name: 'tkrzw',
    store,
    finding: 'a power cut hides a committed record',
    symptom: { anomalies: LOST_WRITE_ANOMALIES },
    byHand: {
      command: ['python3', '-B', 'by-hand.py'],
      pattern: /header written: False, bucket written: True: .*too short record data/,
    },
  },
];
