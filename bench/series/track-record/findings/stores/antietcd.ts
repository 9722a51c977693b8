import { LOST_WRITE_ANOMALIES } from '../../rows.ts';
import { EXT4_IMAGE, type FindingRow, type PinnedStore } from '../row.ts';

const store: PinnedStore = { title: 'Antietcd 1.3.1', folder: 'antietcd', isCluster: true };

export const ANTIETCD_FINDINGS: readonly FindingRow[] = [
  {
    name: 'antietcd-lost-write',
    store,
    finding: 'a power cut loses an acknowledged write',
    symptom: { anomalies: LOST_WRITE_ANOMALIES, cause: /power cut/ },
    byHand: {
      command: ['node', 'by-hand.mjs', 'power-cut'],
      needs: EXT4_IMAGE,
      pattern: /acknowledges x = new\nall nodes lose power.*\nn\d reads x = old/,
    },
  },
  {
    name: 'antietcd-delete',
    store,
    finding: 'an election brings a deleted key back',
    // A hunt with an earlier client found it. None has with this one.
    byHand: { command: ['node', 'by-hand.mjs', 'half-transaction'], pattern: /reads x = old, y = moved/ },
  },
  {
    name: 'antietcd-crash',
    store,
    finding: 'a node exits when it rejoins during a write',
    byHand: { command: ['node', 'by-hand.mjs', 'crash'], pattern: /has exited:[\s\S]*BUG: revision \d+ not locked/ },
  },
  {
    name: 'antietcd-stale-read',
    store,
    finding: 'a deposed leader serves stale reads',
    symptom: { anomalies: ['stale-read', 'nil-after-write'] },
    byHand: { command: ['node', 'by-hand.mjs', 'stale-read'], pattern: /acknowledges x = new\nn\d reads x = old/ },
  },
  {
    name: 'antietcd-base64',
    store,
    finding: 'a comparison of values ignores base64',
    byHand: { command: ['node', 'by-hand.mjs', 'compare'], pattern: /"b2xk": false\n.*"old": true/ },
  },
  {
    name: 'antietcd-dirty-range',
    store,
    finding: 'a range read returns a write that is then discarded',
    symptom: { anomalies: ['seen-then-gone'] },
    byHand: {
      command: ['node', 'by-hand.mjs', 'dirty-range'],
      pattern: /finds d\/x = new\n[\s\S]*reads d\/ and finds nothing/,
    },
  },
  {
    name: 'antietcd-dirty-key',
    store,
    finding: 'a read of one key returns a write that is then discarded',
    byHand: {
      command: ['node', 'by-hand.mjs', 'dirty-key'],
      pattern: /finds a = new\n[\s\S]*reads a and finds nothing/,
    },
  },
  {
    name: 'antietcd-dirty-watch',
    store,
    finding: 'a watcher gets a write that is then discarded',
    symptom: { anomalies: ['revision-conflict'] },
    byHand: { command: ['node', 'by-hand.mjs', 'dirty-watch'], pattern: /gets PUT x new\n[\s\S]*reads x = old/ },
  },
  {
    name: 'antietcd-refused-transaction',
    store,
    finding: 'a refused transaction is half applied',
    byHand: {
      command: ['node', 'by-hand.mjs', 'refused-transaction'],
      pattern: /it is refused.*\nn\d reads x = expired\nn\d reads x = valid/,
    },
  },
  {
    name: 'antietcd-missed-delete',
    store,
    finding: 'a reconnected watcher misses a delete',
    byHand: {
      command: ['node', 'by-hand.mjs', 'missed-delete'],
      pattern: /starts with DELETE x\n[\s\S]*reads x = nothing\n.*starts with no event/,
    },
  },
  {
    name: 'antietcd-candidate',
    store,
    finding: 'a candidate acknowledges a write that it never replicates',
    byHand: {
      command: ['node', 'by-hand.mjs', 'candidate-write'],
      pattern: /a candidate that is cut off, acknowledges x = new\n.*\nn\d rejoins(\nn\d reads x = old){3}/,
    },
  },
  {
    name: 'antietcd-term',
    store,
    finding: 'a restarted node forgets its term, and acknowledged writes are lost',
    byHand: {
      command: ['node', 'by-hand.mjs', 'forgotten-term'],
      pattern: /acknowledges x = new\n[\s\S]*rejoins\nn\d reads x = old/,
    },
  },
];
