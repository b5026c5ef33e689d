import { signLicense } from '@lic/core';
import { type BorrowTokenFields, signBorrowToken, verifyBorrowToken } from '@lic/core/internal';
import { limits } from '@lic/overload';
import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it, onTestFinished } from 'vitest';
import { keyPair, namedServers, vendors } from '../testing/licenses.ts';
import { randomText } from '../testing/test-client.ts';
import { holdMs, TestTriad, type TriadOptions } from '../testing/test-triad.ts';

const terms = { longestSeconds: 86_400, countMax: 5 };
const cad = { name: 'cad', count: 5, borrow: terms };
const request = { t: 'borrow', feature: 'cad', count: 2, ends: { inMs: hourMs } } as const;
const refused = (reason: string) => ({ t: 'error', code: 'BORROW_REFUSED', details: { reason } });
const fieldsOf = (token: string) => verifyBorrowToken(token, { vendorPublicKey: vendors.first.publicKey });

async function start(options: TriadOptions = {}) {
  const triad = await TestTriad.start({ features: [cad], ...options });
  const link = await triad.connect();
  return {
    triad,
    inUse: () => triad.ledger.pools()[0]?.inUse,
    giveBack: (borrow: string) => link.send({ t: 'return', id: link.nextId(), borrow }).wait(),
    present: (token: string) => link.send({ t: 'present', id: link.nextId(), token }).wait(),
    async borrow() {
      const id = randomText(triad.runtime);
      const answer = await (await triad.client()).ask({ ...request, borrow: id });
      if (answer.t !== 'borrowed') throw new Error(`The borrow was answered with ${JSON.stringify(answer)}.`);
      return { borrowId: id, ...answer };
    },
  };
}

/** Servers that have just recorded a recovery. */
function recovered() {
  let isDue = true;
  const done = async (): Promise<void> => {
    isDue = false;
  };
  return start({ host: { recovery: { isDue: () => isDue, done }, openingWaitMs: () => 0 } });
}

/** The token with other fields, signed by the primary unless another key is given. */
async function changed(token: string, fields: Partial<BorrowTokenFields>, key = namedServers[0]?.identity) {
  const { signature: _, ...signed } = await fieldsOf(token);
  return signBorrowToken({ ...signed, ...fields }, key?.privateKeyPem ?? '');
}

describe('a borrow', () => {
  it.each([{}, { vendorData: 'edition=pro' }])('has a token that proves it offline, with %j', async (data) => {
    const { borrow } = await start({ features: [{ ...cad, ...data }] });
    const { borrowId, borrow: view, token } = await borrow();
    const { sinceMs, untilMs, vendorData, ...fields } = await fieldsOf(token);
    expect(fields).toMatchObject({ borrow: borrowId, feature: 'cad', count: 2, user: 'ann', host: 'ann-pc' });
    expect(view).toMatchObject({ feature: 'cad', count: 2, sinceMs, untilMs });
    expect(untilMs - sinceMs).toBe(hourMs);
    expect({ vendorData }).toEqual(data);
  });

  it('is not signed by a server that the license no longer lists', { tags: 'slow' }, async () => {
    const { triad } = await start({ servers: 3 });
    await triad.admin({ verb: 'transfer', to: 'tertiary' });
    await triad.serving();
    const ann = await triad.client();
    const release = triad.log.hold('results');
    const sent = ann.send({ ...request, borrow: randomText(triad.runtime) });
    await triad.pass();
    triad.log.holdNoMore('results');
    await triad.reload({ servers: 2 });
    release();
    expect(await sent.wait()).toMatchObject({
      t: 'error',
      code: 'UNKNOWN',
      message: expect.stringMatching(/replaced/),
    });
  });
});

