import type { Buffer } from 'node:buffer';
import { isIP } from 'node:net';
import { limits } from '@lic/overload';
import { canonicalIp } from './ip-address.ts';

/** The client that a proxy has named. The port is 0 if it is unknown. */
export interface ForwardedClient {
  readonly address: string;
  readonly port: number;
}

/** What the first bytes of a connection are. A header without a client is that of the proxy's own connection. */
export type ProxyHeader =
  | { readonly kind: 'header'; readonly bytes: number; readonly client?: ForwardedClient }
  | { readonly kind: 'invalid'; readonly why: string }
  | { readonly kind: 'absent' | 'incomplete' };

const v1Signature = 'PROXY ';
const v1BytesMax = 107;
const v2Signature = '\r\n\r\n\0\r\nQUIT\n';
const v2FixedBytes = 16;
const v2Commands = { local: 0x20, proxy: 0x21 };
/** The size of an address, by the header's byte for family and transport: TCP over IPv4, and over IPv6. */
const v2AddressBytes: Readonly<Record<number, number>> = { 17: 4, 33: 16 };

const invalid = (why: string): ProxyHeader => ({ kind: 'invalid', why });

/**
 * Parses the header of the PROXY protocol, version 1 or 2, at the start of `bytes` (HAProxy's proxy-protocol.txt, 2.1
 * and 2.2). No frame of lic, TLS handshake or valid HTTP request begins like one.
 */
export function parseProxyHeader(bytes: Buffer): ProxyHeader {
  const start = bytes.toString('latin1', 0, v1BytesMax);
  if (start.startsWith(v1Signature)) return parseV1(start);
  if (start.startsWith(v2Signature)) return parseV2(bytes);
  return { kind: v1Signature.startsWith(start) || v2Signature.startsWith(start) ? 'incomplete' : 'absent' };
}

function parseV1(start: string): ProxyHeader {
  const end = start.indexOf('\r\n');
  if (end === -1) return start.length < v1BytesMax ? { kind: 'incomplete' } : invalid('its line is too long');
  const bytes = end + 2;
  const [, protocol, source = '', destination = '', ...ports] = start.slice(0, end).split(' ');
  if (protocol === 'UNKNOWN') return { kind: 'header', bytes };
  if (protocol !== 'TCP4' && protocol !== 'TCP6') return invalid('its protocol is not TCP4, TCP6 or UNKNOWN');
  const address = canonicalIp(source);
  // The families are not compared: after a chain of proxies, nginx may name two different ones.
  if (address === undefined || isIP(destination) === 0) return invalid('it does not have two addresses');
  if (ports.length !== 2 || !ports.every((port) => /^\d{1,5}$/.test(port) && Number(port) <= 65_535))
    return invalid('it does not end with two ports');
  return { kind: 'header', bytes, client: { address, port: Number(ports[0]) } };
}

function parseV2(header: Buffer): ProxyHeader {
  if (header.length < v2FixedBytes) return { kind: 'incomplete' };
  const command = header.readUInt8(12);
  const bytes = v2FixedBytes + header.readUInt16BE(14);
  if (command !== v2Commands.local && command !== v2Commands.proxy) return invalid('its version or command is unknown');
  if (bytes > limits.connections.proxyHeaderBytesMax) return invalid(`it has ${bytes} bytes`);
  if (header.length < bytes) return { kind: 'incomplete' };
  const addressBytes = v2AddressBytes[header.readUInt8(13)];
  if (command === v2Commands.local || addressBytes === undefined) return { kind: 'header', bytes };
  const portsAt = v2FixedBytes + 2 * addressBytes;
  if (bytes < portsAt + 4) return invalid('it is too short for its addresses');
  const source = header.subarray(v2FixedBytes, v2FixedBytes + addressBytes);
  const text = addressBytes === 4 ? source.join('.') : source.toString('hex').replaceAll(/.{4}(?!$)/g, '$&:');
  return { kind: 'header', bytes, client: { address: canonicalIp(text) ?? text, port: header.readUInt16BE(portsAt) } };
}
