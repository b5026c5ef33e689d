import { adminKeyOf } from '@lic/core/internal';
import { type Connection, silentLogger as logger } from '@lic/interfaces';
import { type HostingPullAnswer, type HostingPullBody, hostedIdentityOf } from '@lic/vendor/internal/hosting';
import { describe, expect, it } from 'vitest';
import { TestClient, TestCustomer, vendor } from '../customer/customer.test.fixture.ts';
import { openSharedStorage } from '../storage/shared/shared-storage.ts';
import { MemoryDatabase } from '../storage/testing/memory-database.ts';
import { recordName } from './customer-pulls.ts';
import { decodeRecord, encodeRecord } from './customer-record.ts';
import { hostingLimits } from './hosting-limits.ts';
import { type Hosting, startHosting } from './start-hosting.ts';
import { accessIdOf, HostingWorld, helloOf, labelOf, secretOf } from './testing/hosting-world.ts';

const { pullGapMs } = hostingLimits;
/** The number that stands for a key in the move's access id. */
const mover = 9;
const accepted = { move: { id: 'move-1', isSigned: false }, accessIds: [accessIdOf(1, mover)] };
const signed = { move: { id: 'move-1', isSigned: true }, accessIds: [] };
const hosted = { move: undefined, accessIds: [accessIdOf(1)] };

/** A customer whose server was closed while a product was connected. */
async function closed() {
  const world = await HostingWorld.start();
  const product = await world.connect(1);
  await world.pass(pullGapMs);
  world.change(1, accepted);
  const backup = await world.connect(1, mover);
  return { world, product, backup };
}

describe('a customer who moves out', () => {
  it('loses its products, serves only the move, and is reported as closed immediately', async () => {
    const { world, product, backup } = await closed();
    expect([product.isClosed, backup.outcome]).toEqual([true, 'served']);
    expect(world.servers.map(({ options, isStopped }) => [options.isMovingOut, isStopped])).toEqual([
      [false, true],
      [true, false],
    ]);
    expect(world.pulls.map(({ closedFor }) => closedFor)).toEqual([undefined, undefined, 'move-1']);

    world.office = 'down';
    await world.restart();
    expect((await world.connect(1)).outcome).toBe('ACCESS_REFUSED');
  });

  it('repeats its report after a restart and an outage of the office', async () => {
    const { world } = await closed();
    world.office = 'down';
    await world.restart();
    (await world.connect(1, mover)).connection.close();
    await world.pass(10 * pullGapMs);
    world.office = 'up';
    world.pulls.length = 0;
    await world.pass(pullGapMs);
    expect(world.pulls).toMatchObject([{ closedFor: 'move-1' }]);
  });

  it('opens again after a call-off, and no longer reports the move', async () => {
    const { world, backup } = await closed();
    world.change(1, hosted);
    await world.pass(2 * pullGapMs);
    expect([backup.isClosed, (await world.connect(1)).outcome]).toEqual([true, 'served']);
    expect(world.server.options.isMovingOut).toBe(false);
    await world.pass(hostingLimits.pullEveryMs);
    expect(world.pulls.at(-1)?.closedFor).toBeUndefined();
  });

  it('stays closed once the move is signed, even after an erasure and a restore of the office', async () => {
    const { world } = await closed();
    world.change(1, signed);
    await world.pass(5 * pullGapMs);
    expect([world.server.isStopped, world.hosting.customersInMemory]).toEqual([true, 0]);
    await world.finish(world.hosting.maintain({ verb: 'erase', label: labelOf(1) }));
    await world.restart();
    world.change(1, hosted);
    expect((await world.connect(1)).outcome).toBe('ACCESS_REFUSED');
    expect(world.starts).toBe(2);
  });

  it('names its move in the first pull after a restart, since a restored office may have lost it', async () => {
    const { world } = await closed();
    await world.restart();
    world.pulls.length = 0;
    await world.connect(1);
    expect(world.pulls[0]).toMatchObject({ knownMove: 'move-1' });
  });

  it('keeps a move that another process has stored, if the office has not been told of it', async () => {
    const world = await HostingWorld.start();
    const product = await world.connect(1);
    await world.pass(pullGapMs);
    const stored = world.storage.customer(labelOf(1)).update(recordName, (bytes) => {
      const sale = (bytes && decodeRecord(bytes))?.sale;
      return sale && encodeRecord({ sale: { ...sale, ...accepted, revision: sale.revision + 1 } });
    });
    await world.finish(stored);
    // The restored office has lost the move, and has taken an order since.
    world.change(1, { revision: 100 });
    await world.connect(1, mover);
    expect(product.isClosed).toBe(true);
    expect(world.pulls.at(-1)).toMatchObject({ knownMove: 'move-1' });
  });

  it('is not erased before the move is signed', async () => {
    const { world } = await closed();
    const erased = world.hosting.maintain({ verb: 'erase', label: labelOf(1) }).catch((error: unknown) => error);
    expect(await world.finish(erased)).toMatchObject({ code: 'SALE_NOT_ENDED' });
  });

  it.each(['down', 'slow'])('stays closed on a storage from before the move while the office is %s', async (office) => {
    const world = await HostingWorld.start();
    await world.visit(1);
    world.change(1, signed);
    world.storage = { ...world.storage, lossNoticedAtMs: world.runtime.now() };
    if (office === 'down') world.office = 'down';
    else world.officeMs = 5_000;
    await world.restart();
    expect((await world.connect(1)).outcome).toBe(office === 'down' ? 'NOT_READY' : 'ACCESS_REFUSED');
    expect(world.starts).toBe(1);
  });
});

