import { readFile, writeFile } from 'node:fs/promises';
import { hostHere } from '@lic/client/node';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { loadOrMakeIdentity, makeVendorKey } from '@lic/common/src/keys/key-files.ts';
import { silentLogger } from '@lic/interfaces';
import { composeServer } from '@lic/server/src/daemon/serve.ts';
import type { Server } from '@lic/server-app';
import { LicProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';

const { hostId } = await hostHere();
const timeout = 120_000;

/** A machine with one identity key. Each of its servers has a data directory and a port of its own. */
async function machine() {
  const directory = await TemporaryDirectory.make();
  const { publicKey: vendorKey } = await makeVendorKey(directory.at('vendor'), 'Ed25519');
  const { publicKey: key } = await loadOrMakeIdentity(directory.path);
  const servers: Server[] = [];
  const sign = async (name: string, { vendor = 'acme', isBound = true } = {}): Promise<void> => {
    const server = { rank: 1, name: 'only', address: 'tcp://127.0.0.1:1', key, ...(isBound && { hostId }) };
    const features = [{ name: 'compare', version: '1.0', count: 2 }];
    const terms = directory.at('terms.json');
    await writeFile(terms, JSON.stringify({ vendor, licensee: 'Test', servers: [server], features }));
    await lic('sign', terms, '-k', directory.at('vendor', 'vendor.key'), '-o', directory.at(`${name}.lic`));
  };
  const configure = async (name: string, terms?: Parameters<typeof sign>[1]): Promise<string> => {
    await sign(name, terms);
    const config = { license: `${name}.lic`, vendorKey, identity: 'identity.key', data: name };
    await writeFile(directory.at(`${name}.json`), JSON.stringify({ ...config, listen: ['tcp://127.0.0.1:0'] }));
    return directory.at(`${name}.json`);
  };
  const start = async (config: string): Promise<Server> => {
    const server = await composeServer(await readServerConfig(config), { isNew: true, logger: silentLogger });
    servers.push(server);
    await server.start();
    return server;
  };
  const dispose = async (): Promise<void> => {
    await Promise.all(servers.map((server) => server.stop({ handover: false })));
    await directory[Symbol.asyncDispose]();
  };
  return { directory, vendorKey, sign, configure, start, [Symbol.asyncDispose]: dispose };
}

describe.skipIf(hostId === undefined)('an identity that the license binds to this machine', { timeout }, () => {
  it('serves once, whatever the ports and data directories, until its process is killed', {
    tags: 'guarantee',
  }, async () => {
    await using site = await machine();
    await using first = new LicProcess('serve', '-c', await site.configure('first'), '--new', '--json');
    await first.line('"ready"');
    const second = await site.configure('second');
    await expect(site.start(second)).rejects.toMatchObject({ code: 'IDENTITY_IN_USE' });
    await first.stop('SIGKILL');
    const server = await site.start(second);
    await server.stop();
    await site.start(second);
  });

  it('serves another vendor too, and a license that is not bound; but a bound one is not loaded there', {
    tags: 'slow',
  }, async () => {
    await using site = await machine();
    await site.start(await site.configure('bound'));
    await site.start(await site.configure('globex', { vendor: 'globex' }));
    const unbound = await site.start(await site.configure('unbound', { isBound: false }));
    await expect.poll(() => unbound.inspect().ledger.summary().isOpen, { timeout }).toBe(true);
    await site.sign('renewed');
    const to = ['--servers', ...unbound.addresses, '--vendor-key', site.vendorKey];
    const token = ['--token-file', site.directory.at('unbound', 'admin.token')];
    const { code, stderr } = await lic('reload', site.directory.at('renewed.lic'), ...to, ...token);
    expect([code, stderr]).toEqual([1, expect.stringContaining("already using that server's identity key")]);
    expect(unbound.inspect().ledger.licenseText()).toBe(await readFile(site.directory.at('unbound.lic'), 'utf8'));
  });
});
