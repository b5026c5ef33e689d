import { describe, expect, test } from 'vitest';
import { createClient } from '../client.ts';
import { recordedPastEndMsMax } from '../stores/recorded-time.ts';
import { fullDisk } from '../testing/borrow-stores.ts';
import { delayedStore } from '../testing/delayed-store.ts';
import { serveTriad } from '../testing/served-triad.ts';
import { clockCostShareMax, clockDifferenceMsMax } from './clock-check.ts';
import { openBorrow } from './open-borrow.ts';

const [hourMs, dayMs, yearMs] = [3_600_000, 86_400_000, 365 * 86_400_000];
const outcome = (call: Promise<unknown>) =>
  call.then(
    () => 'ok',
    ({ code }) => code,
  );

async function laptop(terms = {}) {
  const served = await serveTriad([
    { name: 'cad', count: 3, borrow: { longestSeconds: 366 * 86_400, countMax: 2, ...terms } },
    { name: 'cam', count: 1 },
  ]);
  const { world, triad, vendorKey, run } = served;
  triad.setLeader(1);
  const [runtime, store, host] = [world.runtime('laptop'), delayedStore(world), 'laptop'];
  const setAhead = (ms: number) => runtime.stepWall(triad.licenseTimeMs + ms - runtime.now());
  setAhead(0);
  const transports = [served.network.transport(host)];
  const identity = { user: 'ann', host };
  const client = createClient({ servers: served.addresses, transports, vendorKey, identity, runtime });
  return {
    ...{ served, client, store, setAhead },
    borrow: (forMs = 5 * dayMs) => run(client.borrow('cad', { store, for: forMs })),
    giveBack: () => run(client.returnBorrow(store)),
    open: () => openBorrow({ store, vendorKey, host, runtime, feature: 'cad' }),
    seats: () => [...triad.ledger.grants()].filter(({ state }) => state === 'borrowed').length,
    leave() {
      for (const rank of [1, 2, 3]) served.kill(rank);
    },
  };
}

describe('a wrong clock while borrowing', () => {
  test('takes no seat if it would cost more than a tenth, also where returns are forbidden', async () => {
    const { setAhead, borrow, seats, store, served, client } = await laptop({ returnsMax: 0 });
    setAhead(dayMs);
    await expect(borrow(8 * hourMs)).rejects.toThrow('clock is 24 h 0 min ahead');
    expect(await outcome(borrow(dayMs / clockCostShareMax - hourMs))).toBe('CLOCK_AHEAD');
    const until = new Date(served.triad.licenseTimeMs + 2 * dayMs);
    expect(await outcome(served.run(client.borrow('cad', { store, until })))).toBe('CLOCK_AHEAD');
    expect([seats(), store.text]).toEqual([0, undefined]);
    expect(await outcome(borrow(dayMs / clockCostShareMax + hourMs))).toBe('ok');
  });

  test.each([
    [3, 117],
    [-30, 120],
  ])('of %i h is reported, with the %i h that are left', async (aheadHours, leftHours) => {
    const { setAhead, borrow } = await laptop();
    setAhead(aheadHours * hourMs);
    const { clockAheadMs = 0, leftMs = 0, sinceMs, untilMs } = await borrow();
    const hours = [clockAheadMs, leftMs, untilMs - sinceMs].map((ms) => Math.round(ms / hourMs));
    expect(hours).toEqual([aheadHours, leftHours, 120]);
  });

  test('is ignored below ten minutes', async () => {
    const { setAhead, borrow } = await laptop();
    setAhead(clockDifferenceMsMax - 1_000);
    expect(await borrow(hourMs)).not.toHaveProperty('clockAheadMs');
  });

  test('does not replace the valid borrow that it takes for expired', async () => {
    const { setAhead, borrow, open, giveBack } = await laptop({ returnsMax: 0 });
    await borrow();
    setAhead(yearMs);
    expect([await outcome(borrow()), await outcome(giveBack())]).toEqual(['CLOCK_AHEAD', 'BORROW_NOT_RETURNABLE']);
    setAhead(0);
    expect(await open()).toMatchObject({ holds: true });
  });
});

