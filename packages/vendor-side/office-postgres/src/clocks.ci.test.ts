import { describePostgres } from '@lic/support/testing/describe-postgres';
import { Activations, Office } from '@lic/vendor';
import { products, SampleOffice, testSkewedClocks, vendorKey } from '@lic/vendor/internal/testing/vitest';
import { onTestFinished } from 'vitest';
import { PostgresStore } from './index.ts';
import { open } from './testing/sample-store.ts';

describePostgres('processes with different clocks, in PostgreSQL', (cluster) => {
  testSkewedClocks(async () => {
    const url = await cluster().createDatabase();
    const sample = await SampleOffice.make({ openStore: (runtime) => new PostgresStore(url, { runtime }) });
    onTestFinished(() => sample[Symbol.asyncDispose]());
    const { store, secretPath: secret } = sample.office;
    return {
      // The cluster runs on this machine, so it has this machine's time.
      nowMs: Date.now(),
      setRules: (activation) => sample.sell(products, { activation }),
      serve(skewMs) {
        const runtime = { ...store.runtime, now: () => Date.now() + skewMs };
        const office = new Office(open(url, { runtime }), { secret });
        return Activations.open(office, { signers: [vendorKey.privateKeyPem] });
      },
    };
  });
});
