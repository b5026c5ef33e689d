import { bookingsVersion, ledgerVersions, recoverVersion, termsVersion } from '@lic/core/internal/ledger';
import { consensusErrors } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { namedServers } from '../testing/licenses.ts';
import { borrow, checkout, consume, id } from '../testing/seat-requests.ts';
import type { Request } from '../testing/test-client.ts';
import { TestTriad } from '../testing/test-triad.ts';

const features = [
  { name: 'cad', count: 3, borrow: { longestSeconds: 3_600, countMax: 3 } },
  { name: 'pages', count: 10, metered: 'once' as const },
];

it.each<[string, Request, number, number]>([
  ['a booking', { ...checkout, book: { key: id } }, bookingsVersion - 1, bookingsVersion],
  ['several features', { ...checkout, more: [{ feature: 'viewer', count: 1 }] }, recoverVersion, termsVersion],
  ['a borrow', borrow, recoverVersion, termsVersion],
  ['a consumption', consume, recoverVersion, termsVersion],
])('postpones %s until its ledger version is active', async (_what, request, earlier, version) => {
  const answersUnder = async (max: number) => {
    const triad = await TestTriad.start({ server: { ledgerVersions: { ...ledgerVersions, max } } });
    const ann = await triad.client();
    ann.send(request);
    await triad.pass();
    return ann.link.received.slice(1);
  };
  expect(await answersUnder(earlier)).toMatchObject([{ code: 'NOT_READY' }]);
  expect(await answersUnder(version)).toMatchObject([{ seq: 1 }]);
});

it('says why a commit has failed, names the next leader, and leaves the number free for the repeat', async () => {
  const triad = await TestTriad.start({ servers: 2 });
  const ann = await triad.client();
  const stopFailing = triad.log.fail(
    'checkout',
    consensusErrors.notInControl(namedServers[1]?.identity.publicKey ?? null),
  );
  const sent = ann.sendCheckout();
  expect(await sent.wait()).toMatchObject({ t: 'error', code: 'NOT_IN_CONTROL', control: { name: 'secondary' } });
  stopFailing();
  expect(await ann.repeat(sent).wait()).toMatchObject({ t: 'granted' });
  triad.log.fail('resume');
  expect(await ann.resume()).toMatchObject({ t: 'error', code: 'BUSY' });
  // This fails if the leader has logged the failure as an exception.
  await triad.pass();
});

it.each([checkout, borrow, consume])("applies the policy's rules for addresses to a $t", async (request) => {
  const exclude = [{ address: '10.1.0.0/16' }];
  const triad = await TestTriad.start({ features, policy: { features: { cad: { exclude }, pages: { exclude } } } });
  const from = async (address: string) => (await triad.client('ann', { remote: { address } })).ask(request);
  expect(await from('tcp://10.1.2.3:5000')).toMatchObject({ denial: { code: 'EXCLUDED' } });
  expect(await from('tcp://10.2.2.3:5000')).toHaveProperty('licenseHash');
});

it('records no address if the transport names no host', async () => {
  const triad = await TestTriad.start();
  await (await triad.client('ann', { remote: { address: 'pipe-7' } })).hold();
  expect(triad.log.proposals('checkout')[0]).not.toHaveProperty('address');
});

it('counts the duration of a borrow from now, however old the last command is', async () => {
  const triad = await TestTriad.start({ features });
  const ann = await triad.client();
  await triad.pass(10_000);
  await ann.ask(borrow);
  expect((triad.ledger.borrow(id)?.untilMs ?? 0) - triad.runtime.now()).toBeCloseTo(borrow.ends.inMs, -2);
});

it('denies a checkout instead of queuing it once its address has enough waiting', async () => {
  const triad = await TestTriad.start({ server: { clientLimits: { waitingPerAddress: 1 } } });
  const ann = await triad.client();
  await ann.hold();
  const wait = { waitMs: 60_000 };
  const answers = [
    await ann.checkout(wait),
    await ann.checkout(wait),
    await (await triad.client('bob')).checkout(wait),
  ];
  expect(answers.map(({ t }) => t)).toEqual(['queued', 'denied', 'queued']);
});

it('lets no further feature of a checkout overtake its queue', async () => {
  const triad = await TestTriad.start({ features: [...features, { name: 'viewer', count: 5 }] });
  await triad.pass(1_000);
  await (await triad.client()).hold({ count: 2 });
  await (await triad.client('bob')).checkout({ count: 2, waitMs: 60_000 });
  const eve = await triad.client('eve');
  expect(await eve.checkout({ feature: 'viewer', more: [{ feature: 'cad', count: 1 }] })).toMatchObject({
    t: 'denied',
  });
});

describe('an HTTP caller that reuses a request key', () => {
  const overHttp = { remote: { address: 'https://192.0.2.1:5000' } };
  const reused = { t: 'error', code: 'REFUSED', details: { reason: 'KEY_REUSED' } };

  async function start() {
    const triad = await TestTriad.start({ features });
    return { triad, ann: await triad.client('ann', overHttp) };
  }

  it.each([checkout, borrow, consume])(
    'gets the same answer to a $t only for the same user and host',
    async (request) => {
      const { triad, ann } = await start();
      const { t } = await ann.ask(request);
      const again = (attempt: number, names = {}) =>
        ann.ask({ ...request, seq: 1, attempt, opening: { ...ann.opening, ...names } });
      expect(await again(2, { user: 'bob' })).toMatchObject(reused);
      expect(await again(3, { host: 'other' })).toMatchObject(reused);
      await triad.pass();
      expect(triad.ledger.session(ann.session)).toMatchObject({ epoch: 1 });
      expect(await again(4)).toMatchObject({ t });
    },
  );

  it("does not get another user's seat from a checkout that was in flight", async () => {
    const { triad, ann } = await start();
    const release = triad.log.hold();
    const first = ann.sendCheckout();
    const second = ann.sendCheckout({ seq: 1, attempt: 2, opening: { ...ann.opening, user: 'bob' } });
    await triad.pass();
    release();
    await triad.pass();
    expect([first.answer(), second.answer()]).toMatchObject([{ t: 'granted' }, reused]);
    expect(ann.link.received.filter(({ t }) => t === 'granted')).toHaveLength(1);
  });

  it.each([
    [60_000, 'borrowed'],
    [-60_000, 'borrowed'],
    [60_001, 'error'],
    [-60_001, 'error'],
  ])('for a borrow that ends %i ms later gets %s', async (laterMs, t) => {
    const { triad, ann } = await start();
    await ann.ask(borrow);
    const { sinceMs = 0, untilMs = 0 } = triad.ledger.borrow(id) ?? {};
    const again = { ...borrow, seq: 1 };
    expect(await ann.ask({ ...again, attempt: 2, ends: { atMs: untilMs + laterMs } })).toMatchObject({ t });
    expect(await ann.ask({ ...again, attempt: 3, ends: { inMs: untilMs - sinceMs + laterMs } })).toMatchObject({ t });
  });

  it('is the only one to be refused: a client that repeats a borrow gets its token', async () => {
    const triad = await TestTriad.start({ features });
    const ann = await triad.client();
    await ann.ask(borrow);
    expect(await ann.ask({ ...borrow, seq: 1, attempt: 2, ends: { inMs: 60_000 } })).toMatchObject({ t: 'borrowed' });
  });
});
