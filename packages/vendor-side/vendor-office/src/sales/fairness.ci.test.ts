import { SerialQueue } from '@lic/runtime/internal/async';
import { expect, it, vi } from 'vitest';
import { httpOffice, workingSigner } from '../testing/http-office.ts';

/** A served office with a signer that makes each signature when the test lets it. */
async function slowOffice({ isSerial }: { readonly isSerial: boolean }) {
  const served = await httpOffice();
  const queue = new SerialQueue();
  const state = { isSlow: false, asked: 0, waiting: [] as (() => void)[] };
  const slowly = async (message: Uint8Array): Promise<Uint8Array> => {
    if (state.isSlow) await new Promise<void>((resolve) => state.waiting.push(resolve));
    return workingSigner.sign(message);
  };
  const sign = (message: Uint8Array): Promise<Uint8Array> => {
    state.asked++;
    return isSerial ? queue.run(() => slowly(message)) : slowly(message);
  };
  await served.start({ signers: [{ ...workingSigner, sign }] });
  const catalog = vi.spyOn(served.office, 'catalog');
  return Object.assign(served, {
    state,
    tokenOf: async (key: string, name?: string): Promise<string> => (await served.activate(key, name)).body.token,
    /** Sends refreshes, and waits until each has read what it needs for its signature. */
    async send(tokens: readonly string[]) {
      state.isSlow = true;
      catalog.mockClear();
      const answers = tokens.map((token) => served.refresh(token));
      await expect.poll(() => catalog.mock.settledResults.length, { interval: 1 }).toBe(tokens.length);
      return answers;
    },
    /** Lets the signer work, half a second for each signature. Returns how many it makes until the answer. */
    async signaturesUntil(answer: Promise<{ status: number }>): Promise<number> {
      let [count, status] = [0, 0];
      void answer.then((one) => (status = one.status));
      for (; ; count++) {
        await expect.poll(() => status + state.waiting.length, { interval: 1 }).toBeGreaterThan(0);
        if (status !== 0) return status === 200 ? count : Infinity;
        await served.world.run({ forMs: 500 });
        state.waiting.shift()?.();
      }
    },
    release(): void {
      state.isSlow = false;
      for (const resolve of state.waiting.splice(0)) resolve();
    },
  });
}

it('a desktop that refreshes too often delays neither other customers nor its colleagues', async () => {
  await using served = await slowOffice({ isSerial: true });
  const [busyKey, otherKey] = [await served.sell('busy', { machines: 3 }), await served.sell('other')];
  const [busy, colleague] = [await served.tokenOf(busyKey), await served.tokenOf(busyKey, 'colleague')];
  const other = await served.tokenOf(otherKey);
  using _ = { [Symbol.dispose]: served.release };
  const flood = await served.send(Array.from({ length: 100 }, () => busy));
  for (const token of [other, colleague]) {
    const [answer] = await served.send([token]);
    expect(await served.signaturesUntil(answer!)).toBeLessThanOrEqual(3);
  }
  // An activation holds the lock, so it must not wait behind its own customer's refreshes.
  const asked = served.state.asked;
  const activation = served.activate(busyKey, 'new');
  await expect.poll(() => served.state.asked).toBeGreaterThan(asked);
  expect(await served.signaturesUntil(activation)).toBeLessThan(40);

  await served.world.run({ forMs: 20_000 });
  served.release();
  expect(new Set((await Promise.all(flood)).map(({ status }) => status))).toEqual(new Set([200, 429]));
});

it('a concurrent signer signs for many customers simultaneously', async () => {
  await using served = await slowOffice({ isSerial: false });
  const tokens: string[] = [];
  for (const customer of 'abcdefgh') tokens.push(await served.tokenOf(await served.sell(customer)));
  using _ = { [Symbol.dispose]: served.release };
  const answers = await served.send(tokens);
  await expect.poll(() => served.state.waiting.length).toBe(8);
  served.release();
  expect((await Promise.all(answers)).map(({ status }) => status)).toEqual(tokens.map(() => 200));
});

it('a customer does not wait behind the 115 activations of a lab', async () => {
  await using served = await slowOffice({ isSerial: true });
  const [labKey, key] = [await served.sell('lab', { machines: 115 }), await served.sell('other')];
  using _ = { [Symbol.dispose]: served.release };
  served.state.isSlow = true;
  const change = vi.spyOn(served.office.store, 'change');
  const lab = Array.from({ length: 115 }, (_one, at) => served.activate(labKey, `pc${at}`));
  await expect.poll(() => change.mock.calls.length, { timeout: 30_000 }).toBe(115);
  const other = served.activate(key);
  await expect.poll(() => change.mock.calls.length, { timeout: 30_000 }).toBe(116);
  served.release();
  await Promise.all([...lab, other]);
  const customers = served.log.flatMap(({ customer }) => customer ?? []);
  expect([customers.length, customers.indexOf('other')]).toEqual([116, 1]);
});
