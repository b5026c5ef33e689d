import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import type { HostControls } from '../../options/server-host.ts';
import { type LicenseOptions, licenseText } from '../testing/licenses.ts';
import { borrow, consume, id } from '../testing/seat-requests.ts';
import type { Request } from '../testing/test-client.ts';
import { TestTriad, type TriadOptions } from '../testing/test-triad.ts';

const borrowing = { longestSeconds: 3_600, countMax: 5 };
const featuresWith = (count: number) => [
  { name: 'cad', count, borrow: borrowing },
  { name: 'pages', count, metered: 'once' as const },
  { name: 'viewer', count: 5 },
];

describe('a hosted server whose customer has bought more', () => {
  const orderMs = 500;

  /** The license has one seat. The host fetches `bought` if it is asked, which takes `orderMs`. */
  async function start(bought: LicenseOptions = {}, options: TriadOptions = {}) {
    let controls: HostControls | undefined;
    const text = await licenseText({ id: 'bought', features: featuresWith(3), ...bought });
    const beforeDenial = async (): Promise<void> => {
      await new Promise<void>((resolve) => triad.runtime.setTimer(orderMs, resolve));
      triad.licenseFile = text;
      await controls?.installLicense();
    };
    const onServing = (given: HostControls): void => {
      controls = given;
    };
    const triad = await TestTriad.start({ features: featuresWith(1), host: { beforeDenial, onServing }, ...options });
    const hasFetched = async (): Promise<boolean> => {
      await triad.pass(2 * orderMs);
      return triad.ledger.license()?.id === 'bought';
    };
    return { triad, ann: await triad.client(), hasFetched };
  }

  it.each([
    [{ t: 'checkout', feature: 'cad', count: 2 }, 'granted'],
    [{ t: 'checkout', feature: 'cad', count: 2, waitMs: 60_000 }, 'granted'],
    [{ t: 'checkout', feature: 'viewer', count: 1, more: [{ feature: 'cad', count: 2 }] }, 'granted'],
    [{ ...borrow, count: 2 }, 'borrowed'],
    [{ ...consume, count: 2 }, 'consumed'],
  ] satisfies [Request, string][])('answers %j with %s at the first try', async (request, t) => {
    const { ann } = await start();
    expect(await ann.ask(request)).toMatchObject({ t });
  });

  it.each(['checkout', 'borrow'])('fetches the license for a %s that finds all seats taken', async (kind) => {
    const { triad, ann } = await start();
    await (await triad.client('bob')).hold();
    expect((await (kind === 'borrow' ? ann.ask(borrow) : ann.checkout())).t).not.toBe('denied');
  });

  it('fetches the license if the only free seat is reserved', async () => {
    const { ann } = await start({}, { policy: { features: { cad: { reserve: [{ user: 'bob', count: 1 }] } } } });
    await ann.hold();
  });

  it('does not ask the host while the license suffices, or if only the policy denies', async () => {
    const policy = { features: { cad: { exclude: [{ user: 'eve' }] } } };
    const { triad, ann, hasFetched } = await start({}, { policy });
    await ann.checkin(await ann.hold());
    await ann.checkin(await ann.hold({ waitMs: 60_000 }));
    await ann.ask(consume);
    expect(await (await triad.client('eve')).checkout()).toMatchObject({ denial: { code: 'EXCLUDED' } });
    expect(await hasFetched()).toBe(false);
  });

  it('immediately queues a checkout that may wait, and serves it from the new license', async () => {
    const { triad, ann } = await start();
    await (await triad.client('bob')).hold();
    expect(await ann.checkout({ waitMs: 60_000 })).toMatchObject({ t: 'queued' });
    await ann.link.next('granted', 2 * orderMs);
  });

  it.each([
    [0, 'granted'],
    [60_000, 'queued'],
  ])('counts the seats of requests in flight: a checkout that waits %i ms is %s', async (waitMs, t) => {
    const { triad, ann } = await start();
    const bob = await triad.client('bob');
    const release = triad.log.hold();
    bob.sendCheckout();
    await triad.pass();
    const checkout = ann.sendCheckout({ waitMs });
    await triad.pass();
    release();
    expect(await checkout.wait()).toMatchObject({ t });
  });

  it('immediately denies a borrow for its terms, and has the license for the next attempt', async () => {
    const { triad, ann, hasFetched } = await start();
    const sent = ann.send({ ...borrow, feature: 'viewer' });
    await triad.pass();
    expect(sent.answer()).toMatchObject({ t: 'denied' });
    expect(await hasFetched()).toBe(true);
  });

  it("keeps a session's requests in order while some of them wait", async () => {
    const { triad, ann } = await start();
    const grant = await ann.hold({ feature: 'viewer' });
    const sent = [ann.sendCheckout({ count: 2 }), ann.send({ t: 'checkin', grant: grant.id })];
    await triad.pass(orderMs / 2);
    sent.push(ann.send({ ...consume, count: 2 }));
    await sent[0]?.wait();
    sent.push(ann.sendCheckout({ feature: 'viewer' }));
    await triad.pass(orderMs);
    expect(sent.map(({ answer }) => answer()?.t)).toEqual(['granted', 'done', 'consumed', 'granted']);
  });

  it('lets a request of an ended session learn why', async () => {
    const { ann } = await start();
    await ann.hold();
    await ann.ask({ t: 'goodbye' });
    expect(await ann.checkout({ count: 2 })).toMatchObject({ code: 'ENDED' });
  });

  it('drops a waiting request whose connection has ended, so that its repeat is decided anew', async () => {
    const { triad, ann } = await start({ features: featuresWith(1) });
    const checkout = ann.sendCheckout({ count: 2 });
    await triad.pass();
    ann.link.cut();
    await triad.pass(2 * orderMs);
    expect(triad.log.proposals('checkout')).toEqual([]);
    await triad.reload({ features: featuresWith(2) });
    ann.link = await triad.connect();
    expect(await ann.repeat(checkout).wait()).toMatchObject({ t: 'granted' });
  });

  it('grants nothing under a new signer to the request that has waited for it', async () => {
    const { triad, ann, hasFetched } = await start({ signer: 'second' });
    const checkout = ann.sendCheckout({ count: 2 });
    expect(await hasFetched()).toBe(true);
    expect([checkout.answer(), triad.ledger.session(ann.session)]).toEqual([undefined, undefined]);
    expect(ann.link.end).toBeDefined();
  });
});

