import { describe, expect, it } from 'vitest';
import { TestClient } from '../testing/test-client.ts';
import { TestTriad } from '../testing/test-triad.ts';
import { forecastDenial, isSeatRequest, type Supposition } from './seat-request.ts';

type Request = Parameters<TestClient['ask']>[0];

const id = 'A'.repeat(22);
const checkout = { t: 'checkout', feature: 'cad', count: 1 } as const;
const borrow = { t: 'borrow', borrow: id, feature: 'cad', count: 1, ends: { inMs: 60_000 } } as const;
const consume = { t: 'consume', consumption: id, feature: 'pages', count: 1 } as const;
const twoHoursMs = 2 * 3_600_000;
const supposed: Supposition = {
  address: 'desk',
  credential: undefined,
  isPastQueue: false,
  askedBefore: 0,
  hasBorrowTerms: true,
};

/** Sends a first request, and returns the forecast from before it, and the code of its denial. */
async function forecastAndOutcome(request: Request, names: object = {}, more: Partial<Supposition> = {}) {
  const triad = await TestTriad.start({
    features: [
      { name: 'cad', count: 3, borrow: { longestSeconds: 3_600, countMax: 3 } },
      { name: 'pages', count: 3, metered: 'once' },
      { name: 'booked', count: 1 },
    ],
    policy: { features: { cad: { exclude: [{ project: 'secret' }, { product: 'trial' }] } } },
  });
  await (await triad.client('scheduler')).hold({ feature: 'booked', book: { key: id } });
  const ann = new TestClient(await triad.connect(), triad.runtime, { user: 'ann', host: 'desk', ...names });
  const { message, wait } = ann.send(request);
  if (!('seq' in message && isSeatRequest(message))) throw new Error('Not a request for seats.');
  const forecast = forecastDenial(triad.ledger, message, { ...supposed, ...more });
  const answer = await wait();
  return { forecast, outcome: answer.t === 'denied' ? answer.denial.code : undefined };
}

describe('the forecast', () => {
  it.each<[Request, object, boolean]>([
    [{ ...checkout, count: 4 }, {}, true],
    [{ ...checkout, count: 4, countMin: 3 }, {}, false],
    [{ ...checkout, more: [{ feature: 'booked', count: 1 }] }, {}, true],
    [{ ...checkout, feature: 'booked', booking: id }, {}, false],
    [checkout, { project: 'secret' }, true],
    [checkout, { product: 'trial' }, true],
    [borrow, {}, false],
    [{ ...borrow, ends: { inMs: twoHoursMs } }, {}, true],
    [{ ...borrow, ends: { atMs: Date.UTC(2026, 0, 1) + twoHoursMs } }, {}, true],
    [consume, {}, false],
    [{ ...consume, feature: 'cad' }, {}, true],
  ])("of %j by %j is the ledger's decision (denied: %s)", async (request, names, isDenied) => {
    const { forecast, outcome } = await forecastAndOutcome(request, names);
    expect([forecast, outcome !== undefined]).toEqual([outcome, isDenied]);
  });

  it.each<[Request, Partial<Supposition>, boolean]>([
    [checkout, { askedBefore: 2 }, false],
    [checkout, { askedBefore: 3 }, true],
    [{ ...checkout, count: 3, countMin: 2 }, { askedBefore: 1 }, false],
    [{ ...checkout, count: 3, countMin: 2 }, { askedBefore: 2 }, true],
    [{ ...borrow, ends: { inMs: twoHoursMs } }, { hasBorrowTerms: false }, false],
    [checkout, { credential: `ed25519:${'A'.repeat(43)}` }, true],
  ])('of %j under %j is a denial: %s', async (request, more, isDenied) => {
    expect((await forecastAndOutcome(request, {}, more)).forecast !== undefined).toBe(isDenied);
  });
});
