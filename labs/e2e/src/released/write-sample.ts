import { readdir } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { create } from 'tar';
import { writeHosted } from './hosted/write-hosted.ts';
import { type Release, versionOf } from './releases.ts';
import { archiveOf } from './sample.ts';
import { writeShop } from './shop/write-shop.ts';
import { storeKinds } from './stores.ts';
import { writeOffice } from './write-office.ts';
import { writeSales } from './write-sales.ts';
import { writeTriad } from './write-triad.ts';

/** Builds the newest release, lets its programs store each kind of data, and writes the archive of its sample. */
export async function writeSample(release: Release): Promise<void> {
  const version = await versionOf(release);
  await using sample = await TemporaryDirectory.make();
  await writeTriad(version, sample.path);
  await writeOffice(version, sample.at('office'));
  await writeSales(version, sample.at('sales'));
  for (const kind of storeKinds) {
    await writeShop(version, kind, sample.at('shop', kind));
    await writeHosted(version, kind, sample.at('hosted', kind));
  }
  // A portable archive doesn't name the writer's account.
  const options = { file: archiveOf(release), cwd: sample.path, gzip: { level: 9 }, portable: true, mtime: new Date() };
  await create(options, await readdir(sample.path));
}
