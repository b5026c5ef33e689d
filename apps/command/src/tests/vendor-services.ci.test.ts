import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { issue } from '@lic/common/src/testing/test-certificates.ts';
import { askHttp } from '@lic/support/http-client';
import { LicProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it, onTestFinished, vi } from 'vitest';
import { lic } from '../testing/lic.ts';

/** The headers of a balancer's own connections: version 2 with addresses and padding, as AWS sends it, and version 1. */
const ownHeaders = [
  Buffer.concat([
    Buffer.from('\r\n\r\n\0\r\nQUIT\n'),
    Buffer.of(0x20, 0x11, 0, 27, 192, 0, 2, 1, 192, 0, 2, 2, 200, 0, 29, 20, 4, 0, 12),
    Buffer.alloc(12),
  ]),
  'PROXY UNKNOWN\r\n',
];

async function statusAfter(header: Buffer | string, url: string, localAddress: string): Promise<string | undefined> {
  const { port, pathname } = new URL(url);
  const socket = connect({ host: '127.0.0.1', port: Number(port), localAddress });
  const request = `GET ${pathname} HTTP/1.1\r\nHost: seats\r\nConnection: close\r\n\r\n`;
  socket.write(Buffer.concat([Buffer.from(header), Buffer.from(request)]));
  return (await text(socket)).split(' ')[1];
}

it("an office and a hosting process report their certificate, and the process its place and a balancer's checks", async () => {
  await using directory = await TemporaryDirectory.make();
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('LIC_OFFICE', directory.at('office'));
  vi.stubEnv('LIC_HOSTING_DATA', directory.at('seats'));
  await lic('office', 'init', '--vendor', 'acme');
  await lic('keygen', '-o', directory.path);
  const { cert, key } = issue('127.0.0.1', { untilDays: 7 });
  writeFileSync(directory.at('tls.pem'), cert + key);
  writeFileSync(directory.at('secret'), `lic-hosting-1-${'5a'.repeat(32)}`);
  const tls = ['--tls-cert', directory.at('tls.pem'), '--tls-key', directory.at('tls.pem')];
  const common = [...tls, '--listen', '127.0.0.1:0', '--json'];
  await using office = new LicProcess(
    'office',
    'serve',
    '-k',
    directory.at('vendor.key'),
    ...common,
    '--metrics-listen',
    '127.0.0.1:0',
  );
  const { url, metricsUrl } = JSON.parse(await office.line('"ready"'));
  await using hosting = new LicProcess(
    ...['hosting', 'serve', '--office-url', url, '--secret', directory.at('secret'), ...common],
    ...['--http-listen', '127.0.0.1:0', '--trusted-proxy', '127.0.0.2'],
  );
  const { httpUrl, data } = JSON.parse(await hosting.line('"ready"'));
  expect(data).toBe(directory.at('seats'));

  for (const header of ownHeaders) {
    expect(await statusAfter(header, `${httpUrl}/health`, '127.0.0.2')).toBe('200');
    expect(await statusAfter(header, `${httpUrl}/health`, '127.0.0.1')).toBe('400');
  }
  expect(await statusAfter('', `${httpUrl}/health`, '127.0.0.2')).toBe('200');
  expect(await statusAfter('PROXY TCP4 127.0.0.1 127.0.0.1 1 2\r\n', `${httpUrl}/metrics`, '127.0.0.2')).toBe('403');

  const series = `certificate_expiry_timestamp_seconds ${Date.parse(new X509Certificate(cert).validTo) / 1_000}\n`;
  expect((await askHttp(`${url}/metrics`, { ca: Buffer.from(cert) })).status).toBe(403);
  expect((await askHttp(metricsUrl)).body).toContain(`lic_office_${series}`);
  expect((await askHttp(`${httpUrl}/metrics`)).body).toContain(`lic_hosting_${series}`);
  await office.line('CERTIFICATE_ENDING');
  await hosting.line('CERTIFICATE_ENDING');
});
