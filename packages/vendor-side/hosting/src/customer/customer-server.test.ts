import type { LicenseFeature } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { adminRequestSchema } from '@lic/protocol/internal';
import { sleep } from '@lic/runtime/internal/async';
import { describe, expect, it, vi } from 'vitest';
import { delayedStorage } from '../storage/testing/delayed-storage.ts';
import { holdMs, hourMs, identities, minuteMs, TestCustomer } from './customer.test.fixture.ts';
import { customerLimits } from './customer-rules.ts';
import { customerVerbs, withheldVerbs } from './customer-verbs.ts';
import { requireRecovery } from './opening.ts';
import { ProcessClock } from './process-clock.ts';

const seats = (count: number, terms: Partial<LicenseFeature> = {}) => [{ name: 'cad', version: '1', count, ...terms }];
const checkout = { t: 'checkout', feature: 'cad', count: 1 };
const granted = { t: 'granted' };
const denied = (code: string, facts: object = {}) => ({ t: 'denied', denial: { code, ...facts } });

async function awake(features = seats(1), options: Parameters<TestCustomer['wake']>[0] = {}): Promise<TestCustomer> {
  const customer = new TestCustomer();
  await customer.sell(features);
  await customer.wake(options);
  return customer;
}

describe('what a customer may ask', () => {
  it('has each admin verb on exactly one side', () => {
    const all = adminRequestSchema.options.map(({ shape }) => shape.verb.value);
    expect([...customerVerbs, ...Object.values(withheldVerbs).flat()].sort()).toEqual(all.sort());
  });

  it("shows no feature for a cancellation's file", { tags: 'slow' }, async () => {
    const customer = await awake(seats(5));
    await customer.administrator();
    const file = await customer.sell([{ name: 'cancelled', version: '0', count: 1, expiresAt: '2020-01-01' }]);
    await customer.until(customer.server.installLicense(file));
    const client = await customer.connect();
    const status = await customer.until(client.send({ t: 'status', token: 'the-secret-of-the-administrator' }));
    expect(status).toMatchObject({ report: { pools: [] } });
    expect(JSON.stringify(status)).not.toContain('cancelled 0');
  });

  it("refuses an administrator's old file after a reduction", async () => {
    const customer = await awake(seats(5));
    const old = customer.license;
    const ask = await customer.administrator();
    await customer.until(customer.server.installLicense(await customer.sell(seats(1))));
    const requests = [
      { verb: 'reload', license: old },
      { verb: 'licenseAdd', license: old, yes: true },
      { verb: 'timeAccept' },
      { verb: 'timeReset', yes: true },
      { verb: 'rollbackAccept' },
    ] as const;
    for (const request of requests)
      expect(await ask(request)).toMatchObject({ t: 'error', details: { reason: 'NOT_FOR_HOSTED_SEATS' } });
    expect(await customer.ask('ann', { ...checkout, count: 2 })).toMatchObject(denied('COUNT_TOO_HIGH'));
  });

  it('serves no verb without a role', async () => {
    const customer = await awake();
    const client = await customer.connect();
    for (const token of [undefined, 'guess'])
      expect(await customer.until(client.send({ t: 'admin', token, request: { verb: 'grants' } }))).toMatchObject({
        code: 'UNAUTHORIZED',
      });
  });

  it("shows neither the process's id nor its paths", async () => {
    const customer = new TestCustomer();
    const { fileSystem } = customer.storage.usage;
    const folder = '/srv/seats/acme/usage';
    const fail = () => Promise.reject(new Error(`EACCES: permission denied, '${folder}'`));
    const broken = new Proxy(fileSystem, { get: () => fail });
    customer.storage = { ...customer.storage, usage: { fileSystem: broken, folder } };
    await customer.sell(seats(1));
    await customer.wake();
    await customer.administrator();
    await customer.pass(5_000);
    const client = await customer.connect();
    const status = await customer.until(client.send({ t: 'status', token: 'the-secret-of-the-administrator' }));
    expect(status).not.toHaveProperty('report.servers.0.pid');
    expect(JSON.stringify(status)).toContain('EACCES');
    expect(JSON.stringify(status)).not.toContain('/srv');
  });

  it('limits policies, and applies one within the limits', async () => {
    const ask = await (await awake()).administrator();
    const apply = (text: string) => ask({ verb: 'policyApply', text: `policy: 1\n${text}` });
    const names = (count: number, end: string) => Array.from({ length: count }, (_, at) => `u${at}${end}`);
    const patterns = (count: number) => `patterns: true\ngroups:\n  team: [${names(count, '*').join(', ')}]\n`;
    const refused = (text: string) => ({ t: 'error', message: expect.stringContaining(text) });
    expect(await apply(patterns(customerLimits.policyPatternsMax))).toMatchObject({ t: 'adminAnswer' });
    expect(await apply(patterns(customerLimits.policyPatternsMax + 1))).toMatchObject(
      refused('100 different patterns'),
    );
    expect(await apply('groups:\n  team: { directory: staff }\n')).toMatchObject(refused('from a directory'));
  });

  it('applies a policy of megabytes, and limits how many it parses', { tags: 'slow' }, async () => {
    const customer = await awake();
    const ask = await customer.administrator();
    const text = 'policy: 1\n#'.padEnd(customerLimits.policyChars.burst / 4.5, '#');
    expect(await ask({ verb: 'policyApply', text })).toMatchObject({ t: 'adminAnswer' });
    expect(await customer.ask('ann', checkout)).toMatchObject(granted);
    for (let count = 1; count < 4; count++)
      expect(await ask({ verb: 'policyCheck', text })).toMatchObject({ t: 'adminAnswer' });
    expect(await ask({ verb: 'policyCheck', text })).toMatchObject({
      code: 'BUSY',
      message: expect.stringContaining('large policies'),
    });
  });

  it('limits costly requests that come over many connections, and still serves seats and the console', async () => {
    const customer = await awake();
    await customer.administrator();
    const request = { verb: 'policyCheck', text: 'policy: 1\n#'.padEnd(customerLimits.policyCharsWeighedMax, '#') };
    const check = async () => {
      const client = await customer.connect();
      return customer.until(client.send({ t: 'admin', token: 'the-secret-of-the-administrator', request }));
    };
    const answers = [];
    for (let count = 0; count < 8; count++) answers.push(await check());
    expect(answers.at(0)).toMatchObject({ t: 'adminAnswer' });
    expect(answers.at(-1)).toMatchObject({ code: 'BUSY' });
    expect(await customer.ask('ann', checkout)).toMatchObject(granted);
    const page = await customer.until(customer.server.access('10.0.0.1', 'the-secret-of-the-administrator'));
    expect(await customer.until(page.run({ verb: 'me' }))).toMatchObject({ result: { role: 'admin' } });
    await customer.pass(customerLimits.delayMsMax);
    expect(await check()).toMatchObject({ t: 'adminAnswer' });
  });
});

