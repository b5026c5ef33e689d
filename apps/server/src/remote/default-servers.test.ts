import { writeFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { defaultServers } from './default-servers.ts';

const triad = ['tcp://127.0.0.1:7411', 'tcp://127.0.0.1:7421', 'tcp://127.0.0.1:7431'];

it.each([
  ['tls://0.0.0.0:7411', ['tls://127.0.0.1:7411']],
  ['tls://[::]:7411', ['tls://127.0.0.1:7411']],
  ['tls://10.0.0.0:7411', ['tls://10.0.0.0:7411']],
  ['tcp://0.0.0.0:7411', triad],
  ['tls://0.0.0.0:7511', triad],
  ['no address', triad],
])('beside a licensed server that listens at %s, commands ask %j', async (address, expected) => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('config.yaml');
  const files = { license: 'license.lic', vendorKey: 'vendor.pub', identity: 'identity.key', data: 'data' };
  await writeFile(path, JSON.stringify({ ...files, listen: [address] }));
  expect(await defaultServers(path)).toEqual(triad);
  await writeFile(directory.at('license.lic'), '');
  expect(await defaultServers(path)).toEqual(expected);
});
