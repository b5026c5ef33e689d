import { Office } from '../office/office.ts';
import { MemoryStore } from './memory-store.ts';
import { products, SampleOffice } from './sample-office.ts';

/** A sample office whose store is in memory, with these settings in its catalog. */
export async function memoryOffice(settings: object = {}): Promise<SampleOffice> {
  const sample = await SampleOffice.make({ isMigrated: false });
  const { store, secretPath } = sample.office;
  sample.office = new Office(new MemoryStore(store.runtime), { secret: secretPath });
  await store.close();
  await sample.sell(products, settings);
  await sample.office.migrate();
  return sample;
}
