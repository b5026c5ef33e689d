import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ed25519Scheme, signLicense } from '@lic/core';
import type { AdminRequest } from '@lic/protocol';
import { pulledPath } from '@lic/server/src/daemon/pulled-license.ts';
import { vendorDecisionPath } from '@lic/server/src/daemon/vendor-decision.ts';
import type { SetupRecord } from '@lic/server/src/site/local-site.ts';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it, onTestFinished } from 'vitest';
import type { OwnServer } from './own-server.ts';
import { pullLicense } from './pull-license.ts';

const generate = () => ed25519Scheme.generate();
const [knownKey, newKey] = await Promise.all([generate(), generate()]);
const [own, second, third, newcomer] = await Promise.all([generate(), generate(), generate(), generate()]);

/** The license of a triad with these identities, issued on this day of January. */
function licenseOf(identities: readonly { readonly publicKey: string }[], privateKeyPem: string, day: number) {
  const servers = identities.map(({ publicKey: key }, at) => {
    const rank = at + 1;
    return { rank, name: `lic${rank}`, address: `tls://lic${rank}.example:7411`, key };
  });
  const terms = { vendor: 'acme', licensee: 'Ex', servers, features: [{ name: 'cad', version: '1', count: 5 }] };
  return signLicense({ terms, privateKeyPem, id: `L-${day}`, issuedAt: `2020-01-0${day}T00:00:00Z` });
}

/** A server of a triad that has only `knownKey`. It answers queries, and must not be asked to load anything. */
async function triadServer(data: string): Promise<OwnServer> {
  const results: Partial<Record<AdminRequest['verb'], object>> = {
    licenseFiles: { files: [{ text: await licenseOf([own, second, third], knownKey.privateKeyPem, 1) }] },
    time: { agreed: '2020-02-01T00:00:00Z' },
  };
  const server: Partial<Record<keyof OwnServer, unknown>> = {
    config: { data },
    identity: own,
    vendorKeys: [knownKey.publicKey],
    commandLine: (...words: string[]) => words.join(' '),
    async ask({ verb }: AdminRequest) {
      expect(Object.keys(results)).toContain(verb);
      return { message: '', result: results[verb] };
    },
  };
  return server as OwnServer;
}

/** Starts a service that answers each pull with this license, and resolves to its URL. */
async function vendorWith(license: string): Promise<string> {
  const service = createServer((request, response) => {
    request.resume();
    response
      .writeHead(200, { 'content-type': 'application/json', connection: 'close' })
      .end(JSON.stringify({ license }));
  });
  await once(service.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void service.close());
  return `http://127.0.0.1:${(service.address() as AddressInfo).port}`;
}

it.for([
  ['the same servers', [own, second, third]],
  ['a new server, which it does not advise to admit', [own, second, newcomer]],
] as const)('holds back a file with an unknown vendor key and %s', async ([, identities]) => {
  await using data = await TemporaryDirectory.make();
  const license = await licenseOf(identities, newKey.privateKeyPem, 2);
  const record = { url: await vendorWith(license), customer: 'ex' } as SetupRecord;

  await expect(pullLicense(await triadServer(data.path), 'acme', record)).rejects.toMatchObject({
    code: 'NOT_CONFIRMED',
    message: expect.stringContaining('saved, but not loaded. The new license is signed with a different vendor key.'),
  });
  expect(await readFile(pulledPath(data.path), 'utf8')).toBe(license);
  expect(existsSync(vendorDecisionPath(data.path))).toBe(false);
});

it('says so if the server still waits to join', async () => {
  const server = Object.assign(await triadServer('unused'), { ask: async () => ({ result: { files: [] } }) });
  await expect(pullLicense(server, 'acme', {} as SetupRecord)).rejects.toMatchObject({ code: 'NOT_READY' });
});
