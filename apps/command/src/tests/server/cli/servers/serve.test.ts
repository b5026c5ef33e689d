import { once } from 'node:events';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { LicProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { lic } from '../../../../testing/lic.ts';
import { serverDirectory } from '../../../../testing/server-directory.ts';

const timeout = 120_000;

/** The fingerprint of the certificate that a server shows. */
async function certificateAt(address: string): Promise<string> {
  const { hostname: host, port } = new URL(address.replace(/^\w+:/, 'https:'));
  const socket = await new Promise<TLSSocket>((resolve, reject) => {
    const opened = connect({ host, port: Number(port), rejectUnauthorized: false }, () => resolve(opened));
    opened.on('error', reject);
  });
  const { fingerprint256 } = socket.getPeerCertificate();
  socket.destroy();
  return fingerprint256;
}

it('reloads token, certificate and log level on SIGHUP, and keeps running', { tags: 'slow', timeout }, async () => {
  const { directory, configure } = await serverDirectory();
  await using _ = directory;
  await using server = new LicProcess('serve', '-c', directory.at('lic.json'), '--new', '--json');
  const { addresses } = JSON.parse(await server.line('"ready"')) as { addresses: [string, string] };
  const [address] = addresses;
  await server.line('in control');
  const ask = (token: string) =>
    lic('time', '--servers', address, '--vendor-key', directory.at('vendor', 'vendor.pub'), '--token-file', token);
  const certificates = () => Promise.all(addresses.map(certificateAt));
  const [before] = await certificates();
  await writeFile(directory.at('old.token'), await readFile(directory.at('data', 'admin.token')));
  expect((await ask(directory.at('old.token'))).code).toBe(0);

  await writeFile(directory.at('data', 'admin.token'), 'another-token-by-hand\n');
  await rm(directory.at('data', 'tls.pem'));
  await configure('warn', { lease: '90s', failbackAfter: '90s' });
  server.signal('SIGHUP');
  expect(await server.line('require a restart')).toContain('"keys":["failbackAfter"]');
  const [renewed, ofWebSockets] = await certificates();
  expect(renewed).not.toBe(before);
  expect(ofWebSockets).toBe(renewed);
  expect((await ask(directory.at('old.token'))).stderr).toContain('UNAUTHORIZED');
  expect((await ask(directory.at('data', 'admin.token'))).code).toBe(0);

  await configure('warn', { tls: { cert: 'missing.pem', key: 'missing.key' } });
  const refused = await lic('serve', '--reread', '-c', directory.at('lic.json'));
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringMatching(/was not reloaded.*missing\.pem/s) });
  server.lines.length = 0;

  await writeFile(directory.at('lic.json'), 'license: [');
  server.signal('SIGHUP');
  await server.line('the previous one stays active');
  expect(await server.stop('SIGTERM')).toBe(0);
  // This line has the level info, which is no longer logged.
  expect(server.lines.some((line) => line.includes('"stopped"'))).toBe(false);
});

it('prints the reason for a failed start first and last, and exits with 2', { tags: 'slow', timeout }, async () => {
  const { directory, configure } = await serverDirectory();
  await using _ = directory;
  await rm(directory.at('a.lic'));
  const missing = new LicProcess('serve', '-c', directory.at('lic.json'));
  expect(await missing.ended()).toBe(2);
  expect(missing.lines.join('\n')).toMatch(/^lic: .*\n {2}license: .*a\.lic.*no such file\. \(CONFIG_INVALID\)$/);
  // A recursive mkdir never returns there.
  await configure('info', {
    data: process.platform === 'linux' ? '/proc/nowhere/data' : directory.at('a.txt', 'data'),
  });
  await writeFile(directory.at('a.txt'), '');
  const nowhere = new LicProcess('serve', '-c', directory.at('lic.json'));
  expect(await nowhere.ended()).toBe(2);
  expect(nowhere.lines.join('\n')).toContain('data: got');
});

it('lic borrow that is interrupted says so, without a stack trace', { tags: 'slow', timeout }, async () => {
  await using directory = await TemporaryDirectory.make();
  await mkdir(directory.at('vendor'));
  await lic('keygen', '-o', directory.at('vendor'));
  await using silent = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const { port } = silent.address() as AddressInfo;
  const to = ['--servers', `tcp://127.0.0.1:${port}`, '--vendor-key', directory.at('vendor', 'vendor.pub')];
  await using borrow = new LicProcess('borrow', 'cad', '--for', '1h', '--file', directory.at('b', 'cad.borrow'), ...to);
  await once(silent, 'connection');
  expect(await borrow.stop('SIGTERM')).toBe(1);
  expect(borrow.lines).toEqual([expect.stringMatching(/INTERRUPTED: SIGTERM/)]);
});
