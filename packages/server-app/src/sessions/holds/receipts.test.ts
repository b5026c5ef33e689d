import { ed25519Scheme } from '@lic/core';
import { expect, it } from 'vitest';
import { namedServers } from '../testing/licenses.ts';
import type { TestClient } from '../testing/test-client.ts';
import { TestTriad } from '../testing/test-triad.ts';
import { isSigned, parseReceipt } from './receipts.ts';

/** The receipts that a client's connection has got. */
const receiptsOf = ({ link }: TestClient): string[] =>
  link.received.flatMap((message) => ('receipt' in message && message.receipt) || []);

/** A holder that sends heartbeats, some time after its checkout. */
async function holder() {
  const triad = await TestTriad.start({ features: [{ name: 'cad', count: 99 }] });
  const ann = await triad.client();
  await ann.hold();
  ann.keepAlive();
  await triad.pass(2_100);
  return { triad, ann };
}

it("names the end of the usage record, and is signed only for that end and the leader's triad instance", async () => {
  const { triad, ann } = await holder();
  const receipt = parseReceipt(receiptsOf(ann).at(-1) ?? '');
  const [welcome] = ann.link.received;
  if (receipt === undefined || welcome?.t !== 'welcome') throw new Error('The client has no receipt.');
  const { records, hash } = triad.ledger.usage();
  expect(receipt).toMatchObject({ records, hash, key: namedServers[0]?.identity.publicKey });
  const instance = welcome.instance ?? '';
  expect(await isSigned(receipt, instance, ed25519Scheme)).toBe(true);
  expect(await isSigned(receipt, 'another', ed25519Scheme)).toBe(false);
  for (const change of [{ records: records + 1 }, { hash: '0'.repeat(64) }, { atMs: receipt.atMs + 1 }])
    expect(await isSigned({ ...receipt, ...change }, instance, ed25519Scheme)).toBe(false);
});

it('is given to each connection once, and is not renewed while the record stays the same', async () => {
  const { triad, ann } = await holder();
  const before = receiptsOf(ann);
  await ann.resume();
  await triad.pass(3_000);
  expect(receiptsOf(ann)).toEqual(before);
  expect(await ann.resume(await triad.connect())).toMatchObject({ receipt: before.at(-1) });
});

it('is renewed at most four times a second', async () => {
  const { triad, ann } = await holder();
  const { length } = receiptsOf(ann);
  for (let checkouts = 0; checkouts < 9; checkouts++) {
    await ann.hold();
    await triad.pass(100);
  }
  expect(receiptsOf(ann).length - length).toBe(3);
});

it.each(['', 'receipt', `0 ${'a'.repeat(64)} 1 ed25519:${'a'.repeat(43)} ${'a'.repeat(86)}`])(
  'is not found in the text "%s"',
  (text) => expect(parseReceipt(text)).toBeUndefined(),
);
