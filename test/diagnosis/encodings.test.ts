import { describe, expect, it } from 'vitest';
import { createValueFinder } from '../../diagnosis/io/encodings.ts';

const findEncodings = (value: string | number, bytes: string): string[] =>
  createValueFinder(value)(bytes).map(({ encoding }) => encoding);

describe('searching bytes for a value', () => {
  it.each([
    ['text', '{"value":7310014}'],
    ['text', '\x02\x07k37310014'],
    ['hex', '0x6F8ABE'],
    ['hex', '37333130303134'],
    ['big-endian', '\0\0\0\0\0\x6f\x8a\xbe'],
    ['big-endian', '\x03\x6f\x8a\xbe'],
    ['little-endian', '\xbe\x8a\x6f\0'],
    ['varint', '\x08\xbe\x95\xbe\x03'],
    ['zigzag varint', '\xfc\xaa\xfc\x06'],
    ['double', '\x41\x5b\xe2\xaf\x80\0\0\0'],
    ['double', '\0\0\0\x80\xaf\xe2\x5b\x41'],
  ])('finds it once as %s in %j, and not the next number', (encoding, bytes) => {
    expect(findEncodings(7310014, bytes)).toEqual([encoding]);
    expect(findEncodings(7310015, bytes)).toEqual([]);
  });

  it.each(['', '=', 'v=', 'a long prefix, v='])('finds it in base64 after %j, and not the next number', (prefix) => {
    const bytes = `{"v":"${btoa(`${prefix}7310014`)}"}`;
    expect(findEncodings(7310014, bytes)).toEqual(['base64']);
    expect(findEncodings(7310015, bytes)).toEqual([]);
  });

  it('finds a short value in base64, but not in the words of a plain request', () => {
    const request =
      'GET /r/k9 HTTP/1.1\r\nhost: 127.0.0.1:12000\r\nConnection: keep-alive\r\nsec-fetch-mode: cors\r\nNAME: MAIN';
    for (let value = 0; value < 200; value++) {
      expect(findEncodings(value, request)).not.toContain('base64');
      for (const prefix of ['', 'v=']) expect(findEncodings(value, `"${btoa(prefix + value)}"`)).toContain('base64');
    }
  });

  it('does not take a part of a longer number for it', () => {
    expect(findEncodings(7310014, `17310014 73100140 ${btoa('73100140')}`)).toEqual([]);
    expect(findEncodings('k1', 'k16')).toEqual([]);
  });
});

it("does not take a part of an address, or HTTP's version, for a value", () => {
  const request = 'PUT /k HTTP/1.1\r\nHost: 10.77.0.1:8000\r\n\r\n1';
  expect(createValueFinder(1)(request).map(({ from }) => from)).toEqual([request.length - 1]);
  expect(createValueFinder('10.77.0.1')(request)).toHaveLength(1);
});
