import { ed25519Scheme, hostBindingOf, type LicenseFeature, signLicense, type Terms } from '@lic/core';
import { licenseLimits } from '@lic/core/internal';
import { silentLogger } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, test, vi } from 'vitest';
import type { Grant } from '../grants/grant.ts';
import { thisMachine } from '../node.ts';
import { runSerially } from '../stores/run-serially.ts';
import { fullDisk } from '../testing/borrow-stores.ts';
import { delayedStore } from '../testing/delayed-store.ts';
import { type OpenLicenseOptions, openLicense } from './open-license.ts';

const { publicKey: vendorKey, privateKeyPem } = await ed25519Scheme.generate();
const servers = [{ rank: 1, name: 'primary', address: 'tls://lic1:7411', key: vendorKey }];

function sign(features: readonly Partial<LicenseFeature>[], more: Partial<Terms> = {}, id = 'trial'): Promise<string> {
  const filled = features.map((feature) => ({ name: 'compare', version: '12.0', count: 1, ...feature }));
  const terms = { vendor: 'acme', licensee: 'Ann', servers: [], features: filled, ...more };
  return signLicense({ terms, id, issuedAt: '2026-01-01T00:00:00Z', privateKeyPem });
}

/** A machine with one store. `start` is a new process, whose clock shows so many days after 2026-01-01. */
async function machineWith(...features: readonly Partial<LicenseFeature>[]) {
  const world = createVirtualWorld({ seed: 1 });
  const store = delayedStore(world);
  const text = await sign(features);
  let processes = 0;
  const start = async (days = 0, options: Partial<OpenLicenseOptions> = {}) => {
    const runtime = world.runtime(`process-${++processes}`);
    runtime.stepWall(days * dayMs);
    return { ...(await openLicense({ text, vendorKey, store, runtime, ...options })), runtime };
  };
  return { store, text, start, pass: (forMs: number) => world.run({ forMs }) };
}

const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'granted',
    (error: { code: string }) => error.code,
  );

function eventsOf(grant: Grant): readonly string[] {
  const events: string[] = [];
  for (const type of ['lost', 'resumed', 'ended'] as const) grant.on(type, () => events.push(type));
  return events;
}

describe('a product that blocks its thread', () => {
  test('gets `lost` and a log line for an operation that outlasts the lease', async () => {
    const { start } = await machineWith({});
    const warn = vi.fn();
    const { withLicense, runtime } = await start(0, { logger: { ...silentLogger, warn } });
    const events = await withLicense('compare', (grant) => {
      runtime.work(100_000);
      return eventsOf(grant);
    });
    expect(events).toEqual(['lost', 'ended']);
    expect(warn.mock.calls[0]?.[0]).toContain('blocked or suspended for at least 85000 ms');
  });

  test.each([
    [1, 'granted'],
    [4, 'STORE_FAILED'],
  ])('during %i writes renews the lease before the operation: %s', async (blocks, outcome) => {
    const { start, store } = await machineWith({});
    const { withLicense, close, runtime } = await start();
    const { save } = store;
    let writes = 0;
    store.save = (...args) => {
      if (writes++ < blocks) runtime.work(40_000);
      return save(...args);
    };
    const call = withLicense('compare', (grant) => {
      runtime.work(29_000);
      expect(grant.holds).toBe(true);
    });
    expect(await codeOf(call)).toBe(outcome);
    await close();
  });

  test('checks in at a close, even if the license has expired during the block', async () => {
    const { start } = await machineWith({ expiresAt: '2026-01-01T00:01:00Z' });
    const { checkout, close, runtime } = await start();
    const grant = await checkout('compare');
    runtime.work(100_000);
    await close();
    expect(grant.ended).toEqual({ code: 'checkedIn' });
  });

  test('gets no warning about listeners when many operations await one renewal', async () => {
    const callers = 12;
    const { start, store } = await machineWith({ count: callers });
    const { withLicense, close, runtime } = await start();
    using emitWarning = vi.spyOn(process, 'emitWarning');
    const { save } = store;
    let writes = 0;
    store.save = (...args) => {
      if (writes++ < callers) runtime.work(40_000);
      return save(...args);
    };
    await Promise.all(Array.from({ length: callers }, () => withLicense('compare', () => {})));
    expect(emitWarning).not.toHaveBeenCalled();
    await close();
  });

  test.each(['signal', 'close'])('stops waiting for a renewal in a hung store at a %s', async (cause) => {
    const { start, store, pass } = await machineWith({});
    const { withLicense, close, runtime } = await start();
    const abort = new AbortController();
    const hang = vi.fn(() => new Promise<void>(() => {}));
    const { save } = store;
    store.save = (...args) => {
      runtime.work(40_000);
      store.save = hang;
      return save(...args);
    };
    const outcome = codeOf(withLicense('compare', () => {}, { signal: abort.signal }));
    await vi.waitUntil(() => hang.mock.calls.length > 0);
    if (cause === 'signal') abort.abort({ code: 'MINE' });
    else void close();
    await pass(45_000);
    expect(await outcome).toBe(cause === 'signal' ? 'MINE' : 'CLOSED');
  });
});