describe('a program that is restarted after a crash', () => {
  const machine = 'A'.repeat(43);

  /** Ann's process 7 has crashed with a seat of `cad`. */
  async function start(count: number, options: TriadOptions = {}) {
    const triad = await TestTriad.start({ features: featuresWith(count), ...options });
    const crashed = await triad.client('ann', { process: { machine, id: 7 } });
    await crashed.hold();
    crashed.link.cut();
    const restarted = await triad.client('ann', { process: { machine, id: 8 } });
    /** Waits for the leader's question, and says that all its processes have ended. */
    const confirmCrash = async (): Promise<void> => {
      const { number, ids } = await triad.until(() => restarted.link.pushed('checkProcesses')[0], 20);
      restarted.link.send({ t: 'processesEnded', number, ids });
      await triad.pass();
    };
    const hasSeat = (): boolean => triad.ledger.grantsOf(crashed.session).length > 0;
    return { triad, crashed, restarted, confirmCrash, hasSeat };
  }

  it.each([
    [{ t: 'checkout', feature: 'cad', count: 1 }, 'granted'],
    [{ t: 'checkout', feature: 'cad', count: 1, waitMs: 60_000 }, 'granted'],
    [{ t: 'checkout', feature: 'viewer', count: 1, more: [{ feature: 'cad', count: 1 }] }, 'granted'],
    [borrow, 'borrowed'],
  ] satisfies [Request, string][])('has its first %j %s', async (request, t) => {
    const { restarted, confirmCrash } = await start(1);
    const sent = restarted.send(request);
    await confirmCrash();
    expect(sent.answer()).toMatchObject({ t });
  });

  it('gets the seat in a later request of its session too', async () => {
    const { restarted, confirmCrash } = await start(1);
    await restarted.hold({ feature: 'viewer' });
    const checkout = restarted.sendCheckout();
    await confirmCrash();
    expect(checkout.answer()).toMatchObject({ t: 'granted' });
  });

  it.each([
    ["the user's maximum is reached, in any version", { max: [{ user: 'ann', count: 1 }] }, '2.0'],
    ['the other seats are reserved', { reserve: [{ user: 'bob', count: 2 }] }, '1.0'],
  ])('gets the seat if %s', async (_what, cad, version) => {
    const features = [...featuresWith(2), { name: 'cad', version: '2.0', count: 1 }];
    const { restarted, confirmCrash } = await start(2, { features, policy: { features: { cad } } });
    const checkout = restarted.sendCheckout({ version });
    await confirmCrash();
    expect(checkout.answer()).toMatchObject({ t: 'granted' });
  });

  it.each([
    [2, undefined],
    [3, 'granted'],
  ])('waits only if a request in flight takes the last of %i seats', async (count, early) => {
    const { triad, restarted, confirmCrash } = await start(count);
    const bob = await triad.client('bob');
    const release = triad.log.hold();
    bob.sendCheckout();
    await triad.pass();
    const checkout = restarted.sendCheckout();
    await triad.pass();
    release();
    await triad.pass();
    expect(checkout.answer()?.t).toBe(early);
    await confirmCrash();
    expect(checkout.answer()).toMatchObject({ t: 'granted' });
  });

  it("is asked nothing about a predecessor's seat of a version that it can't use", async () => {
    const { restarted } = await start(1, { features: [...featuresWith(1), { name: 'cad', version: '2.0', count: 1 }] });
    await restarted.hold({ version: '2.0' });
    const answer = await restarted.checkout({ version: '2.0' });
    expect([answer.t, restarted.link.pushed('checkProcesses')]).toEqual(['denied', []]);
  });

  it('is asked nothing before a denial that no free seat would avert', async () => {
    const { restarted } = await start(1);
    const answer = await restarted.ask({ ...borrow, ends: { inMs: 2 * hourMs } });
    expect([answer.t, restarted.link.pushed('checkProcesses')]).toEqual(['denied', []]);
  });

  it.each([
    ['that was refused', false, 'A'.repeat(43)],
    ['by another process', true, undefined],
  ])('leaves the seat after a resume %s: %s', async (_what, keepsSeat, secret) => {
    const { triad, crashed, restarted, confirmCrash, hasSeat } = await start(1);
    const other = await triad.connect();
    restarted.sendCheckout();
    await triad.pass();
    const { session, opening } = crashed;
    const resume = { t: 'resume', id: 1, session, epoch: 1, request: id, attempt: 1 } as const;
    await other.send({ ...resume, secret: secret ?? opening.secret }).wait();
    await confirmCrash();
    expect(hasSeat()).toBe(keepsSeat);
  });

  it.each([
    [[7], false],
    [[], true],
  ])('on hosted seats, with the ended processes %j, asks for a license: %s', async (ids, asks) => {
    let isAsked = false;
    const beforeDenial = async (): Promise<void> => {
      isAsked = true;
    };
    const { triad, restarted } = await start(1, { host: { beforeDenial } });
    triad.log.hold();
    restarted.sendCheckout();
    const { number } = await restarted.link.next('checkProcesses');
    restarted.link.send({ t: 'processesEnded', number, ids });
    await triad.pass();
    expect(isAsked).toBe(asks);
  });
});