describe('a wrong clock afterwards', () => {
  test('ends a borrow permanently only up to 30 days past its end', async () => {
    const { setAhead, borrow, open } = await laptop();
    await borrow(dayMs);
    const running = await open();
    setAhead(dayMs + recordedPastEndMsMax + hourMs);
    expect(running.holds).toBe(false);
    await running.close();
    const message = expect.stringContaining('" has expired, or the clock is wrong');
    await expect(open()).rejects.toMatchObject({ code: 'BORROW_OVER', message });
    setAhead(0);
    expect(await open()).toMatchObject({ holds: true });
    setAhead(dayMs + recordedPastEndMsMax - hourMs);
    await expect(open()).rejects.toThrow('expired at');
    setAhead(0);
    expect(await outcome(open())).toBe('BORROW_OVER');
  });

  test('inside a long borrow locks nobody out', async () => {
    const { setAhead, borrow, open } = await laptop();
    await borrow(yearMs);
    for (const days of [300, 0, 364]) {
      setAhead(days * dayMs);
      await using borrowed = await open();
      expect(borrowed.holds).toBe(true);
    }
  });

  test.each(['cad', 'cam'])('does not revive a borrow whose expiry a checkout of %s has seen', async (feature) => {
    const { setAhead, borrow, open, served, client, store } = await laptop();
    await borrow(dayMs);
    setAhead(2 * dayMs);
    await served.run(client.checkout(feature, { orBorrowed: store }));
    setAhead(0);
    expect(await outcome(open())).toBe('BORROW_OVER');
  });
});

test('a hung disk delays the closes of a borrow by 2 s together', async () => {
  const { borrow, open, store, served } = await laptop();
  await borrow();
  const [users, sinceMs] = [[await open(), await open()], served.world.nowMs];
  store.save = () => new Promise(() => {});
  for (const user of users) await served.run(user.close());
  expect(served.world.nowMs - sinceMs).toBeCloseTo(2000, -2);
});

describe('on a full disk', () => {
  test('a borrow opens, saves again later, and ends by the clock', async () => {
    const { setAhead, borrow, open, store, served } = await laptop();
    await borrow(dayMs);
    const saved = store.text;
    store.before = fullDisk;
    await (await open()).close();
    const running = await open();
    store.before = () => {};
    await served.world.run({ forMs: 61_000 });
    expect([running.holds, store.text === saved]).toEqual([true, false]);
    store.before = fullDisk;
    setAhead(2 * dayMs);
    expect([running.holds, await outcome(open())]).toEqual([false, 'BORROW_OVER']);
  });

  test('a borrow can be returned, and a new one takes no seat', async () => {
    const { borrow, giveBack, store, seats } = await laptop();
    await borrow();
    store.before = fullDisk;
    await giveBack();
    expect([await outcome(borrow()), seats(), store.text]).toEqual(['STORE_FAILED', 0, undefined]);
  });

  test('a return without a server leaves the borrow for checkouts', { tags: 'slow' }, async () => {
    const { borrow, giveBack, store, leave, served, client } = await laptop();
    await borrow();
    store.before = fullDisk;
    leave();
    expect(await outcome(giveBack())).toBe('NO_SERVER');
    expect(await served.run(client.checkout('cad', { orBorrowed: store }))).toMatchObject({ holds: true });
  });
});

test.each([
  ['cut off', (text = '') => text.slice(0, 200)],
  ['changed', (text = '') => text.replace('ann', 'anm')],
])('borrowing over a borrow that was %s takes no second seat', async (_, damage) => {
  const { borrow, store, seats } = await laptop();
  await borrow();
  const damaged = damage(store.text);
  store.text = damaged;
  expect([await outcome(borrow()), seats(), store.text]).toEqual(['BORROW_INVALID', 1, damaged]);
});

test.each(['', JSON.stringify({ token: '{"untilMs":1}', markMs: 0 })])('a borrow may replace %j', async (text) => {
  const { borrow, store } = await laptop();
  store.text = text;
  expect(await outcome(borrow())).toBe('ok');
});

test('a new borrow names the old one whose interrupted return the servers refuse', { tags: 'slow' }, async () => {
  const { served, borrow, giveBack, open } = await laptop({ returnsMax: 1, returnsPer: 'day' });
  const { untilMs } = await borrow();
  let reason = 'OTHER';
  const receive = served.triad.receive.bind(served.triad);
  served.triad.receive = (rank, connection, message) => {
    if (message.t === 'return')
      connection.send({
        t: 'error',
        id: message.id,
        code: 'REFUSED',
        message: 'No.',
        retryable: false,
        details: { reason },
      });
    else receive(rank, connection, message);
  };
  // After any other failure, the borrow stays disabled.
  expect(await outcome(giveBack())).toBe('REFUSED');
  reason = 'BORROW_NOT_RETURNABLE';
  await expect(borrow()).rejects.toMatchObject({ code: 'BORROW_EXISTS', details: { feature: 'cad', untilMs } });
  expect(await open()).toMatchObject({ holds: true });
});
