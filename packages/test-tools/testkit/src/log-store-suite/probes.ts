import type { CapabilityProbes } from '../suite/manifest.ts';
import type { LogStoreCapability, LogStoreSubject, WithSubject } from './log-store-subject.ts';
import { chunks, entry, meta, outcome } from './samples.ts';

/** Probes that detect each capability: the subject has the function, and the function works. */
export function logStoreProbes(withSubject: WithSubject): CapabilityProbes<LogStoreCapability> {
  return {
    crash: withSubject(async ({ makeStore, crash }: LogStoreSubject) => {
      if (crash === undefined) return false;
      await makeStore().open();
      await crash();
      // If the process were still alive, its store would still hold the lock.
      return (await outcome(makeStore().open())) === 'resolved';
    }),
    faults: withSubject(async ({ makeStore, failNext }: LogStoreSubject) => {
      if (failNext === undefined) return false;
      const store = makeStore();
      await store.open();
      failNext('STORE_FULL');
      const found = await outcome(store.write({ entries: [entry(1)] }));
      await store.close();
      return found === 'STORE_FULL';
    }),
    damage: withSubject(async ({ makeStore, damageLog, damageSnapshot }: LogStoreSubject) => {
      if (damageLog === undefined || damageSnapshot === undefined) return false;
      const store = makeStore();
      await store.open();
      for (let index = 1; index <= 20; index++) await store.write({ entries: [entry(index)] });
      await store.saveSnapshot(meta(1), chunks());
      await store.close();
      await damageLog();
      const { damage } = await store.open();
      await store.close();
      await damageSnapshot();
      const { snapshot } = await store.open();
      await store.close();
      return damage !== undefined && snapshot === undefined;
    }),
  };
}
