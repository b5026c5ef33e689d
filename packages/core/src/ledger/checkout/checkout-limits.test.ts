import { describe, expect, it } from 'vitest';
import { licenseLimits } from '../../license/license.ts';
import { recoverVersion, serviceLimitsVersion, termsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import {
  type CheckoutOptions,
  LedgerFixture,
  secretHash,
  type TestClient,
  type TestFeature,
} from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';

const { bookingsPerKeyMax, endsPerCommandMax, featuresPerCheckoutMax, smallGrantsPerSessionMax } = ledgerLimits;
const cad = { name: 'cad', count: 1 };
const uncounted = Array.from({ length: featuresPerCheckoutMax }, (_, at) => ({
  name: `f${at}`,
  count: 'uncounted' as const,
}));
const tooMany = { denial: { code: 'TOO_MANY_GRANTS' } };
/** A ledger version without a usage record, whose lines are most of the cost of a command. */
const unrecorded = { ledgerVersion: recoverVersion };

/** Checks out `features` uncounted features in one request. */
function checkOut(client: TestClient, features: number, request: CheckoutOptions = {}) {
  const more = uncounted.slice(1, features).map(({ name }) => ({ feature: name, count: 1 }));
  return client.checkout('f0', { more, ...request });
}

it('limits the grants and queue entries that a session has at one time', { tags: 'slow' }, () => {
  const fixture = new LedgerFixture([cad, ...uncounted], unrecorded);
  const ann = fixture.client('ann');
  const grant = ann.take('cad');
  for (let held = 1; held < smallGrantsPerSessionMax - 3; held++) ann.take('f0');
  fixture.run({ kind: 'raiseVersion', ledgerVersion: termsVersion });
  ann.checkout('cad', { waitMs: 1000 });
  const waiting = ann.seq;
  expect(checkOut(ann, 3)).toMatchObject(tooMany);
  expect(checkOut(ann, 2).kind).toBe('granted');
  expect(ann.checkout('f0')).toMatchObject(tooMany);
  ann.cancel(waiting);
  ann.checkin(grant);
  expect(checkOut(ann, 2).kind).toBe('granted');
  expect(ann.checkout('f0')).toMatchObject(tooMany);
  fixture.run({ kind: 'raiseVersion', ledgerVersion: serviceLimitsVersion });
  expect(checkOut(ann, 3).kind).toBe('granted');
});

it('gives a session no more grants with vendor data than the answer to a resume can list', { tags: 'slow' }, () => {
  const vendorData = '€'.repeat(licenseLimits.vendorDataCharsMax);
  const fixture = new LedgerFixture([{ name: 'f0', count: 'uncounted', vendorData }]);
  const ann = fixture.client('ann');
  const fitting = Math.floor(ledgerLimits.listedGrantsBytesMax / Buffer.byteLength(vendorData));
  const replies = Array.from({ length: fitting }, () => ann.checkout('f0'));
  expect(replies.at(-1)).toMatchObject(tooMany);
  expect(fixture.ledger.grantCountOf?.(ann.session)).toBeGreaterThan(0.95 * fitting);
});

it('limits the bookings and queue entries under a key, but not the draws', () => {
  const booking = secretHash('job');
  const book = { booking, book: true };
  const ann = new LedgerFixture([cad, ...uncounted]).client('ann');
  ann.take('cad');
  ann.checkout('cad', { booking, waitMs: 1000 });
  for (let left = bookingsPerKeyMax - 1; left > 0; left -= featuresPerCheckoutMax)
    expect(checkOut(ann, left, book).kind).toBe('granted');
  expect(ann.checkout('f0', book)).toMatchObject(tooMany);
  expect(ann.checkout('f0', { booking })).toMatchObject({ grant: { fromBooking: true } });
});

describe('if more is due than one command ends', () => {
  it('no seat goes to a checkout whose wait is over', () => {
    const fixture = new LedgerFixture([cad], unrecorded);
    const ann = fixture.client('ann');
    const grant = ann.take('cad');
    for (let queued = 0; queued <= 2 * endsPerCommandMax; queued++) ann.checkout('cad', { waitMs: 1000 });
    const { id: entry } = fixture.ledger.queueOf(ann.session).at(-1)!;
    fixture.atMs += 1000;
    ann.checkin(grant);
    expect(fixture.ledger.assignable(() => true)).toEqual([]);
    expect(fixture.reply({ kind: 'assign', entry, epoch: ann.epoch })).toMatchObject({ code: 'UNKNOWN_ENTRY' });
  });

  it('checkins meanwhile leave no grant of a removed feature active', () => {
    const fixture = new LedgerFixture(uncounted, unrecorded);
    const ann = fixture.client('ann');
    const grants = Array.from({ length: 3 * endsPerCommandMax + 5 }, () => ann.take('f0'));
    fixture.install([cad]);
    // The first is the one that would be ended next.
    ann.checkin(grants[2 * endsPerCommandMax]!);
    ann.checkin(grants.at(-1)!);
    fixture.run({ kind: 'tick' });
    expect([...fixture.ledger.endingGrants()]).toHaveLength(grants.length - 2);
    expect(fixture.ledger.grantsOf(ann.session).filter(({ state }) => state === 'active')).toEqual([]);
  });
});

describe('the number of checkouts that fit', () => {
  /** The count, and the limit that the denial of one more cites. */
  function fitting(features: readonly TestFeature[], ledgerVersion: number): [number, string | undefined] {
    const ann = new LedgerFixture(features, { ledgerVersion }).client('ann');
    const replies = Array.from({ length: 10 }, () => ann.checkout('cad', { waitMs: 1000 }));
    const [denial, ...later] = replies.flatMap((reply) => (reply.kind === 'denied' ? reply.denial : []));
    return [replies.length - later.length - 1, denial?.rule?.text];
  }
  const plenty = { name: 'cad', count: 1000 };

  it('rises with the ledger version, in a session and in a queue', () => {
    lowerLimits({
      smallGrantsPerSessionMax: 5,
      grantsPerSessionMax: 7,
      smallQueuePerFeatureMax: 1,
      queuePerFeatureMax: 2,
    });
    const versions = [serviceLimitsVersion - 1, serviceLimitsVersion];
    // A denial is part of the state, so it must cite the limit that the previous release has.
    expect(versions.flatMap((version) => fitting([plenty], version))).toEqual([5, '5', 7, '7']);
    expect(versions.flatMap((version) => fitting([cad], version))).toEqual([2, '1', 3, '2']);
  });

  // The limit decides about denials, so all servers of a ledger version must compute the same one.
  it.each<[string, TestFeature[], number]>([
    ['a plain grant', [plenty], 321],
    ['vendor data of any feature', [{ name: 'cam', count: 1, vendorData: '€€' }, plenty], 344],
    ['a grant from a suite', [{ name: 'all', count: 1000, suite: [{ name: 'cad', version: '1.0' }] }], 382],
  ])('in a session follows the size of %s in a resume', (_, features, bytes) => {
    const counts = [3 * bytes - 1, 3 * bytes].flatMap((listedGrantsBytesMax) => {
      lowerLimits({ listedGrantsBytesMax });
      return fitting(features, serviceLimitsVersion);
    });
    expect(counts).toEqual([2, '2', 3, '3']);
  });

  it("in a session includes its queue entries, and each of a checkout's features", () => {
    lowerLimits({ grantsPerSessionMax: 4 });
    const ann = new LedgerFixture([cad, ...uncounted.slice(0, 3)]).client('ann');
    ann.take('cad');
    ann.checkout('cad', { waitMs: 1000 });
    expect(checkOut(ann, 3)).toMatchObject(tooMany);
    expect(checkOut(ann, 2).kind).toBe('granted');
    expect(ann.checkout('f0')).toMatchObject(tooMany);
  });

  it('under a key includes no entry that has left the queue', () => {
    lowerLimits({ bookingsPerKeyMax: 1 });
    const book = { booking: secretHash('job'), book: true, waitMs: 1000 };
    const ann = new LedgerFixture([cad]).client('ann');
    ann.take('cad');
    expect([ann.checkout('cad', book), ann.checkout('cad', book)]).toMatchObject([{ kind: 'queued' }, tooMany]);
    ann.cancel(2);
    expect(ann.checkout('cad', book).kind).toBe('queued');
  });
});
