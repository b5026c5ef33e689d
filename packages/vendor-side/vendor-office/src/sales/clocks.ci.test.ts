import { describe, onTestFinished } from 'vitest';
import { checkedOffice, products, SampleOffice, vendorKey } from '../testing/sample-office.ts';
import { testSkewedClocks } from '../testing/skewed-clocks.ts';
import { Activations } from './activations.ts';

describe('processes with different clocks, in a store that has a clock', () => {
  testSkewedClocks(async () => {
    const sample = await SampleOffice.make();
    onTestFinished(() => sample[Symbol.asyncDispose]());
    return {
      nowMs: sample.nowMs,
      setRules: (activation) => sample.sell(products, { activation }),
      serve(skewMs) {
        const runtime = { ...sample.office.store.runtime, now: () => sample.nowMs + skewMs };
        const office = checkedOffice(sample.directory.path, { runtime });
        // The directory stands in for a database, which has a clock and allows several services.
        office.store.sharedTimeMs = async () => sample.nowMs;
        office.store.serve = async () => async () => undefined;
        return Activations.open(office, { signers: [vendorKey.privateKeyPem] });
      },
    };
  });
});
