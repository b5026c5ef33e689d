import { adminKeyOf } from '@lic/core/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import { personalAccessIdOf } from '@lic/vendor/internal/hosting';
import { describe, expect, it, vi } from 'vitest';
import { holdMs, minuteMs } from '../customer/customer.test.fixture.ts';
import { customerLimits } from '../customer/customer-rules.ts';
import { requireRecovery } from '../customer/opening.ts';
import { hostingLimits } from './hosting-limits.ts';
import { checkout, KeyedCustomer, label } from './personal-keys.test.fixture.ts';
import { accessIdOf } from './testing/hosting-world.ts';

/** The secret that `TestCustomer.administrator` adds. */
const token = 'the-secret-of-the-administrator';
const inventedKey = (number: number): string =>
  personalAccessIdOf(label, `ed25519:${String(number).padStart(43, 'A')}`);

describe('a personal key', () => {
  it('takes seats after a sleep without the office, until it is removed', async () => {
    const customer = await KeyedCustomer.start();
    customer.isOfficeUp = false;
    const ann = await customer.issue('ann');
    await customer.pass(minuteMs);
    expect(await customer.attempt(ann)).toBe('granted');
    await customer.administer({ verb: 'userRemove', names: ['ann'] });
    await customer.pass(minuteMs);
    expect(await customer.attempt(ann)).toBe('KEY_REMOVED');
    expect(customer.seen.starts).toBe(3);
  });

  it("reads no names, not even with an administrator's secret or a claimed name", { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    await customer.administrator();
    await customer.ask('eve', checkout);
    const ann = await customer.dial(await customer.issue('ann'));
    expect(await customer.outcome(ann.send({ t: 'status', token }))).toBe('UNAUTHORIZED');
    expect(await customer.outcome(ann.send({ t: 'admin', token, request: { verb: 'userKeys' } }))).toBe('UNAUTHORIZED');
    expect(await customer.until(ann.send({ t: 'status' }))).toHaveProperty('report');
    expect(await customer.outcome(ann.request(checkout))).toBe('NO_SEATS');
    expect(ann.frames.join()).not.toContain('"eve"');
  });

  it('frees the seat of its crashed program, whichever user that has claimed', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const ann = await customer.issue('ann');
    const crashed = await customer.dial(ann, 7);
    await customer.until(crashed.request(checkout));
    crashed.close('reset');
    const restarted = await customer.dial(ann, 8);
    restarted.ended = [7];
    expect(await customer.outcome(restarted.request(checkout))).toBe('granted');
  });

  it('wakes no lapsed server, and outlasts a renewal with a new license key', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const ann = await customer.issue('ann');
    await customer.administer({ verb: 'userRequire', isRequired: true });
    await customer.pass(minuteMs);
    Object.assign(customer.sale, { revision: 2, hasEnded: true });
    expect(await customer.attempt(ann)).toBe('ACCESS_REFUSED');
    expect(customer.seen.starts).toBe(1);

    Object.assign(customer.sale, { revision: 3, hasEnded: false, accessIds: [accessIdOf(1, 2)] });
    await customer.pass(minuteMs);
    expect(await customer.attempt(ann)).toBe('granted');
    expect(await customer.attempt(accessIdOf(1, 2))).toBe('KEY_REQUIRED');
  });

  it('is not locked out by a damaged list', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const ann = await customer.issue('ann');
    await customer.pass(minuteMs);
    await customer.hostingStorage.customer(label).write('personal-keys', new Uint8Array(3));
    expect(await customer.attempt(ann)).toBe('granted');
    await customer.pass(minuteMs);
    expect(await customer.attempt(inventedKey(1))).toBe('ACCESS_REFUSED');
  });
});

it('gives no backup for a move if keys were required just before the closing', { tags: 'slow' }, async () => {
  const customer = await KeyedCustomer.start();
  const token = 'the-secret-of-the-administrator';
  await customer.administer({ verb: 'adminAdd', name: 'bea', key: (await adminKeyOf(token)).publicKey, role: 'admin' });
  await customer.administer({ verb: 'userRequire', isRequired: true });
  Object.assign(customer.sale, { revision: 2, move: { id: 'move-1', isSigned: false }, accessIds: [accessIdOf(1, 9)] });
  await customer.pass(2 * hostingLimits.pullGapMs);
  const mover = await customer.dial(accessIdOf(1, 9));
  const answer = await customer.until(mover.send({ t: 'admin', token, request: { verb: 'backup' } }));
  expect(answer).toMatchObject({ code: 'NOT_READY', message: expect.stringContaining('personal keys are required') });
});

it('wakes no server for invented keys, pulls nothing, and reads once a second', { tags: 'slow' }, async () => {
  const customer = await KeyedCustomer.start();
  await customer.issue('ann');
  await customer.pass(minuteMs);
  const before = { ...customer.seen };
  const answers = [];
  for (let number = 0; number < 20; number++) {
    answers.push(customer.open(inventedKey(number)).answer);
    await customer.pass(90);
  }
  for (const answer of answers) expect(await customer.outcome(answer)).toBe('ACCESS_REFUSED');
  await customer.pass(minuteMs);
  expect(customer.seen).toEqual({ ...before, reads: before.reads + 3 });
  expect(customer.hosting.customersInMemory).toBe(0);
});

