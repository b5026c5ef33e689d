import { readdir } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { create } from 'tar';
import { writeHosted } from './hosted/write-hosted.ts';
import type { SampledRelease } from './releases.ts';
import { archiveOf } from './sample.ts';
import { writeShop } from './shop/write-shop.ts';
import { storeKinds } from './stores.ts';
import { writeIncidents } from './write-incidents.ts';
import { writeOffice } from './write-office.ts';
import { writeSales } from './write-sales.ts';
import { writeTriad } from './write-triad.ts';

/** Lets the programs of the working tree store each kind of data, and writes the archive of the release's sample. */
export async function writeSample(release: SampledRelease): Promise<void> {
  await using sample = await TemporaryDirectory.make();
  await writeTriad(sample.path);
  await writeIncidents(sample.at('incidents'));
  await writeOffice(sample.at('office'));
  await writeSales(sample.at('sales'));
  for (const kind of storeKinds) {
    await writeShop(kind, sample.at('shop', kind));
    await writeHosted(kind, sample.at('hosted', kind));
  }
  // A portable archive doesn't name the writer's account.
  const options = { file: archiveOf(release), cwd: sample.path, gzip: { level: 9 }, portable: true, mtime: new Date() };
  await create(options, await readdir(sample.path));
}