describe('a return', () => {
  it('is confirmed only once it is committed, and may be repeated', async () => {
    const { triad, borrow, giveBack, inUse } = await start();
    const { borrowId } = await borrow();
    const stopFailing = triad.log.fail('return');
    expect(await giveBack(borrowId)).toMatchObject({ t: 'error', code: 'BUSY', retryable: true });
    expect(inUse()).toBe(2);
    stopFailing();
    for (let time = 0; time < 2; time++) {
      expect(await giveBack(borrowId)).toMatchObject({ t: 'returned' });
      expect(inUse()).toBe(0);
    }
  });

  it('is refused if the license forbids it', async () => {
    const { borrow, giveBack, inUse } = await start({ features: [{ ...cad, borrow: { ...terms, returnsMax: 0 } }] });
    expect(await giveBack((await borrow()).borrowId)).toMatchObject(refused('BORROW_NOT_RETURNABLE'));
    expect(inUse()).toBe(2);
  });

  it('has to wait while a server may not know borrows', async () => {
    const server = { ledgerVersions: { min: 1, max: 2 } };
    const { triad, giveBack } = await start({ features: [{ name: 'cad', count: 1 }], server });
    expect(await giveBack(randomText(triad.runtime))).toMatchObject({ t: 'error', code: 'NOT_READY' });
    expect(triad.log.proposals('return')).toEqual([]);
  });

  it("counts against its address's quota only if the borrow is unknown", async () => {
    const usual = { ...limits.borrows };
    Object.assign(limits.borrows, { unknownPerAddressMax: 1 });
    onTestFinished(() => void Object.assign(limits.borrows, usual));
    const { triad, borrow, giveBack, present } = await start();
    const [first, second] = [randomText(triad.runtime), randomText(triad.runtime)];
    const { borrowId, token } = await borrow();
    expect(await giveBack(first)).toMatchObject({ t: 'returned' });
    expect(await giveBack(second)).toMatchObject({ t: 'error', code: 'BUSY' });
    expect(await present(token)).toMatchObject({ t: 'presented' });
    for (const known of [first, borrowId]) expect(await giveBack(known)).toMatchObject({ t: 'returned' });
    expect(triad.log.proposals('return')).toMatchObject([{ borrow: first }, { borrow: borrowId }]);
  });
});

describe('a token that is presented after a recovery', () => {
  /** A borrow of the same servers that the recovered log lacks. Their clock was ahead of the recovered one. */
  async function lostToken(): Promise<string> {
    const { triad, borrow } = await start();
    await triad.pass(1_000);
    return (await borrow()).token;
  }

  it('has its lost seats counted again, once that is committed', async () => {
    const token = await lostToken();
    const { triad, present, inUse } = await recovered();
    const stopFailing = triad.log.fail('acceptBorrow');
    expect(await present(token)).toMatchObject({ t: 'error', code: 'BUSY' });
    stopFailing();
    for (let time = 0; time < 2; time++) {
      expect(await present(token)).toMatchObject({ t: 'presented' });
      expect(inUse()).toBe(2);
    }
  });

  it('takes no seats again that were borrowed and returned since the recovery', async () => {
    const { triad, borrow, giveBack, present, inUse } = await recovered();
    const { borrowId, token } = await borrow();
    expect(await present(token)).toMatchObject({ t: 'presented' });
    await giveBack(borrowId);
    // The ledger forgets the return.
    await triad.pass(2 * holdMs);
    expect(await present(token)).toMatchObject(refused('BORROW_NOT_LOST'));
    expect(inUse()).toBe(0);
  });

  it.each([
    [-1, { t: 'presented' }],
    [0, refused('BORROW_NOT_LOST')],
  ])('is judged by its time if the instance has stayed: %i ms after the recovery', async (afterMs, answer) => {
    const { triad, borrow, present } = await recovered();
    const sinceMs = (triad.ledger.summary().recoveredAtMs ?? 0) + afterMs;
    const token = await changed((await borrow()).token, { borrow: randomText(triad.runtime), sinceMs });
    expect(await present(token)).toMatchObject(answer);
  });

  it('is refused if it is malformed, was modified, or comes from another triad', { tags: 'slow' }, async () => {
    const token = await lostToken();
    const other = await keyPair(99);
    const license = await signLicense({
      terms: {
        vendor: 'acme',
        licensee: 'Other Ltd',
        servers: [{ name: 'other', rank: 1, address: 'mem://other:7411', key: other.publicKey }],
        features: [{ ...cad, version: '1.0' }],
      },
      privateKeyPem: vendors.first.privateKeyPem,
      id: 'other',
      issuedAt: '2026-01-01T00:00:00Z',
    });
    const foreign = await changed(token, { licenses: [license], server: other.publicKey }, other);
    const { present, inUse } = await recovered();
    expect(await present('{}')).toMatchObject(refused('BORROW_INVALID'));
    expect(await present(token.replace('"count":2', '"count":1'))).toMatchObject(refused('BORROW_SIGNATURE'));
    expect(await present(foreign)).toMatchObject(refused('BORROW_OTHER_TRIAD'));
    expect(inUse()).toBe(0);
  });
});