describe('an ended key', () => {
  async function asleepAfterRemoval(): Promise<{ customer: KeyedCustomer; ann: string }> {
    const customer = await KeyedCustomer.start();
    const ann = await customer.issue('ann');
    await customer.administer({ verb: 'userRemove', names: ['ann'] });
    await customer.attempt(ann);
    await customer.pass(2.5 * hostingLimits.restMs);
    return { customer, ann };
  }

  it('loses its connection after a denial, and keeps its running seat', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const old = await customer.issue('ann');
    const holder = await customer.dial(old);
    const waiter = await customer.dial(old);
    await customer.until(holder.request(checkout));
    await customer.until(waiter.request({ ...checkout, waitMs: minuteMs }));
    await customer.issue('ann');
    expect(await customer.outcome(holder.request({ ...checkout, attempt: 2 }))).toBe('KEY_REPLACED');
    await customer.pass(10);
    expect(waiter.frames.at(-1)).toContain('KEY_REPLACED');
    expect([holder.isClosed, waiter.isClosed]).toEqual([true, true]);

    const resumed = await customer.dial(old);
    expect(await customer.until(resumed.resume(holder))).toMatchObject({ grants: [{ state: 'active' }] });
    for (let beats = 0; beats < 3; beats++) {
      await customer.pass(holdMs / 2);
      expect(await customer.outcome(resumed.heartbeat())).toBe('heartbeatAnswer');
    }
  });

  it('is not denied before its client could show a newer key', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const holder = await customer.dial(await customer.issue('ann'));
    await customer.until(holder.request(checkout));
    await customer.issue('ann');
    void holder.request(checkout);
    await customer.pass(10);
    expect(holder.isClosed).toBe(true);
    expect(holder.frames.join()).not.toContain('KEY_REPLACED');
  });

  it('keeps no server awake with an open connection and an empty session', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const job = await customer.dial(await customer.issue('nightly', { forMs: minuteMs }));
    const granted = await customer.until(job.request(checkout));
    await customer.until(job.request({ t: 'checkin', grant: granted.t === 'granted' && granted.grant.id }));
    for (let minutes = 0; minutes < 9; minutes++) {
      void job.heartbeat();
      await customer.pass(minuteMs);
    }
    expect(customer.hosting.customersInMemory).toBe(0);
  });

  it('postpones no sleep by its attempts', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const ann = await customer.issue('ann');
    await customer.administer({ verb: 'userRemove', names: ['ann'] });
    for (let attempts = 0; attempts < 3; attempts++) {
      expect(await customer.attempt(ann)).toBe('KEY_REMOVED');
      await customer.pass(4_000);
    }
    expect(await customer.hosting.metrics()).toMatch(/^lic_hosting_\w*awake\w* 0$/m);
  });

  it('reads its true reason every ten seconds, while the server sleeps', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const ann = await customer.issue('ann');
    await customer.issue('ann');
    for (let attempts = 0; attempts < 60; attempts++) {
      expect(await customer.attempt(ann)).toBe('KEY_REPLACED');
      await customer.pass(10_100);
    }
    expect(customer.seen.starts).toBe(2);

    await customer.administer({ verb: 'userRemove', names: ['ann'] });
    await customer.pass(minuteMs);
    expect(await customer.attempt(ann)).toBe('KEY_REMOVED');
    await customer.pass(6 * minuteMs);
    expect(customer.hosting.customersInMemory).toBe(0);
  });

  it('wakes the server for a return, also after too many requests for the status', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const ann = await customer.issue('ann');
    await customer.administer({ verb: 'userRemove', names: ['ann'] });
    const outcomes = [];
    for (let attempts = 0; attempts < 8; attempts++) {
      outcomes.push(await customer.outcome((await customer.dial(ann)).send({ t: 'status' })));
      await customer.pass(20_000);
    }
    expect(outcomes).toEqual([...Array(6).fill('statusAnswer'), 'REFUSED', 'REFUSED']);

    const borrower = await customer.dial(ann);
    expect(await customer.outcome(borrower.send({ t: 'return', borrow: 'A'.repeat(22) }))).toBe('returned');
    expect(borrower.frames.filter((frame) => frame.includes('"welcome"'))).toHaveLength(1);
  });

  it('learns from a sleeping server that its session is over', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const ann = await customer.issue('ann');
    const earlier = await customer.dial(ann);
    await customer.until(earlier.request(checkout));
    await customer.administer({ verb: 'userRemove', names: ['ann'] });
    await customer.pass(holdMs + minuteMs);
    await customer.attempt(ann);
    const { starts } = customer.seen;
    for (let programs = 0; programs < 7; programs++) {
      await customer.pass(20_000);
      expect(await customer.outcome((await customer.dial(ann)).resume(earlier))).toBe('ENDED');
    }
    expect(customer.seen.starts).toBe(starts);
  });

  it('wakes no server with the probes of a client that reports its health', { tags: 'slow' }, async () => {
    const { customer, ann } = await asleepAfterRemoval();
    const { starts } = customer.seen;
    const answer = await customer.until((await customer.dial(ann)).heartbeat(1));
    expect([answer.t, customer.seen.starts]).toEqual(['heartbeatRefused', starts]);
  });

  it('gets no repeat of a welcome that the server has sent without control', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const ann = await customer.issue('ann');
    await customer.administer({ verb: 'userRemove', names: ['ann'] });
    const { client, answer } = customer.open(ann);
    const withoutControl = JSON.stringify({ ...(await customer.until(answer)), state: 'candidate' });
    client.close();
    vi.spyOn(customer.server, 'accept').mockImplementationOnce((connection) => {
      connection.onFrame(() => void connection.send(withoutControl));
    });
    (await customer.dial(ann)).close();
    await customer.pass(2.5 * hostingLimits.restMs);
    expect(await customer.until(customer.open(ann).answer)).toMatchObject({ t: 'welcome', state: 'in-control' });
    expect(customer.seen.starts).toBe(1);
  });

  it("is welcomed by a sleeping server in its client's newest protocol", { tags: 'slow' }, async () => {
    const { customer, ann } = await asleepAfterRemoval();
    for (const max of [3, 2, 3]) {
      const { answer } = customer.open(ann, undefined, { protocol: { min: 1, max } });
      expect(await customer.until(answer)).toMatchObject({ t: 'welcome', protocol: max });
    }
    expect(customer.seen.starts).toBe(1);
    const { answer } = customer.open(ann, undefined, { protocol: { min: 98, max: 99 } });
    expect(await customer.outcome(answer)).toBe('PROTOCOL_UNSUPPORTED');
  });

  it('gets the license from a sleeping server, although a program polls the status', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const ann = await customer.issue('ann');
    const welcome = await customer.until(customer.open(ann).answer);
    const licenseHash = welcome.t === 'welcome' && welcome.licenseHash;
    await customer.administer({ verb: 'userRemove', names: ['ann'] });
    for (let polls = 0; polls < 7; polls++) {
      const { client, answer } = customer.open(ann, undefined, { licenseHash });
      await customer.until(answer);
      await customer.until(client.send({ t: 'status' }));
      await customer.pass(20_000);
    }
    expect(await customer.attempt(ann)).toBe('KEY_REMOVED');
  });

  it("uses up none of the others' rate limits", { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const old = await customer.issue('ann');
    const ann = await customer.dial(await customer.issue('ann'));
    // Four requests of this size count as twice the burst of a customer.
    const request = { verb: 'policyCheck', text: '#'.repeat(customerLimits.policyCharsWeighedMax) };
    for (let count = 0; count < 4; count++) {
      const flooder = await customer.dial(old);
      expect(await customer.outcome(flooder.send({ t: 'admin', token, request }))).toBe('UNAUTHORIZED');
    }
    const beganMs = customer.runtime.monotonic();
    // A message delays the next one of its connection, unless it begins a session.
    for (let count = 0; count < 3; count++) await customer.until(ann.request(checkout));
    expect(customer.runtime.monotonic() - beganMs).toBeLessThan(100);
  });
});

