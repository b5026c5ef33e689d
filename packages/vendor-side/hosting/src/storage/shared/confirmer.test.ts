import { silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { MemoryDatabase } from '../testing/memory-database.ts';
import { Confirmer } from './confirmer.ts';
import { sharedLimits } from './shared-limits.ts';
import { Tenures } from './tenures.ts';

it('does not confirm a read by a write that began before it, since the primary may be deposed in between', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('process');
  const database = new MemoryDatabase(world);
  const store = database.connect(runtime);
  const confirmer = new Confirmer({
    runtime,
    store,
    logger: silentLogger,
    tenures: new Tenures(),
    ledgerVersionMax: 1,
  });
  await Promise.all([confirmer.start(), world.run({ forMs: 100 })]);

  const earlier = confirmer.confirmReads();
  let later: Promise<boolean> | undefined;
  const confirm = store.confirm.bind(store);
  store.confirm = async (request) => {
    const committed = await confirm(request);
    database.deposePrimary([runtime], Number.POSITIVE_INFINITY);
    later = confirmer.confirmReads();
    return committed;
  };
  await world.run({ forMs: sharedLimits.confirmEveryMs + sharedLimits.confirmReadsMsMax });
  expect({ earlier: await earlier, later: await later }).toEqual({ earlier: true, later: false });
});
