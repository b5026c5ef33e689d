import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { loadOrMakeIdentity } from '@lic/common/src/keys/key-files.ts';
import { ed25519Scheme, signLicense } from '@lic/core';
import { freeBasePort } from '@lic/support/free-ports';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { configureMoved } from './arrive.ts';

it('configures no rank 1 without the backup of its move, since an empty server would double the seats', async () => {
  await using directory = await TemporaryDirectory.make();
  const { publicKey: vendorKey, privateKeyPem } = await ed25519Scheme.generate(new Uint8Array(32));
  const { publicKey: key } = await loadOrMakeIdentity(directory.path);
  const servers = [{ rank: 1, name: 'lic1', address: `tls://127.0.0.1:${await freeBasePort()}`, key }];
  const terms = { vendor: 'acme', licensee: 'Example', servers, features: [{ name: 'cad', version: '1', count: 1 }] };
  const license = await signLicense({ id: 'L-1', issuedAt: '2020-01-01T00:00:00.000Z', privateKeyPem, terms });
  const issued = { customer: 'example', license, vendorKey, isFirst: false };
  const task = { url: '', key: '', first: directory.at('config.yaml'), site: [] };
  await mkdir(directory.at('moving-from-hosting'));
  await writeFile(directory.at('moving-from-hosting/of-an-earlier-move.gz'), '');
  const before = await readdir(directory.path);

  const arrival = configureMoved(task, { vendor: 'acme', moveId: 'move-1', rank: 1, issued });
  await expect(arrival).rejects.toMatchObject({ code: 'RESTORE_NOT_POSSIBLE' });
  expect(await readdir(directory.path)).toEqual(before);
});