describe('a change of the license', () => {
  /** A customer with one seat in use, whose next pull takes a second and brings `count` seats. */
  async function afterPurchase(count: number) {
    let pull = async (): Promise<void> => {};
    const customer = await awake(seats(1), { beforeDenial: () => pull() });
    const holder = await customer.connect('ann');
    await customer.until(holder.request(checkout));
    const license = await customer.sell(seats(count));
    pull = async () => {
      await sleep(customer.runtime, 1_000);
      await customer.server.installLicense(license);
    };
    return { customer, holder };
  }

  it('raises a notice for the rules that it makes stale, and lets the policy be edited', async () => {
    const customer = await awake();
    const ask = await customer.administrator();
    const text = 'policy: 1\ngroups: { students: [eve] }\nfeatures: { cad: { exclude: [{ group: students }] } }';
    await ask({ verb: 'policyApply', text });
    await customer.until(customer.server.installLicense(await customer.sell(seats(1, { name: 'newer' }))));
    expect(await ask({ verb: 'policyApply', text: text.replace('eve', 'eve, zoe') })).toMatchObject({
      t: 'adminAnswer',
    });
    const client = await customer.connect();
    expect(await customer.until(client.send({ t: 'status' }))).toMatchObject({
      report: { noticeDetails: expect.arrayContaining([expect.objectContaining({ code: 'POLICY_STALE' })]) },
    });
  });

  it('counts before a denial, which is not recorded', async () => {
    const { customer } = await afterPurchase(2);
    expect(await customer.ask('bob', checkout)).toMatchObject(granted);
    expect(await customer.usage()).not.toContainEqual(expect.objectContaining({ kind: 'denied' }));
  });

  it('delays no heartbeat, keeps the order of a session, and runs a repeat once', async () => {
    const { customer, holder } = await afterPurchase(3);
    const startedMs = customer.world.nowMs;
    const answers = [
      holder.request(checkout),
      holder.send({ ...checkout, session: holder.session, seq: 2, awaited: 1, attempt: 1, epoch: 1 }),
      holder.request({ t: 'checkin', grant: 'g0' }),
    ];
    expect(await customer.until(holder.heartbeat())).toMatchObject({ t: 'heartbeatAnswer' });
    expect(customer.world.nowMs).toBe(startedMs);
    expect(await customer.until(Promise.all(answers))).toMatchObject([
      granted,
      granted,
      { message: expect.stringContaining('holds no grant') },
    ]);
    expect(await customer.ask('bob', checkout)).toMatchObject(granted);
  });

  it('counts for checkouts that race for the last seat', async () => {
    const { customer, holder } = await afterPurchase(2);
    await customer.until(holder.request({ t: 'goodbye' }));
    const clients = [await customer.connect('bob'), await customer.connect('eve')];
    const answers = await customer.until(Promise.all(clients.map((client) => client.request(checkout))));
    expect(answers).toMatchObject([granted, granted]);
  });

  it('serves the queue', async () => {
    const { customer } = await afterPurchase(2);
    const bob = await customer.connect('bob');
    expect(await customer.until(bob.request({ ...checkout, waitMs: hourMs }))).toMatchObject({ t: 'queued' });
    await customer.pass(2_000);
    expect(bob.frames.at(-1)).toContain('"grant"');
  });

  it('queues racing checkouts immediately, so that no later one overtakes them', async () => {
    const { customer } = await afterPurchase(1);
    const clients = [await customer.connect('bob'), await customer.connect('eve')];
    const startedMs = customer.world.nowMs;
    const answers = Promise.all(clients.map((client) => client.request({ ...checkout, waitMs: hourMs })));
    expect(await customer.until(answers)).toMatchObject([{ t: 'queued' }, { t: 'queued' }]);
    expect(customer.world.nowMs).toBe(startedMs);
  });

  it("is active before the first checkout after a sleep, also with a new server's key", { tags: 'slow' }, async () => {
    const customer = await awake(seats(5));
    await customer.sleep();
    await customer.pass(hourMs);
    customer.identity = identities.second;
    await customer.sell(seats(1));
    await customer.wake();
    expect(await customer.ask('ann', checkout)).toMatchObject(granted);
    await customer.pass(minuteMs);
    expect(await customer.ask('bob', checkout)).toMatchObject(denied('NO_SEATS'));
  });

  it('keeps the active license if a file is not valid', async () => {
    const customer = await awake();
    const forged = customer.license.replace(/"count": ?1/, '"count": 9');
    await expect(customer.until(customer.server.installLicense(forged))).rejects.toThrow(/signature/i);
    expect(await customer.ask('ann', { ...checkout, count: 2 })).toMatchObject(denied('COUNT_TOO_HIGH'));
  });
});