describe('a trial', () => {
  test('lasts for its days from the first use, then for its grace period', { tags: 'slow' }, async () => {
    const { start } = await machineWith({ days: 30, graceDays: 2 });
    const expiresAt = new Date('2026-02-10');
    expect(await start(10)).toMatchObject({ firstUsedAt: new Date('2026-01-11'), expiresAt, licensee: 'Ann' });
    expect(await (await start(39)).checkout('compare')).toMatchObject({ expiresAt, inGrace: false, holds: true });
    expect(await (await start(41)).checkout('compare')).toMatchObject({ expiresAt, inGrace: true, holds: true });
    expect(await codeOf((await start(42)).checkout('compare'))).toBe('EXPIRED');
    expect(await codeOf((await start(11)).checkout('compare'))).toBe('EXPIRED');
  });

  test('ends at expiresAt if that is earlier, by elapsed time while the clock is set back', async () => {
    const { start, pass } = await machineWith({ days: 30, expiresAt: '2026-01-01T00:01:40Z' });
    const license = await start();
    const grant = await license.checkout('compare');
    const events = eventsOf(grant);
    license.runtime.stepWall(-dayMs);
    await pass(99_999);
    expect(grant.holds).toBe(true);
    await pass(2);
    expect([events, grant.ended, grant.signal.aborted]).toEqual([['ended'], { code: 'expired' }, true]);
  });

  test('does not open before its date of issue; a permanent license does', async () => {
    const { start } = await machineWith({ days: 30 });
    expect(await codeOf(start(-2))).toBe('CLOCK_SET_BACK');
    const bought = await start(-2, { text: await sign([{}], {}, 'bought') });
    expect(await bought.checkout('compare')).toMatchObject({ holds: true, expiresAt: undefined });
  });

  test('is extended by a license with the same id, which keeps the first use', async () => {
    const { start } = await machineWith({ days: 10 });
    await start();
    const extended = await start(15, { text: await sign([{ days: 20 }]) });
    expect((await extended.checkout('compare')).expiresAt).toEqual(new Date('2026-01-21'));
  });
});

