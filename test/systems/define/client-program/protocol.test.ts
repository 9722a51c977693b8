import { expect, it } from 'vitest';
import { parseProgramLine } from '../../../../systems/define/client-program/protocol.ts';

it.each<[string, object]>([
  ['\uFEFF{"id":7.0,"ok":null}\r', { is: 'reply', id: 7, outcome: 'ok', value: null }],
  ['{"id":7,"ok":false,"fail":null,"unknown":null}', { outcome: 'ok', value: false }],
  ['{"id":7,"ok":null,"fail":"","unknown":""}', { outcome: 'ok' }],
  ['{"id":7,"ok":null,"fail":"refused","unknown":""}', { outcome: 'fail', value: 'refused' }],
  ['{"id":7,"ok":null,"unknown":""}', { outcome: 'unknown' }],
  ['{"id":7,"fail":""}', { outcome: 'unknown' }],
  ['{"id":7,"ok":5,"fail":"refused"}', { is: 'mistake' }],
  ['{"id":7,"ok":false,"error":"refused"}', { is: 'mistake' }],
  ['{"id":"7","ok":5}', { is: 'mistake' }],
  ['{"id":7,"ok":[9007199254740993]}', { is: 'mistake' }],
  ['{"ok":5}', { is: 'mistake' }],
  ['{"ready":true}', { is: 'mistake' }],
  ['{"id":"a1","level":"info","msg":"connected"}', { is: 'log' }],
  ["{'id': 7, 'ok': None}", { is: 'log', resembles: 7 }],
])('reads the line %s', (text, expected) => expect(parseProgramLine(text)).toMatchObject(expected));