describe('opening', () => {
  it("waits for the default lease's hold even if all leases are shorter, since a lost file may have had it", async () => {
    const customer = await awake(seats(1, { leaseSeconds: 30 }), { isFirstStart: false });
    expect(await customer.ask('ann', checkout)).toMatchObject(denied('NOT_OPEN_YET', { leftMs: holdMs }));
  });

  it('opens each feature of a restored log after its own hold, also while it sleeps', async () => {
    const rarelyUsed = { name: 'field', version: '1', count: 1, leaseSeconds: 86_400 };
    const customer = await awake([...seats(1), rarelyUsed]);
    await customer.sleep();
    await customer.pass(hourMs);
    customer.lossNoticedAtMs = customer.runtime.now();
    await customer.pass(holdMs);
    await customer.wake();
    expect(await customer.ask('ann', checkout)).toMatchObject(granted);
    expect(await customer.ask('ann', { ...checkout, feature: 'field' })).toMatchObject(denied('NOT_OPEN_YET'));
  });

  it.for([14, 15])(
    'waits for the leases of a restored log if a renewal has shorter ones, at version %i',
    async (max) => {
      const options = { ledgerVersionMax: max };
      const customer = await awake(seats(1, { leaseSeconds: 3_600 }), options);
      await customer.sleep();
      await customer.pass(hourMs);
      customer.lossNoticedAtMs = customer.runtime.now();
      await customer.sell(seats(2));
      for (const sleptMs of [0, hourMs]) {
        await customer.pass(sleptMs);
        await customer.wake(options);
        expect(await customer.ask('ann', checkout)).toMatchObject(denied('NOT_OPEN_YET'));
        await customer.sleep();
      }
      await customer.wake(options);
      await customer.pass(13 * minuteMs);
      expect(await customer.ask('ann', { ...checkout, count: 2 })).toMatchObject(granted);
    },
  );

  it('waits from when the loss was noticed, not from each waking', async () => {
    const customer = await awake(seats(1), { isFirstStart: false });
    await customer.pass(4 * minuteMs);
    expect(customer.server.isIdle).toBe(false);
    await customer.sleep();
    await customer.wake();
    const leftMs = holdMs - 4 * minuteMs;
    expect(await customer.ask('ann', checkout)).toMatchObject(denied('NOT_OPEN_YET', { leftMs }));
    await customer.pass(leftMs);
    expect(await customer.ask('ann', checkout)).toMatchObject(granted);
  });

  it.each([
    { wakesAfterMs: minuteMs, answer: denied('NOT_OPEN_YET', { leftMs: holdMs - minuteMs }) },
    { wakesAfterMs: hourMs, answer: granted },
  ])('recovers a restored log once, $wakesAfterMs ms after the loss', async ({ wakesAfterMs, answer }) => {
    const customer = await awake();
    await customer.sleep();
    await customer.pass(hourMs);
    customer.lossNoticedAtMs = customer.runtime.now();
    await customer.pass(wakesAfterMs);
    await customer.wake();
    expect(await customer.ask('ann', checkout)).toMatchObject(answer);
    await customer.sleep();
    await customer.wake();
    expect((await customer.usage()).filter(({ kind }) => kind === 'recovered')).toHaveLength(1);
  });

  it('waits after a restore although license time is ahead of the clock that has dated the loss', async () => {
    const customer = await awake();
    await customer.sleep();
    const { runtime } = customer;
    const storage = delayedStorage(runtime, customer.delay);
    const openClock = () =>
      ProcessClock.open(
        {
          read: (name) => storage.read(name),
          write: (name, bytes) => storage.write(name, bytes),
          lossNoticedAtMs: customer.lossNoticedAtMs,
        },
        { runtime, logger: silentLogger },
      );
    await (await openClock()).close();
    runtime.stepWall(-hourMs);
    customer.lossNoticedAtMs = runtime.now();
    // A restart of the process must not forget it.
    await (await openClock()).close();
    const clock = await openClock();
    await customer.wake({ runtime: clock.runtime, markAtLossMs: clock.markAtLossMs });
    expect(await customer.ask('ann', checkout)).toMatchObject(denied('NOT_OPEN_YET', { leftMs: holdMs }));
    await customer.pass(holdMs);
    expect(await customer.ask('ann', checkout)).toMatchObject(granted);
  });

  it("waits after the vendor has recovered one customer's log", async () => {
    const customer = await awake();
    await customer.sleep();
    await customer.pass(hourMs);
    await requireRecovery(customer.storage, customer.runtime.now());
    await customer.wake();
    expect(await customer.ask('ann', checkout)).toMatchObject(denied('NOT_OPEN_YET', { leftMs: holdMs }));
  });
});