describe('a wrong clock', () => {
  const [paid, trial] = [{ expiresAt: '2026-12-31' }, { days: 30 }];
  // Each number is the day that the clock shows at a start. A start with `!` is denied as expired.
  test.each([
    ["next year's date is forgotten", paid, '15 380! 380! 15 364 365!'],
    ["next year's date at the first start is forgotten", paid, '380! 15'],
    ['a seat in the grace period under a wrong date is forgotten', { ...paid, graceDays: 30 }, '15 380 15'],
    ['an ended license stays ended behind its last seat', paid, '0 300 3650! 299! 1!'],
    ['a trial that began a year ahead keeps its days', trial, '365 375 10 29 30! 376!'],
    ['a trial that began three days ahead keeps its days', trial, '3 0 29 30!'],
    ['a trial keeps its days after a late correction', trial, '3 13 10 29 30!'],
    ['a wrong date inside a trial costs no days', trial, '0 2 22 3 29 30!'],
    ['a wrong date after a trial costs no days', trial, '0 2 40! 3 29 30!'],
    ['a wrong date before a trial costs no days', trial, '400 410 45 411 429 430!'],
    ['an ended trial stays ended behind its last seat', trial, '100 120 131! 119! 100! 1!'],
  ])('%s', async (_, terms, history) => {
    const { start } = await machineWith(terms);
    const outcomes = [];
    for (const day of history.split(' ').map(parseFloat)) {
      const code = await codeOf(start(day).then((license) => license.withLicense('compare', () => {})));
      outcomes.push(`${day}${{ granted: '', EXPIRED: '!' }[code] ?? code}`);
    }
    expect(outcomes.join(' ')).toBe(history);
  });

  test('that is corrected under two running windows moves the end of their trial once', { tags: 'slow' }, async () => {
    const { start, pass } = await machineWith({ days: 30, count: 2 });
    const windows = [await start(365), await start(365)];
    const grants = await Promise.all(windows.map((one) => one.checkout('compare')));
    for (const { runtime } of windows) runtime.stepWall(-365 * dayMs);
    await pass(60_000);
    for (const grant of grants) expect(grant).toMatchObject({ holds: true, expiresAt: new Date('2026-01-31') });
  });

  test.each([[[365]], [[0, 20]], [[0, 365, 700]]])('inside a long license is undone: days %j', async (days) => {
    const { start } = await machineWith({ expiresAt: '2028-12-31' }, { name: 'merge', expiresAt: '2026-06-30' });
    for (const day of days) await (await start(day)).withLicense('compare', () => {});
    expect(await (await start(1)).checkoutAll([{ feature: 'compare' }, { feature: 'merge' }])).toHaveLength(2);
  });

  test('that is corrected while the product runs keeps its seat and its used units', async () => {
    const { start, pass } = await machineWith(
      { expiresAt: '2028-12-31' },
      { name: 'export', count: 5, metered: 'once' },
    );
    const license = await start(365);
    const grant = await license.checkout('compare');
    const events = eventsOf(grant);
    await license.consume('export', { count: 3 });
    license.runtime.stepWall(-365 * dayMs);
    await pass(120_000);
    const other = await start();
    expect([events, await codeOf(other.checkout('compare'))]).toEqual([[], 'NO_SEATS']);
    expect((await other.consume('export')).left).toBe(1);
    await grant.checkin();
    expect(await codeOf(other.checkout('compare'))).toBe('granted');
  });

  test('at the first start does not end a rental beside a permanent feature', async () => {
    const { start } = await machineWith({}, { name: 'merge', ...paid });
    await (await start(380)).withLicense('compare', () => {});
    expect(await codeOf((await start(15)).checkout('merge'))).toBe('granted');
  });

  test('is not remembered by a client that had no seat', async () => {
    const { start, store } = await machineWith(paid);
    await start(100);
    const license = await start(400);
    store.text = undefined;
    license.runtime.stepWall(-390 * dayMs);
    expect(await codeOf(license.checkout('compare'))).toBe('granted');
  });

  test('does not undo daily use', async () => {
    const { start } = await machineWith({ expiresAt: '2028-12-31' });
    for (const day of [0, 1, 2, 3]) await start(day);
    expect(await codeOf(start(1))).toBe('CLOCK_SET_BACK');
  });
});

