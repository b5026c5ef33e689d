import { ed25519Scheme, hostBindingOf, type LicenseFeature, licenseLimits, signLicense, type Terms } from '@lic/core';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, test } from 'vitest';
import type { Grant } from '../grant.ts';
import { thisMachine } from '../node.ts';
import { fullDisk, memoryStore } from '../testing/borrow-stores.ts';
import { type OpenLicenseOptions, openLicense } from './open-license.ts';

const dayMs = 86_400_000;
const { publicKey: vendorKey, privateKeyPem } = await ed25519Scheme.generate();
const servers = [{ rank: 1, name: 'primary', address: 'tls://lic1:7411', key: vendorKey }];

function sign(features: readonly Partial<LicenseFeature>[], more: Partial<Terms> = {}, id = 'trial'): Promise<string> {
  const filled = features.map((feature) => ({ name: 'compare', version: '12.0', count: 1, ...feature }));
  const terms = { vendor: 'acme', licensee: 'Ann', servers: [], features: filled, ...more };
  return signLicense({ terms, id, issuedAt: '2026-01-01T00:00:00Z', privateKeyPem });
}

/** A machine with one store. `start` is a new process, whose clock shows so many days after 2026-01-01. */
async function machineWith(...features: readonly Partial<LicenseFeature>[]) {
  const [world, store, text] = [createVirtualWorld({ seed: 1 }), memoryStore(), await sign(features)];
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

describe('a trial', () => {
  test('lasts for its days from the first use, then for its grace period', async () => {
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

  test('does not open while the clock is more than a day behind; a bought license in the same store does', async () => {
    const { start } = await machineWith({ days: 30 });
    expect(await codeOf(start(-2))).toBe('CLOCK_SET_BACK');
    await start(20);
    expect(await codeOf(start(18))).toBe('CLOCK_SET_BACK');
    const bought = await start(-2, { text: await sign([{}], {}, 'bought') });
    expect(await bought.checkout('compare')).toMatchObject({ holds: true, expiresAt: undefined });
    expect((await start(19.5)).firstUsedAt).toEqual(new Date('2026-01-21'));
  });

  test('is extended by a license with the same id, which keeps the first use', async () => {
    const { start } = await machineWith({ days: 10 });
    await start();
    const extended = await start(15, { text: await sign([{ days: 20 }]) });
    expect((await extended.checkout('compare')).expiresAt).toEqual(new Date('2026-01-21'));
  });
});

describe('a wrong clock', () => {
  test.each([{ days: 365 }, { expiresAt: '2026-12-31' }])('long after the end of %o is not recorded', async (terms) => {
    const { start, store } = await machineWith(terms);
    await start();
    const saved = store.text;
    const message = expect.stringContaining('Either it has expired, or the clock is wrong');
    await expect((await start(396)).checkout('compare')).rejects.toMatchObject({ code: 'EXPIRED', message });
    expect(store.text).toBe(saved);
    const outcomes = [];
    for (const day of [1, 394, 3650, 2]) outcomes.push(await codeOf((await start(day)).checkout('compare')));
    expect(outcomes).toEqual(['granted', 'EXPIRED', 'EXPIRED', 'EXPIRED']);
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

  test('does not undo daily use, or the days off of a trial', async () => {
    const seat = await machineWith({ expiresAt: '2028-12-31' });
    for (const day of [0, 1, 2, 3]) await seat.start(day);
    const trial = await machineWith({ days: 30 });
    for (const day of [100, 120]) await trial.start(day);
    for (const started of [() => seat.start(1), () => trial.start(101), () => trial.start(1)])
      expect(await codeOf(started())).toBe('CLOCK_SET_BACK');
  });
});

test('a first use, a seat or a consumption that can not be recorded is refused', async () => {
  const { start, store } = await machineWith({ days: 30 }, { name: 'export', metered: 'day' });
  store.before = fullDisk;
  expect(await codeOf(start())).toBe('STORE_FAILED');
  store.before = () => {};
  const license = await start();
  store.before = fullDisk;
  expect(await codeOf(license.checkout('compare'))).toBe('STORE_FAILED');
  expect(await codeOf(license.consume('export'))).toBe('STORE_FAILED');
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

  test('wait for a seat, give up, or abort', async () => {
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

  test('lose a grant while the store fails, and resume it', async () => {
    const { start, pass, store } = await machineWith({});
    const grant = await (await start()).checkout('compare');
    const events = eventsOf(grant);
    store.before = () => {
      throw new Error('the disk is full');
    };
    await pass(2 * grant.leaseMs);
    expect([events, grant.signal.aborted]).toEqual([['lost'], true]);
    store.before = () => {};
    await pass(grant.leaseMs);
    expect([events, grant.signal.aborted]).toEqual([['lost', 'resumed'], false]);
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
