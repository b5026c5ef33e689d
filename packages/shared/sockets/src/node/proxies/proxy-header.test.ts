import { Buffer } from 'node:buffer';
import { isIP, SocketAddress } from 'node:net';
import { limits } from '@lic/overload';
import { generatedInput } from '@lic/testkit';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseProxyHeader } from './proxy-header.ts';

const input = generatedInput(process.env, 100);
const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');
const signature = '\r\n\r\n\0\r\nQUIT\n';

function v2(command: number, family: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([bytesOf(signature), Buffer.of(command, family, body.length >> 8, body.length & 255), body]);
}

/** A valid header of either version and family, and its client as Node writes it. */
const valid = fc
  .record({
    ip: fc.oneof(
      fc.uint8Array({ minLength: 4, maxLength: 4 }),
      fc.uint8Array({ minLength: 15, maxLength: 15, max: 2 }).map((rest) => Uint8Array.of(0x20, ...rest)),
    ),
    port: fc.nat(65_535),
    extensions: fc.option(fc.uint8Array(), { freq: 2 }),
  })
  .map(({ ip, port, extensions }) => {
    const isV4 = ip.length === 4;
    const text = isV4 ? ip.join('.') : (Buffer.from(ip).toString('hex').match(/.{4}/g) ?? []).join(':');
    const { address } = new SocketAddress({ address: text, family: isV4 ? 'ipv4' : 'ipv6' });
    const header =
      extensions === null
        ? bytesOf(`PROXY TCP${isV4 ? 4 : 6} ${text} ${isV4 ? '192.0.2.1' : '::1'} ${port} 7411\r\n`)
        : v2(0x21, isV4 ? 0x11 : 0x21, ip, ip.toReversed(), Buffer.of(port >> 8, port & 255, 0, 1), extensions);
    return { header, client: { address, port } };
  });

it('finds the client and the end of every valid header, and waits for the rest of each part of one', () => {
  fc.assert(
    fc.property(valid, fc.uint8Array(), fc.nat(), ({ header, client }, rest, cut) => {
      expect(parseProxyHeader(Buffer.concat([header, rest]))).toEqual({ kind: 'header', bytes: header.length, client });
      expect(parseProxyHeader(header.subarray(0, cut % header.length))).toEqual({ kind: 'incomplete' });
    }),
    input,
  );
});

it('never throws for a damaged header, names only valid clients, and keeps its decision when more bytes come', () => {
  const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 });
  fc.assert(
    fc.property(valid, changes, fc.uint8Array(), ({ header }, damage, rest) => {
      const bytes = Buffer.from(header);
      for (const [at, value] of damage) bytes[at % bytes.length] = value;
      const parsed = parseProxyHeader(bytes);
      if (parsed.kind !== 'incomplete') expect(parseProxyHeader(Buffer.concat([bytes, rest]))).toEqual(parsed);
      if (parsed.kind !== 'header') return;
      expect(parsed.bytes).toBeLessThanOrEqual(bytes.length);
      expect(isIP(parsed.client?.address ?? '::1')).not.toBe(0);
    }),
    input,
  );
});

it.each([
  ['UNKNOWN', bytesOf('PROXY UNKNOWN anything\r\n')],
  ['LOCAL', v2(0x20, 0x11, Buffer.alloc(12, 1))],
  ['a Unix socket', v2(0x21, 0x31, Buffer.alloc(216))],
  ['the greatest length', v2(0x21, 0, Buffer.alloc(limits.connections.proxyHeaderBytesMax - 16))],
])('a header with %s names no client', (_, header) => {
  expect(parseProxyHeader(header)).toEqual({ kind: 'header', bytes: header.length });
});

it.each([
  ['a name', bytesOf('PROXY TCP4 localhost 192.0.2.1 1 2\r\n')],
  ['a port above 65535', bytesOf('PROXY TCP4 192.0.2.7 192.0.2.1 65536 2\r\n')],
  ['a further field', bytesOf('PROXY TCP4 192.0.2.7 192.0.2.1 1 2 3\r\n')],
  ['UDP in version 1', bytesOf('PROXY UDP4 192.0.2.7 192.0.2.1 1 2\r\n')],
  ['no end of its line', bytesOf('PROXY UNKNOWN'.padEnd(107))],
  ['version 3', v2(0x31, 0x11, Buffer.alloc(12))],
  ['too few bytes for its family', v2(0x21, 0x21, Buffer.alloc(12))],
  ['too many bytes', v2(0x21, 0x11, Buffer.alloc(limits.connections.proxyHeaderBytesMax - 15)).subarray(0, 16)],
])('a header with %s is invalid', (_, header) => {
  expect(parseProxyHeader(header).kind).toBe('invalid');
});

it.each(['PO', 'PROP', 'G', '\x16', '\0', '\r\nG'])('%j is no header', (start) => {
  expect(parseProxyHeader(bytesOf(start)).kind).toBe('absent');
});