describe('without a usable store', () => {
  test('a trial and metered units are refused with the cause and the cure', async () => {
    const { start, store } = await machineWith({ days: 30 }, { name: 'export', metered: 'day' });
    store.before = fullDisk;
    await expect(start()).rejects.toThrow(/no space left.*Free up disk space/);
    store.before = () => {};
    const license = await start();
    store.before = fullDisk;
    expect(await codeOf(license.checkout('compare'))).toBe('STORE_FAILED');
    expect(await codeOf(license.consume('export'))).toBe('STORE_FAILED');
  });

  test.each([{ before: fullDisk }, { text: 'damaged' }])('paid seats count within the process: %o', async (fault) => {
    const { start, store } = await machineWith({}, { name: 'merge', days: 30 });
    Object.assign(store, fault);
    const warn = vi.fn();
    const license = await start(0, { logger: { ...silentLogger, warn } });
    await license.checkout('compare');
    expect(await codeOf((await start()).checkout('compare'))).toBe('NO_SEATS');
    expect(await codeOf(license.checkout('merge'))).toMatch(/STORE/);
    expect(warn.mock.calls).toEqual([[expect.any(String), { reason: expect.stringMatching(/no space|damaged/) }]]);
  });

  test('a checkin frees its seat for the other clients of the process', async () => {
    const { start, store } = await machineWith({});
    const grant = await (await start()).checkout('compare');
    store.before = fullDisk;
    await grant.checkin();
    await (await start()).withLicense('compare', () => {});
    expect(await codeOf((await start()).checkout('compare'))).toBe('granted');
  });

  test('what can be read still counts', async () => {
    const { start, store } = await machineWith({ expiresAt: '2026-12-31' });
    for (const day of [300, 400]) await start(day);
    store.before = fullDisk;
    expect(await codeOf((await start(100)).checkout('compare'))).toBe('EXPIRED');
  });

  test('a held seat stays, and is counted again once the store works', async () => {
    const { start, pass, store } = await machineWith({});
    const grant = await (await start()).checkout('compare');
    const events = eventsOf(grant);
    store.before = fullDisk;
    await pass(2 * grant.leaseMs);
    store.before = () => {};
    await pass(grant.leaseMs);
    expect([events, grant.holds]).toEqual([[], true]);
    expect(await codeOf((await start(0, { store: { ...store } })).checkout('compare'))).toBe('NO_SEATS');
  });

  test('held seats stay, although another process has filled the pool meanwhile', async () => {
    const { start, pass, store } = await machineWith({});
    const update = (change: (text: string | undefined) => Promise<string>) =>
      runSerially(store, async () => store.save(await change(await store.load())));
    // Each store object stands for a process, since its clients share their records in memory.
    const inProcess = (id: string) => ({ ...store, update, machine: { ...thisMachine, processId: () => id } });
    const first = await start(0, { store: inProcess('first') });
    const second = await start(0, { store: inProcess('second') });
    store.before = fullDisk;
    const unseen = await first.checkout('compare');
    store.before = () => {};
    const stored = await second.checkout('compare');
    await pass(2 * stored.leaseMs);
    expect([unseen.holds, stored.holds]).toEqual([true, true]);
    // Each client makes room in the ledger for the seat that it holds, but that must not give it a further one.
    for (const client of [first, second, first]) expect(await codeOf(client.checkout('compare'))).toBe('NO_SEATS');
    await stored.checkin();
    expect(await codeOf(second.checkout('compare'))).toBe('NO_SEATS');
  });

  test('disposing of grants and closing take about two seconds in all', async () => {
    const { start, pass, store } = await machineWith({ count: 3 });
    const license = await start();
    const grants = await Promise.all([1, 2, 3].map(() => license.checkout('compare')));
    store.save = () => new Promise(() => {});
    const onClosed = vi.fn();
    const dispose = async () => {
      for (const one of [...grants.slice(1), license]) await one[Symbol.asyncDispose]();
    };
    void dispose().then(onClosed);
    await pass(2_500);
    expect([onClosed.mock.calls.length, grants[0]?.holds]).toEqual([1, false]);
  });
});