describe('a holder that has gone', () => {
  it('leaves its seat to its restarted product, without a pull, if its process has ended', async () => {
    const beforeDenial = vi.fn(async () => {});
    const customer = await awake(seats(1), { beforeDenial });
    const crashed = await customer.connect('ann', 7);
    await customer.until(crashed.request(checkout));
    crashed.close();
    await customer.pass(minuteMs);

    const early = await customer.connect('ann', 8);
    const message = expect.stringMatching(
      /in use\. An earlier program run by this user .* in about 301 s, unless that program reconnects\.$/,
    );
    expect(await customer.until(early.request(checkout))).toMatchObject(denied('NO_SEATS', { message }));
    expect(beforeDenial).toHaveBeenCalled();

    beforeDenial.mockClear();
    const restarted = await customer.connect('ann', 9);
    restarted.ended = [7];
    expect(await customer.until(restarted.request(checkout))).toMatchObject(granted);
    expect(beforeDenial).not.toHaveBeenCalled();
  });

  it.each([1, 2, 4])('keeps the server awake for as many holds after %i reported crashes', async (crashes) => {
    const onIdle = vi.fn();
    const customer = await awake(seats(1), { onIdle });
    for (let id = 1; id <= crashes + 1; id++) {
      const program = await customer.connect('ann', id);
      program.ended = [id - 1];
      expect(await customer.until(program.request(checkout))).toMatchObject(granted);
      if (id > crashes) await customer.until(program.request({ t: 'goodbye' }));
      program.close();
    }
    onIdle.mockClear();
    expect(customer.server.sessions).toBe(0);
    await customer.pass(crashes * holdMs - 5_000);
    expect(customer.server.isIdle).toBe(false);
    expect(onIdle).not.toHaveBeenCalled();
    await customer.pass(10_000);
    expect(onIdle).toHaveBeenCalledOnce();
  });

  it('leaves its seat to a colleague, if its restarted product has found a free one', async () => {
    const customer = await awake(seats(2));
    const crashed = await customer.connect('ann', 7);
    await customer.until(crashed.request(checkout));
    crashed.close();
    const restarted = await customer.connect('ann', 8);
    restarted.ended = [7];
    expect(await customer.until(restarted.request(checkout))).toMatchObject(granted);
    expect(await customer.ask('bob', checkout)).toMatchObject(granted);
  });

  it('keeps its seat after a FIN, and a denial says for how long', async () => {
    const onIdle = vi.fn();
    const customer = await awake(seats(1, { reclaim: 'disconnect' }), { onIdle });
    const ann = await customer.connect('ann');
    await customer.until(ann.request(checkout));
    const bob = await customer.connect('bob');
    expect(await customer.until(bob.request(checkout))).not.toHaveProperty('denial.earliestMs');
    bob.close();
    const earliestMs = customer.runtime.now() + holdMs;
    ann.close('orderly');
    await customer.pass(minuteMs);

    const eve = await customer.connect('eve');
    const message = expect.stringContaining('free in about 301 s');
    expect(await customer.until(eve.request(checkout))).toMatchObject(denied('NO_SEATS', { earliestMs, message }));
    eve.close();
    await customer.pass(holdMs - minuteMs - 1_000);
    expect(onIdle).not.toHaveBeenCalled();
    await customer.pass(2_000);
    expect(onIdle).toHaveBeenCalled();
  });

  it.each([
    { wakesAfterMs: holdMs - 1_000, answer: denied('NO_SEATS') },
    { wakesAfterMs: hourMs, answer: granted },
  ])('is judged by its silence, $wakesAfterMs ms after a restart', async ({ wakesAfterMs, answer }) => {
    const customer = await awake();
    await customer.ask('ann', checkout);
    await customer.sleep();
    const silentSinceMs = customer.runtime.monotonic();
    await customer.pass(wakesAfterMs);
    await customer.wake({ silentSinceMs });
    expect(await customer.ask('bob', checkout)).toMatchObject(answer);
  });
});

describe('the cost of a server', () => {
  it('is less than one timer a second at rest, and none after its stop', async () => {
    const customer = await awake();
    await customer.ask('ann', checkout);
    const before = customer.world.events;
    await customer.pass(5 * minuteMs);
    expect(customer.world.events - before).toBeLessThan(300);
    await customer.sleep();
    await customer.pass(0);
    const stopped = customer.world.events;
    await customer.pass(hourMs);
    expect(customer.world.events).toBe(stopped);
  });

  it('needs no timer to wake', async () => {
    const customer = await awake();
    await customer.sleep();
    await customer.pass(hourMs);
    await customer.wake();
    await customer.ask('ann', checkout);
    expect(customer.world.nowMs).toBe(hourMs);
  });
});
