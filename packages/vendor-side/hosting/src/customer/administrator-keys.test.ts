import { adminKeyOf } from '@lic/core/internal';
import { expect, it } from 'vitest';
import { hasStoredKey } from './administrator-keys.ts';
import { TestCustomer } from './customer.test.fixture.ts';
import { requireRecovery } from './opening.ts';

const keyOf = async (secret: string): Promise<string> => (await adminKeyOf(secret)).publicKey;
const first = await keyOf('the first secret');
const second = await keyOf('the second secret');
const anns = await keyOf('the secret of ann');
const addAnn = { verb: 'adminAdd', name: 'ann', key: anns, role: 'admin' } as const;

async function setUp() {
  const customer = new TestCustomer();
  await customer.sell([{ name: 'cad', version: '1', count: 1 }]);
  await customer.wake({ adminKey: first });
  return {
    customer,
    inLedger: () => [first, second, anns].filter((key) => customer.server.isAdministrator(key)),
    isStored: (key: string) =>
      hasStoredKey(customer.storage, key, { officeKey: undefined, nowMs: customer.runtime.now() }),
    /** Runs work while no document can be written, as if the process had died before. */
    async withoutDocuments(work: () => Promise<unknown>): Promise<void> {
      const { write } = customer.storage;
      customer.storage.write = () => Promise.reject(new Error('The disk is full.'));
      await customer.until(work());
      await customer.sleep();
      customer.storage.write = write;
    },
    /** Stops the server, and returns a function that cuts its log back to the present end. */
    async markLog(): Promise<() => Promise<void>> {
      await customer.sleep();
      const { contents, writer } = await customer.storage.log.open();
      await writer.close();
      return async () => {
        await customer.sleep();
        const opened = await customer.storage.log.open();
        await opened.writer.compact(contents);
        await opened.writer.close();
        await requireRecovery(customer.storage, customer.runtime.now());
      };
    },
  };
}

it("does not overrule a customer who has removed the office's administrator, until the secret is replaced", async () => {
  const { customer, inLedger, isStored } = await setUp();
  expect(inLedger()).toEqual([first]);
  await customer.until(customer.server.administer(addAnn));
  expect(await isStored(anns)).toBe(true);
  await customer.until(customer.server.administer({ verb: 'adminRemove', name: 'admin' }));
  expect(await isStored(first)).toBe(false);

  await customer.until(customer.server.installAdminKey(first));
  await customer.sleep();
  // The storage is restored from a backup of this state.
  customer.lossNoticedAtMs = customer.runtime.now() + 1;
  await customer.wake({ adminKey: first });
  expect(inLedger()).toEqual([anns]);

  await customer.until(customer.server.installAdminKey(second));
  expect(inLedger()).toEqual([second, anns]);
});

it('completes a replacement and the document after a crash, and calls the outcome of an adminAdd unknown', async () => {
  const { customer, inLedger, isStored, withoutDocuments } = await setUp();
  await withoutDocuments(async () => {
    await customer.server.installAdminKey(second);
    await expect(customer.server.administer(addAnn)).rejects.toMatchObject({ code: 'UNKNOWN' });
  });
  expect(await isStored(anns)).toBe(false);
  await customer.wake({ adminKey: second });
  expect(inLedger()).toEqual([second, anns]);
  expect(await Promise.all([first, second, anns].map(isStored))).toEqual([false, true, true]);
});

it('replaces a secret again if the log has lost that entry, and forgets the lost administrators', async () => {
  const { customer, inLedger, isStored, markLog } = await setUp();
  const cutBack = await markLog();
  await customer.wake({ adminKey: second });
  await customer.until(customer.server.administer(addAnn));
  await cutBack();
  await customer.wake({ adminKey: second });
  expect(inLedger()).toEqual([second]);
  expect(await isStored(anns)).toBe(false);
});

it('replaces a secret again after a crash in the recovery, whose entries have reused the lost indexes', async () => {
  const { customer, inLedger, markLog } = await setUp();
  const cutBack = await markLog();
  await customer.wake({ adminKey: second });
  await cutBack();
  const { write } = customer.storage;
  customer.storage.write = (document, contents) =>
    document === 'administrators' ? Promise.reject(new Error('The process has died.')) : write(document, contents);
  // Each of these starts adds a license to the log.
  for (const count of [2, 3]) {
    const license = await customer.sell([{ name: 'cad', version: '1', count }]);
    await expect(customer.wake({ adminKey: second, license })).rejects.toThrow('The process has died.');
  }
  customer.storage.write = write;
  await customer.wake({ adminKey: second });
  expect(inLedger()).toEqual([second]);
});

it('adds the first administrator to an empty log, while checkouts are still closed', async () => {
  const { customer, inLedger } = await setUp();
  await customer.sleep();
  const { writer } = await customer.storage.log.open();
  await writer.compact({ snapshot: undefined, entries: [] });
  await writer.close();
  await requireRecovery(customer.storage, customer.runtime.now());
  await customer.wake({ adminKey: first });
  expect(inLedger()).toEqual([first]);
});

it('does not count a stored key after its role has expired', async () => {
  const { customer, isStored } = await setUp();
  await customer.until(customer.server.administer({ ...addAnn, forMs: 60_000 }));
  await customer.sleep();
  expect(await isStored(anns)).toBe(true);
  await customer.pass(61_000);
  expect(await isStored(anns)).toBe(false);
});
