export { readsManyKeys as isRangeRead, splitIntoKeyReads as splitRangeReads } from './key-reads.ts';
