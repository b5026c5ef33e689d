import { hourMs } from '@lic/runtime/internal/durations';
import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import { expect, it } from 'vitest';
import { borrow, checkout, consume, id } from '../testing/seat-requests.ts';
import { type Request, TestClient } from '../testing/test-client.ts';
import { TestTriad } from '../testing/test-triad.ts';
import { forecastDenial, isSeatRequest, type Supposition } from './seat-request.ts';

const twoHoursMs = 2 * hourMs;
const supposed: Supposition = {
  address: 'desk',
  credential: undefined,
  isPastQueue: false,
  askedBefore: 0,
  hasBorrowTerms: true,
};

/** Returns a function that sends a first request, and returns the forecast from before it and the code of its denial. */
async function start() {
  const triad = await TestTriad.start({
    features: [
      { name: 'cad', count: 3, borrow: { longestSeconds: 3_600, countMax: 3 } },
      { name: 'pages', count: 3, metered: 'once' },
      { name: 'booked', count: 1 },
    ],
    policy: { features: { cad: { exclude: [{ project: 'secret' }, { product: 'trial' }] } } },
  });
  await (await triad.client('scheduler')).hold({ feature: 'booked', book: { key: id } });
  const link = await triad.connect();
  return async (request: Request, names: object = {}, more: Partial<Supposition> = {}) => {
    const ann = new TestClient(link, triad.runtime, { user: 'ann', host: 'desk', ...names });
    const { message, wait } = ann.send(request);
    if (!('seq' in message && isSeatRequest(message))) throw new Error('Not a request for seats.');
    const forecast = forecastDenial(triad.ledger, message, { ...supposed, ...more });
    const answer = await wait();
    await ann.ask({ t: 'goodbye' });
    return { forecast, outcome: answer.t === 'denied' ? answer.denial.code : undefined };
  };
}

it("forecasts the ledger's decision", async () => {
  const send = await start();
  const cases: [isDenied: boolean, Request, names?: object][] = [
    [true, { ...checkout, count: 4 }],
    [false, { ...checkout, count: 4, countMin: 3 }],
    [true, { ...checkout, more: [{ feature: 'booked', count: 1 }] }],
    [false, { ...checkout, feature: 'booked', booking: id }],
    [true, checkout, { project: 'secret' }],
    [true, checkout, { product: 'trial' }],
    [true, { ...borrow, ends: { inMs: twoHoursMs } }],
    [true, { ...borrow, ends: { atMs: virtualEpochMs + twoHoursMs } }],
    [false, { ...borrow, ends: { atMs: virtualEpochMs + 60_000 } }],
    [false, { ...borrow, borrow: 'Q'.repeat(22) }],
    [false, consume],
    [true, { ...consume, consumption: 'Q'.repeat(22), feature: 'cad' }],
  ];
  for (const [isDenied, request, names] of cases) {
    const { forecast, outcome } = await send(request, names);
    expect({ request, forecast, isDenied: outcome !== undefined }).toEqual({ request, forecast: outcome, isDenied });
  }
});

it('counts the seats of requests in flight, the key of the connection, and the terms of borrowing if asked', async () => {
  const send = await start();
  const cases: [isDenied: boolean, Request, Partial<Supposition>][] = [
    [false, checkout, { askedBefore: 2 }],
    [true, checkout, { askedBefore: 3 }],
    [false, { ...checkout, count: 3, countMin: 2 }, { askedBefore: 1 }],
    [true, { ...checkout, count: 5, countMin: 3 }, { askedBefore: 1 }],
    [false, { ...borrow, ends: { inMs: twoHoursMs } }, { hasBorrowTerms: false }],
    [true, checkout, { credential: `ed25519:${'A'.repeat(43)}` }],
  ];
  for (const [isDenied, request, more] of cases) {
    const { forecast } = await send(request, {}, more);
    expect({ request, more, isDenied: forecast !== undefined }).toEqual({ request, more, isDenied });
  }
});
