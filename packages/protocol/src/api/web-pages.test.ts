import { describe, expect, it } from 'vitest';
import { pageRefusal } from './page-refusal.ts';
import { type PageRight, rightOfPage, type WebCaller, type WebSite } from './web-pages.ts';

const site: WebSite = {
  servers: [
    { name: 'Primary', addresses: ['tls://lic1.example.com:7411', 'wss://LIC1.example.com:7412'] },
    { name: 'second', addresses: ['wss://lic2.example.com:443', 'ws://127.0.0.1:7422', 'unix:///run/lic.sock'] },
  ],
  listen: ['ws://inner.example.com:7412'],
};

const plain = (host: string, origin?: string): WebCaller => ({
  origin,
  requested: { host, isEncrypted: false, isProxied: false },
});
const overTls = (host: string, origin?: string): WebCaller => ({
  origin,
  requested: { host, isEncrypted: true, isProxied: false },
});
const proxied = (host: string, origin?: string): WebCaller => ({
  origin,
  requested: { host, isEncrypted: false, isProxied: true },
});
const rightOf = (caller: WebCaller, ...origins: string[]): PageRight => rightOfPage(caller, { ...site, origins });

it.each<[string, WebCaller]>([
  ['a program on a WebSocket, or without a Host', {}],
  ['an IPv4 address', plain('192.0.2.1:7412')],
  ['an IPv6 address', plain('[2001:db8::1]:7412')],
  ['localhost at a forwarded port', plain('localhost:9000', 'http://localhost:9000')],
  ["the host of a server's address", plain('Lic1.Example.com.:80')],
  ["a server's name", plain('primary:7412')],
  ['the host that the server has bound', plain('inner.example.com:7412')],
  ['an alias with TLS', overTls('alias.example.com')],
  ['an alias behind a trusted proxy', proxied('alias.example.com', 'http://alias.example.com')],
  ["another server's console", overTls('lic1.example.com:7412', 'https://lic2.example.com')],
  ["another server's console at localhost", plain('127.0.0.1:7412', 'http://localhost:7422')],
  ['a library that sends the alias that it has dialled', overTls('alias:7412', 'https://alias:7412')],
  ['a library that sends the URL that it has dialled', overTls('alias:443', 'wss://alias')],
  ["a server's page through a transport that knows no host", { origin: 'https://lic1.example.com:7412' }],
])('serves %s by default', (_, caller) => {
  expect(rightOfPage(caller, site)).toBe('administer');
});

describe.each<[string, WebCaller, string]>([
  ['an unrelated page', overTls('lic1.example.com:7412', 'https://app.example.com'), 'https://app.example.com'],
  ['an unrelated page behind a trusted proxy', proxied('site', 'http://app'), 'http://app'],
  ["another port of a server's host", plain('127.0.0.1:7412', 'http://127.0.0.1:3000'), 'http://127.0.0.1:3000'],
  ['a page without TLS at the host of a TLS port', overTls('alias', 'http://alias'), 'http://alias'],
  ['the GET of a rebound page, or a program at an alias', plain('alias:7412'), 'http://alias:7412'],
  ['a rebound page, or a library at an alias', plain('alias:7412', 'http://alias:7412'), 'http://alias:7412'],
  ['a name that begins like an address', plain('127.0.0.1.example.com'), 'http://127.0.0.1.example.com'],
  ['a name that begins like localhost', plain('localhost.example.com'), 'http://localhost.example.com'],
  ['a local file', plain('127.0.0.1:7412', 'file://'), 'file://'],
  ['a desktop app', plain('127.0.0.1:7412', 'app://.'), 'app://.'],
  ['a sandboxed frame', plain('127.0.0.1:7412', 'null'), '*'],
  ['a malformed host', plain('a b'), '*'],
])('%s', (_, caller, entry) => {
  it('is refused, and told the line that admits it', () => {
    expect(rightOfPage(caller, site)).toBe('none');
    expect(rightOf(caller, 'https://other.example.com')).toBe('none');
    expect(pageRefusal(caller)).toContain(`origins: ["${entry}"]`);
    expect(rightOf(caller, entry)).not.toBe('none');
  });

  it('is admitted by "*", but as a page may not administer', () => {
    expect(rightOf(caller, '*')).toBe(caller.origin === undefined ? 'administer' : 'read');
  });
});

it('lets a listed page administer at any host, however the entry is written', () => {
  const page = plain('alias:7412', 'https://app.example.com');
  expect(rightOf(page, '*', 'HTTPS://App.example.com:443')).toBe('administer');
  expect(rightOf(plain('alias:7412', '*'), '*')).toBe('read');
  expect(rightOf(plain('alias:7412', 'null'), 'null')).toBe('none');
});

it("accepts a listed host at every server's port", () => {
  expect(rightOf(plain('alias:7422', 'http://alias:7422'), 'http://alias:7412')).toBe('administer');
});

it('quotes only the start of a long header, without its control characters', () => {
  const text = pageRefusal({ origin: `\u001b${'a'.repeat(8_000)}` });
  expect(text.length).toBeLessThan(500);
  expect(text).not.toContain('\u001b');
});
