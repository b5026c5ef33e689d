// Products in processes of their own, on the built packages, because a process reads its trust store once.
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { execFileAsync } from '@lic/support/children';
import { inRepository } from '@lic/support/repository';
import { expect, it, vi } from 'vitest';
import { vendor } from './desktop.ts';
import { desktopWithKey, listening } from './key-service.ts';

const product = `
  import { text } from 'node:stream/consumers';
  import { createClient } from '@lic/client/node';
  import { httpProxy, tls } from '@lic/transport-tcp';
  const { key, proxy, transportProxy, ...options } = JSON.parse(process.argv[1]);
  const transports = [tls({ proxy: httpProxy(transportProxy) })];
  const client = createClient({ ...options, transports, proxy: httpProxy(proxy) });
  if (key) console.log(await client.activate(key).then(({ licensee }) => licensee, ({ code, message }) => code + message));
  else await client.withLicense('cad', () => text(process.stdin));`;

function start(options: object, variables: object = {}) {
  const args = [
    '--input-type=module',
    '-e',
    product,
    JSON.stringify({ vendor: 'acme', vendorKey: vendor.publicKey, ...options }),
  ];
  return execFileAsync(process.execPath, args, {
    cwd: inRepository('apps/server'),
    env: { ...process.env, ...variables },
  });
}

const run = async (options: object, variables?: object): Promise<string> =>
  (await start(options, variables)).stdout.trim();

async function httpsFront(
  host: string,
  { forward, write }: { forward: RequestListener; write(name: string, text: string): string },
) {
  const certificate = await makeCertificate([host], Date.now());
  const server = createHttpsServer(certificate, forward);
  return { server, port: await listening(server), authority: write(`${host}.pem`, certificate.cert) };
}

it("a product sends its key only to a certificate that the system's or Node's store vouches for", async () => {
  const desk = await desktopWithKey();
  const [right, wrong] = [await httpsFront('127.0.0.1', desk), await httpsFront('other.invalid', desk)];
  const heard = vi.fn();
  for (const { server } of [right, wrong]) server.on('request', heard);
  const at = ({ port }: typeof right) => ({ activation: `https://127.0.0.1:${port}`, key: desk.key });
  expect(await run(at(right), { NODE_TLS_REJECT_UNAUTHORIZED: '0' })).toMatch(
    /^ACTIVATION_UNAVAILABLE.*self-signed(?!.*Node).*sign in with a browser/,
  );
  expect(await run(at(wrong), { SSL_CERT_FILE: wrong.authority })).toMatch(/^ACTIVATION_UNAVAILABLE.*does not match/);
  expect(heard).not.toHaveBeenCalled();
  expect(await run(at(right), { SSL_CERT_FILE: right.authority })).toBe('Ann');
  const ignored = {
    NODE_USE_ENV_PROXY: '1',
    HTTPS_PROXY: desk.activation,
    HTTP_PROXY: desk.activation,
    NO_PROXY: '',
    no_proxy: '',
  };
  expect(await run(at(right), { NODE_EXTRA_CA_CERTS: right.authority, ...ignored })).toBe('Ann');
});

it("a product reaches the vendor through its transport's proxy, or through another", async () => {
  const desk = await desktopWithKey();
  const { server, port, authority } = await httpsFront('keys.invalid', desk);
  const seen = new Set<unknown>();
  server.on('request', ({ headers, socket }) => seen.add(`${headers.host} ${(socket as TLSSocket).servername}`));
  const proxyPort = await listening(
    createServer().on('connect', ({ url, headers }, near) => {
      seen.add(url);
      near.on('error', () => {});
      if (headers['proxy-authorization'] !== `Basic ${btoa('ann:p@ss')}`)
        return void near.end('HTTP/1.1 407 No\r\n\r\n');
      near.write('HTTP/1.1 200 OK\r\n\r\n');
      near.pipe(connect(port, '127.0.0.1').on('error', () => near.destroy())).pipe(near);
    }),
  );
  const [good, bad] = ['p%40ss', 'secret'].map((password) => `http://ann:${password}@127.0.0.1:${proxyPort}`);
  const activate = (options: object) =>
    run({ activation: 'https://keys.invalid', key: desk.key, ...options }, { SSL_CERT_FILE: authority });
  expect(await activate({ transportProxy: good })).toBe('Ann');
  expect(await activate({ transportProxy: bad, proxy: good })).toBe('Ann');
  expect([...seen]).toEqual(['keys.invalid:443', 'keys.invalid keys.invalid']);
  expect(await activate({ proxy: bad })).toMatch(/^(?!.*secret)ACTIVATION_UNAVAILABLE.*status 407/);
  expect(await activate({ proxy: good, activation: 'https://other.invalid' })).toContain('does not match');
});

it('a product that never closes its client exits while the service hangs', async () => {
  const desk = await desktopWithKey({ now: () => Date.now() - 3 * 86_400_000 });
  await run({ activation: desk.activation, key: desk.key });
  const { server, port, authority } = await httpsFront('127.0.0.1', { ...desk, forward: () => {} });
  const running = start({ activation: `https://127.0.0.1:${port}` }, { SSL_CERT_FILE: authority, LIC_LOG: 'stderr' });
  await once(server, 'request');
  running.child.stdin?.end();
  // A product that had waited for the request's limit would have logged the failure.
  expect((await running).stderr).toMatch(/^(?!.*could not be refreshed).*checkout granted/s);
});