describe('the administrator', () => {
  async function keyNotices(customer: KeyedCustomer): Promise<string[]> {
    const client = await customer.dial(accessIdOf(1));
    const answer = await customer.until(client.send({ t: 'status', token }));
    client.close();
    if (!('report' in answer)) throw new Error('The status was refused.');
    return (answer.report.noticeDetails ?? []).filter(({ code }) => code.startsWith('KEYS_')).map(({ text }) => text);
  }

  it('is told of a key that expires within two weeks', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    await customer.administrator();
    await customer.issue('nightly', { forMs: 14 * dayMs + minuteMs });
    expect(await keyNotices(customer)).toEqual([]);
    await customer.pass(2 * minuteMs);
    expect(await keyNotices(customer)).toEqual([expect.stringContaining('The personal key of nightly expires on')]);
  });

  it('is told of a restore, unless it came before the first key', { tags: 'slow' }, async () => {
    const customer = await KeyedCustomer.start();
    const restore = async (): Promise<void> => {
      await customer.pass(2 * holdMs);
      await requireRecovery(customer.hostingStorage.customer(label), customer.runtime.now());
    };
    await customer.administer({
      verb: 'adminAdd',
      name: 'root',
      key: (await adminKeyOf(token)).publicKey,
      role: 'admin',
    });
    await restore();
    await customer.issue('ann');
    await customer.pass(2 * holdMs);
    expect(await keyNotices(customer)).toEqual([]);
    await restore();
    expect(await keyNotices(customer)).toEqual([expect.stringContaining('were restored from a backup')]);
  });
});
