import { dayMs } from '@lic/runtime/internal/durations';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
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

it('a service notices a second primary and a wrong clock although nobody checks its health', async () => {
  await using sample = await SampleOffice.make();
  const world = createVirtualWorld({ seed: 1 });
  const virtual = world.runtime('service');
  const { runtime } = sample.office.store;
  // Short timers pace real work.
  const setTimer: typeof runtime.setTimer = (ms, ...rest) => (ms < 1_000 ? runtime : virtual).setTimer(ms, ...rest);
  const office = checkedOffice(sample.directory.path, {
    runtime: { ...runtime, setTimer, monotonic: () => virtual.monotonic() },
  });
  office.store.sharedTimeMs = async () => sample.nowMs;
  const service = await Activations.open(office, { signers: [vendorKey.privateKeyPem] });
  const rivals = vi.spyOn(office.store, 'rivals').mockResolvedValue('Two hosts claim to be the primary.');
  const read = vi.spyOn(office.store.restoreWatch, 'read');
  office.store.sharedTimeMs = async () => sample.nowMs - dayMs;

  await world.run({ forMs: 31_000 });
  expect(service.problems.list().map(({ kind }) => kind)).toEqual(expect.arrayContaining(['primaries', 'clock']));
  expect(read, 'a read is how a database shows lost changes').toHaveBeenCalled();
  await read.mock.results[0]?.value;
  await service.close();
  rivals.mockClear();
  await world.run({ forMs: 31_000 });
  expect(rivals).not.toHaveBeenCalled();
});