describe('processes that share a store', () => {
  test('share the count, until a checkin or close', async () => {
    const { start, pass } = await machineWith({});
    const [one, other] = await Promise.all([start(), start()]);
    const grant = await one.checkout('compare');
    await pass(300_000);
    expect([grant.holds, await codeOf(other.checkout('compare'))]).toEqual([true, 'NO_SEATS']);
    await grant.checkin();
    const next = await other.checkout('compare');
    await other.close();
    expect([next.holds, await codeOf(other.checkout('compare'))]).toEqual([false, 'CLOSED']);
    expect(await one.withLicense('compare', ({ holds }) => holds)).toBe(true);
  });

  test('wait for a seat, give up, or abort', { tags: 'slow' }, async () => {
    const { start, pass } = await machineWith({});
    const grant = await (await start()).checkout('compare');
    const other = await start();
    const abort = new AbortController();
    const waits = [{ wait: 1_000 }, { wait: 9_000, signal: abort.signal }, { wait: 9_000 }];
    const outcomes = Promise.all(waits.map((options) => codeOf(other.checkout('compare', options))));
    await pass(3_000);
    abort.abort({ code: 'aborted' });
    await grant.checkin();
    await pass(1_000);
    expect(await outcomes).toEqual(['WAIT_OVER', 'aborted', 'granted']);
  });

  test('take the seat of a paused process only after its grant has stopped holding', async () => {
    const { start, pass } = await machineWith({});
    const [stopped, other] = [await start(), await start()];
    const grant = await stopped.checkout('compare');
    stopped.runtime.pause();
    await pass(grant.leaseMs);
    expect([grant.holds, await codeOf(other.checkout('compare'))]).toEqual([false, 'NO_SEATS']);
    await pass(grant.leaseMs / 2);
    await other.checkout('compare');
    stopped.runtime.resume();
    await pass(grant.leaseMs);
    expect(grant.ended).toEqual({ code: 'reclaimed' });
  });

  test("take a sleeper's seat permanently, although it keeps another with a longer lease", async () => {
    const { start, pass } = await machineWith({}, { name: 'merge', leaseSeconds: 3_600 });
    const sleeper = await start();
    const grants = [await sleeper.checkout('compare'), await sleeper.checkout('merge')];
    sleeper.runtime.pause();
    await pass(600_000);
    grants.push(await (await start()).checkout('compare'));
    sleeper.runtime.resume();
    await pass(60_000);
    expect(grants.map(({ holds }) => holds)).toEqual([false, true, true]);
  });

  test.each([
    { count: 'uncounted', holding: [true, true] },
    { count: 3, holding: [true, true] },
    { count: 2, holding: [false, true] },
  ] as const)('take only the seats of sleepers that they need: $count', async ({ count, holding }) => {
    const { start, pass } = await machineWith({ count });
    const [sleepers, grants] = [[await start(), await start()], [] as Grant[]];
    for (const sleeper of sleepers) {
      grants.push(await sleeper.checkout('compare'));
      sleeper.runtime.pause();
      await pass(3_600_000);
    }
    await (await start()).checkout('compare');
    for (const { runtime } of sleepers) runtime.resume();
    await pass(1_000);
    expect(grants.map(({ holds }) => holds)).toEqual(holding);
  });

  test.each([
    { old: { expiresAt: '2026-01-05' }, code: 'EXPIRED' },
    { old: { version: '11.0' }, code: 'granted' },
  ])('keep their seats beside another edition: $old', async ({ old, code }) => {
    const { start, pass } = await machineWith(old);
    const window = await start(10);
    const renewed = await start(10, { text: await sign([{ count: 2 }, { name: 'merge' }]) });
    const grants = await renewed.checkoutAll([{ feature: 'compare' }, { feature: 'merge' }]);
    const events = grants.map(eventsOf);
    expect(await codeOf(window.checkout('compare').then((grant) => events.push(eventsOf(grant))))).toBe(code);
    await pass(130_000);
    expect([events.flat(), await codeOf(renewed.checkout('merge'))]).toEqual([[], 'NO_SEATS']);
  });

  test('have the terms of a license with servers', async () => {
    const tokens = ['mesh', 'solve'].map((name) => ({ name, version: '1', tokens: 2 }));
    const { start } = await machineWith(
      { sharedBy: ['user'], vendorData: 'pro' },
      { name: 'credits', count: 5, tokens },
      { name: 'export', count: 3, metered: 'day', days: 7 },
    );
    const [one, other] = [await start(), await start()];
    const { share } = await one.checkout('compare');
    expect(await other.checkout('compare')).toMatchObject({ share, vendorData: 'pro' });
    expect(await codeOf(one.checkout('compare', { version: '13' }))).toBe('VERSION_NOT_LICENSED');

    const both = [{ feature: 'mesh' }, { feature: 'solve' }];
    const [mesh] = await one.checkoutAll(both);
    await mesh?.checkin();
    expect(await codeOf(other.checkoutAll(both))).toBe('NO_SEATS');
    expect((await other.checkout('mesh')).takes).toMatchObject({ feature: 'credits', count: 2 });

    expect((await one.consume('export', { count: 3 })).left).toBe(0);
    expect(await codeOf(other.consume('export'))).toBe('USED_UP');
    expect((await (await start(1)).consume('export')).left).toBe(2);
    expect(await codeOf((await start(7)).consume('export'))).toBe('EXPIRED');
  });
});

