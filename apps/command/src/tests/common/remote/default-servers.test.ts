import { readFile, rm, writeFile } from 'node:fs/promises';
import { configuredTriad } from '@lic/common/src/remote/default-servers.ts';
import { expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';

it.each([
  ['tls://0.0.0.0:7411', ['tls://127.0.0.1:7411']],
  ['tls://[::]:7411', ['tls://127.0.0.1:7411']],
  ['tls://10.0.0.0:7411', ['tls://10.0.0.0:7411']],
  ['tcp://0.0.0.0:7411', ['tcp://127.0.0.1:7411']],
  ['tls://0.0.0.0:7511', ['tls://127.0.0.1:7511']],
  ['no address', ['tls://lic1:7411']],
])(
  'beside a licensed server that listens at %s, commands ask %j and the others',
  { tags: 'slow' },
  async (address, own) => {
    await using site = await InProcessTriad.unconfigured();
    const path = site.at(1, 'config.yaml');
    const servers = site.ranks.map((rank) => ({ name: `lic${rank}`, addresses: [`tls://lic${rank}:7411`] }));
    const files = { license: 'license.lic', vendorKey: site.vendorKey, identity: 'identity.key', data: 'data' };
    await writeFile(path, JSON.stringify({ ...files, servers, listen: [address] }));
    await expect(configuredTriad(path)).rejects.toThrow("or its license can't be used");
    await writeFile(site.at(1, 'license.lic'), await readFile(site.folder.at('acme.lic')));
    const asked = async () => (await configuredTriad(path))?.servers.map((server) => server.address);
    expect(await asked()).toEqual([...own, 'tls://lic2:7411', 'tls://lic3:7411']);
    expect((await configuredTriad(path))?.vendorKey).toBe(site.vendorKey);
    // Ordinary users can't read the key.
    await rm(site.at(1, 'identity.key'));
    expect(await asked()).toEqual([...new Set([...own, ...servers.flatMap(({ addresses }) => addresses)])]);
  },
);