it('reports a closed server only once another process on the storage can no longer confirm a heartbeat', {
  tags: 'slow',
}, async () => {
  const customer = new TestCustomer();
  const database = new MemoryDatabase(customer.world);
  customer.identity = await hostedIdentityOf(secretOf(1), labelOf(1));
  const license = await customer.sell([{ name: 'compare', version: '1', count: 2 }]);
  const token = 'the-secret-of-the-administrator';
  const { publicKey: adminKey } = await adminKeyOf(token);
  let sale: Pick<HostingPullAnswer, 'revision' | 'move' | 'accessIds'> = { revision: 1, ...hosted };
  let isReported = false;
  async function sendPull({ closedFor }: HostingPullBody): Promise<HostingPullAnswer> {
    await customer.delay.wait();
    isReported ||= closedFor === 'move-1';
    return { ...sale, file: 1, license, adminKey, vendorKeys: [vendor.publicKey], hasEnded: false, isFirstStart: true };
  }
  async function start(name: string): Promise<Hosting> {
    const runtime = customer.world.runtime(name);
    const storage = await customer.until(
      openSharedStorage(database.connect(runtime, customer.delay), { runtime, logger }),
    );
    return customer.until(startHosting({ runtime, logger, storage, sendPull, secret: secretOf(1) }));
  }
  function dial(hosting: Hosting, key: number): TestClient {
    const client = new TestClient(customer.runtime, 'ann', key);
    const hello = JSON.stringify(helloOf(accessIdOf(1, key)));
    const connection: Connection = {
      ...client.connection,
      certificateSha256: 'c'.repeat(64),
      onFrame: (receiver) =>
        client.connection.onFrame((frame) => receiver(String(frame).includes('"hello"') ? hello : frame)),
      // The test client throws on a refusal of its connection.
      send: (frame) => String(frame).includes('just moved') || client.connection.send(frame),
    };
    hosting.accept(connection);
    return client;
  }
  const first = await start('first');
  const second = await start('second');
  const checkout = { t: 'checkout', feature: 'compare', count: 1 };
  const holder = dial(first, 1);
  await customer.until(holder.greet());
  expect(await customer.until(holder.request(checkout))).toMatchObject({ t: 'granted' });

  // The first process has just taken the customer, and does not hear of the move.
  sale = { revision: 2, ...accepted };
  void dial(second, mover).greet();
  await customer.pass(1_000);
  await customer.until(holder.heartbeat());
  expect(isReported).toBe(false);

  await customer.world.run({ until: () => isReported, forMs: 2 * pullGapMs });
  const framesBefore = holder.frames.length;
  void holder.heartbeat();
  void holder.request(checkout);
  await customer.pass(5_000);
  expect(isReported).toBe(true);
  const answers = holder.frames.slice(framesBefore).map((frame) => JSON.parse(frame).t);
  expect(answers.filter((kind) => kind !== 'error' && kind !== 'control')).toEqual(['heartbeatRefused']);

  const backup = dial(second, mover);
  await customer.until(backup.greet());
  const ask = (request: object, secret?: string) => customer.until(backup.send({ t: 'admin', token: secret, request }));
  expect(await customer.until(backup.request(checkout))).toMatchObject({ code: 'NOT_READY' });
  expect(await ask({ verb: 'policyApply', text: 'policy: 1' }, token)).toMatchObject({ code: 'NOT_READY' });
  expect(await ask({ verb: 'usage' })).toMatchObject({ code: 'UNAUTHORIZED' });
  expect(await ask({ verb: 'backup' }, 'not-the-secret-of-anybody')).toMatchObject({ code: 'UNAUTHORIZED' });
  expect(await ask({ verb: 'backup' }, token)).toMatchObject({ result: { next: null } });
  await customer.until(Promise.all([first.stop(), second.stop()]));
});