describe('refusals', () => {
  test('a changed license, one for servers, a path, and a changed store', async () => {
    const { start, text, store } = await machineWith({ days: 30 });
    expect(await codeOf(start(0, { text: text.replace('"days": 30', '"days": 99') }))).toBe('LICENSE_SIGNATURE');
    expect(await codeOf(start(0, { text: await sign([{}], { servers }) }))).toBe('LICENSE_NEEDS_SERVERS');
    expect(await codeOf(start(0, { text: 'trial.lic' }))).toBe('INVALID_ARGUMENT');
    await start();
    store.text = store.text?.replace('"firstUseMs":1', '"firstUseMs":2');
    expect(await codeOf(start())).toBe('LICENSE_STORE_INVALID');
  });

  test('a license for another host, or where the host is not known', async () => {
    const { start, store } = await machineWith({});
    const text = await sign([{}], { hostId: hostBindingOf({ machineId: 'a1' }) });
    const on = (machineId: string) => ({
      ...store,
      machine: { ...thisMachine, hostFacts: async () => ({ machineId }) },
    });
    await start(0, { text, store: on('a1') });
    expect(await codeOf(start(0, { text, store: on('b2') }))).toBe('HOST_ID_MISMATCH');
    expect(await codeOf(start(0, { text }))).toBe('HOST_ID_UNKNOWN');
  });

  test.each([
    [{ machineId: 'b2' }, 'is for another machine'],
    [{ unreadable: 'too many open files' }, "can't be identified: too many open files"],
  ])('a license for a host, on a machine with the facts %j', async (facts, why) => {
    const { start, store } = await machineWith({});
    const text = await sign([{}], { hostId: hostBindingOf({ machineId: 'a1' }) });
    const machine = { ...thisMachine, hostFacts: async () => facts };
    await expect(start(0, { text, store: { ...store, machine } })).rejects.toThrow(why);
  });

  test('a license for another laptop, but not for this one outside its dock', async () => {
    const { start, store } = await machineWith({});
    const [dock, wifi] = ['3c:fd:fe:00:00:d0', '3c:fd:fe:00:00:f1'];
    const text = await sign([{}], { hostId: hostBindingOf({ machineId: 'a1', macs: [dock] }) });
    const onFake = (machineId: string, ...macs: string[]) => {
      const machine = { ...thisMachine, hostFacts: async () => ({ machineId, macs }) };
      return codeOf(start(0, { text, store: { ...store, machine } }));
    };
    expect([await onFake('a1', wifi), await onFake('b2', dock)]).toEqual(['granted', 'HOST_ID_MISMATCH']);
  });

  test('terms that servers would not enforce, and too many days', async () => {
    await expect(sign([{ days: 30 }], { servers })).rejects.toThrow('features[0].days');
    await expect(sign([{}], { servers, hostId: 'host:m1' })).rejects.toThrow('only for a license without servers');
    await expect(sign([{ days: licenseLimits.daysMax + 1 }])).rejects.toThrow('features[0].days');
  });
});
