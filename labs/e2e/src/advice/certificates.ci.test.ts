// Real `lic serve` processes that check each other's certificates, which an issuing CA has signed.
import { writeFile } from 'node:fs/promises';
import { lic } from '@lic/command/src/testing/lic.ts';
import { issue, type TestCertificate } from '@lic/common/src/testing/test-certificates.ts';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { follow, printedNotices, type Terminal } from './follow.ts';

const timeout = 120_000;
const root = issue('Example Root');
const issuing = issue('Example Issuing CA', { by: root });
const own = issue('127.0.0.1', { by: issuing });
let files: TemporaryDirectory;
let triad: TriadUnderTest;

const configOf = (rank: number): string => triad.servers[rank - 1]?.config ?? '';
/** All servers name the same files, but each has the contents that it has read last. */
const install = (...chain: readonly TestCertificate[]) =>
  writeFile(files.at('cert.pem'), chain.map(({ cert }) => cert).join(''));
const installValid = () => install(own, issuing);

/** A terminal on the machine of one server. */
const terminalAt = (rank: number): Terminal => ({
  lic: (...args) => lic(...args, ...(args[0] === 'serve' ? ['-c', configOf(rank)] : ['--dir', triad.triadPath])),
  until,
});

const untilStatus = (text: RegExp) =>
  until(String(text), async () => text.test((await terminalAt(1).lic('status')).stdout));

async function restart(rank: number): Promise<void> {
  await triad.stopServer(rank);
  triad.startServer(rank);
}

beforeAll(async () => {
  files = await TemporaryDirectory.make();
  const tls = { cert: files.at('cert.pem'), key: files.at('key.pem'), ca: files.at('ca.pem') };
  await Promise.all([installValid(), writeFile(tls.key, own.key), writeFile(tls.ca, root.cert)]);
  const features = [{ name: 'compare', version: '1.0', count: 1 }];
  triad = await TriadUnderTest.startServers({ features, scheme: 'tls', settings: { tls, failback: 'sticky' } });
}, timeout);
afterAll(async () => {
  await triad[Symbol.asyncDispose]();
  await files[Symbol.asyncDispose]();
});

it('an expired issuing CA fails the check and degrades the triad, although all links are up', { timeout }, async () => {
  const terminal = terminalAt(2);
  await install(own, issue(issuing.name, { by: root, untilDays: -1 }));
  expect(await terminal.lic('serve', '--check')).toMatchObject({
    code: 2,
    stdout: expect.stringMatching(/^error +tls +The CA certificate "Example Issuing CA" in `tls.cert` .* has expired/m),
  });
  expect(await terminal.lic('serve', '--reread')).toMatchObject({ code: 0 });
  await untilStatus(/^Degraded: .*Example Issuing CA/s);
  await follow(terminal, 'CERTIFICATE_ENDING', { 'lic serve --reread': { before: installValid } });
  await untilStatus(/^In sync/);
  expect(await terminal.lic('serve', '--check')).toMatchObject({ code: 0 });
});

it('a certificate without its chain degrades the triad, although its server has links', { timeout }, async () => {
  await install(own);
  await restart(3);
  await untilStatus(/^Degraded: .*secondary-2: The server's certificate at tls:\S+ was rejected \(unable to verify/s);
  await follow(terminalAt(3), 'CERTIFICATE_REFUSED', { 'lic serve --reread': { before: installValid } });
  await untilStatus(/^In sync/);
});

it('servers that refuse each other say so, and nobody is told to start them', { timeout }, async () => {
  const terminal = terminalAt(3);
  if ((await triad.healthyLeader()) !== 1) expect(await terminal.lic('transfer', '1')).toMatchObject({ code: 0 });
  await install(own);
  expect(await terminalAt(2).lic('serve', '--reread')).toMatchObject({ code: 0 });
  await restart(3);
  await untilStatus(
    /^Degraded: .*The server is not connected to secondary-.\. The certificate at tls:\S+ was rejected/s,
  );
  await follow(terminal, 'LINK_DOWN', { 'lic serve --reread': { before: installValid } });

  await install(own);
  expect(await terminalAt(1).lic('serve', '--reread')).toMatchObject({ code: 0 });
  await restart(3);
  await untilStatus(/secondary-2: The server does not answer\. The certificate at tls:\S+ was rejected/);
  expect(String(await printedNotices(terminal, 'SERVER_LOST'))).not.toContain('Start the server');
  await follow(terminal, 'SERVER_LOST', { 'lic serve --reread': { before: installValid } });
});
