import { describe, expect, it } from 'vitest';
import { cam, camHoldMs, expectEnd } from '../testing/grant-ends.ts';
import type { TestClient, Wanted } from '../testing/test-client.ts';
import { holdMs, TestTriad, type TriadOptions } from '../testing/test-triad.ts';

const machine = 'A'.repeat(43);
const noSeats = { t: 'denied', denial: { code: 'NO_SEATS' } };
const granted = { t: 'granted' };
const seats = (count: number): TriadOptions => ({ features: [{ name: 'cad', count }] });

/** A triad, and the processes of Ann's machine. */
async function start(options: TriadOptions = {}) {
  const triad = await TestTriad.start(options);
  const processOf = (id: number) => triad.client('ann', { process: { machine, id } });
  return {
    triad,
    processOf,
    /** A process that has checked out, and has then lost its connection. */
    async crashed(id: number, wanted?: Wanted) {
      const client = await processOf(id);
      await client.hold(wanted);
      client.link.cut();
      await triad.pass();
      return client;
    },
    /** The number of grants of each client, once the messages in flight have arrived. */
    async grantsOf(...clients: TestClient[]): Promise<number[]> {
      await triad.pass();
      return clients.map(({ session }) => triad.ledger.grantsOf(session).length);
    },
  };
}

/** Sends a checkout, and waits for the question that it causes. `answer` names the processes that have ended. */
async function asked(client: TestClient, wanted?: Wanted) {
  const checkout = client.sendCheckout(wanted);
  const { number, ids } = await client.link.next('checkProcesses', 100);
  const answer = (ended = ids) => {
    client.link.send({ t: 'processesEnded', number, ids: ended });
    return checkout;
  };
  return { checkout, number, ids, answer };
}

const questionsTo = ({ link }: TestClient): number[][] => link.pushed('checkProcesses').map(({ ids }) => ids);

describe('a restarted product', () => {
  it('gets back the seats that it held as a service, whoever they were for', async () => {
    const { processOf, crashed, grantsOf } = await start(seats(1));
    const earlier = await crashed(1, { user: 'bob' });
    const { answer } = await asked(await processOf(2), { user: 'cem' });
    expect(await answer().wait()).toMatchObject(granted);
    expect(await grantsOf(earlier)).toEqual([0]);
  });

  it("gets back a seat that counts against the limit of a service's user", async () => {
    const policy = { features: { cad: { max: [{ user: '*', count: 1 }] } } };
    const { processOf, crashed } = await start({ ...seats(5), policy });
    await crashed(1, { user: 'bob' });
    const { answer } = await asked(await processOf(2), { user: 'bob' });
    expect(await answer().wait()).toMatchObject(granted);
  });

  it('frees only the processes that have ended', async () => {
    const { processOf, crashed, grantsOf } = await start(seats(2));
    const earlier = [await crashed(1), await crashed(2)];
    const { ids, answer } = await asked(await processOf(3));
    expect(ids).toEqual([1, 2]);
    expect(await answer([1]).wait()).toMatchObject(granted);
    expect(await grantsOf(...earlier)).toEqual([0, 1]);
  });

  it('leaves a longer, protected grant of its predecessor until that hold has passed', async () => {
    const { triad, processOf } = await start({
      features: [
        { name: 'cad', count: 1 },
        { ...cam, reclaim: 'lease' },
      ],
    });
    const [first, second] = [await processOf(1), await processOf(2)];
    await first.hold();
    const kept = await first.hold({ feature: 'cam' });
    first.link.cut();
    expect(await (await asked(second)).answer().wait()).toMatchObject(granted);
    await expectEnd(triad, kept, camHoldMs);
  });

  it('asks its host for a newer license if its predecessor has resumed meanwhile', async () => {
    let askedForLicense = 0;
    const { triad, processOf, crashed } = await start({ host: { beforeDenial: async () => void askedForLicense++ } });
    const first = await crashed(1);
    const { answer } = await asked(await processOf(2));
    await first.resume(await triad.connect());
    triad.log.hold();
    answer();
    await triad.pass();
    expect(askedForLicense).toBe(1);
  });

  it('is asked about the 32 processes that were disconnected last', { tags: 'slow' }, async () => {
    const { processOf, crashed } = await start(seats(33));
    const ids = Array.from({ length: 33 }, (_, at) => at + 1);
    for (const id of ids) await crashed(id);
    expect((await asked(await processOf(99))).ids).toEqual(ids.slice(1));
  });
});

describe('a client is not asked', () => {
  it.each([
    ['another user', 'bob', { machine, id: 2 }],
    ['another machine', 'ann', { machine: 'B'.repeat(43), id: 2 }],
    ['the same process id', 'ann', { machine, id: 1 }],
    ['no process', 'ann', undefined],
  ])('if it has %s', { tags: 'slow' }, async (_, user, process) => {
    const { triad, crashed } = await start();
    await crashed(1);
    const other = await triad.client(user, { process });
    expect(await other.checkout()).toMatchObject(noSeats);
    expect(questionsTo(other)).toEqual([]);
  });

  it('about a process that is connected, or that has seats of other features', { tags: 'slow' }, async () => {
    const { processOf, crashed } = await start({ features: [{ name: 'cad', count: 1 }, cam] });
    await (await processOf(1)).hold();
    await crashed(2, { feature: 'cam' });
    const next = await processOf(3);
    expect(await next.checkout()).toMatchObject(noSeats);
    expect(questionsTo(next)).toEqual([]);
  });
});

describe('a product that finds a free seat', () => {
  it('does not wait for its answer, and frees the seat of its predecessor for others', async () => {
    const { processOf, crashed, grantsOf } = await start(seats(2));
    const first = await crashed(1);
    const { checkout, answer } = await asked(await processOf(2));
    expect(await grantsOf(first)).toEqual([1]);
    expect(checkout.answer()).toMatchObject(granted);
    answer();
    expect(await grantsOf(first)).toEqual([0]);
  });

  it('is asked once about each predecessor, and again when it needs the seat', async () => {
    const { processOf, crashed } = await start(seats(5));
    await crashed(1);
    const next = await processOf(9);
    await next.hold();
    await next.hold();
    await crashed(2);
    await next.hold();
    await asked(next);
    expect(questionsTo(next)).toEqual([[1], [2], [1, 2]]);
  });

  it('does not free a predecessor that only waits', { tags: 'slow' }, async () => {
    const { triad, processOf } = await start(seats(2));
    await (await triad.client('bob')).hold();
    const [first, second] = [await processOf(1), await processOf(2)];
    await first.checkout({ count: 2, waitMs: 60_000 });
    first.link.cut();
    await triad.pass(1_100);
    await second.hold();
    expect(questionsTo(second)).toEqual([]);
  });
});

describe('the budget', () => {
  it('is four sessions of a small pool, and the next one waits for its hold', { tags: 'slow' }, async () => {
    const { triad, processOf, crashed } = await start();
    await crashed(1);
    for (let id = 2; id <= 5; id++) {
      const next = await processOf(id);
      expect(await (await asked(next)).answer().wait()).toMatchObject(granted);
      next.link.cut();
    }
    expect(await (await processOf(6)).checkout()).toMatchObject(noSeats);
    await triad.pass(holdMs + 300);
    await (await processOf(7)).hold();
  });

  it.each([
    [3, [1, 1, 0, 0, 0]],
    [4, [1, 0, 0, 0, 0]],
  ])('goes to the newest predecessors, and its last spare only if %i seats need it', async (count, left) => {
    const { triad, processOf, grantsOf } = await start(seats(5));
    const earlier = [];
    for (let id = 1; id <= 5; id++) earlier.push(await processOf(id));
    for (const client of earlier) await client.hold();
    for (const client of earlier) {
      client.link.cut();
      await triad.pass();
    }
    expect(await (await asked(await processOf(9), { count })).answer().wait()).toMatchObject(granted);
    expect(await grantsOf(...earlier)).toEqual(left);
  });

  it('keeps a hosted server awake no longer than the term', async () => {
    let isAwake = false;
    const stayAwake = () => {
      isAwake = true;
      return () => {
        isAwake = false;
      };
    };
    const { triad, processOf, crashed } = await start({ host: { stayAwake } });
    await crashed(1);
    await (await asked(await processOf(2))).answer().wait();
    expect(isAwake).toBe(true);
    triad.endTerm();
    await triad.pass();
    expect(isAwake).toBe(false);
  });
});

describe('an answer frees nothing', () => {
  async function question(options?: TriadOptions) {
    const parts = await start(options);
    const [first, second] = [await parts.crashed(1), await parts.processOf(2)];
    return { ...parts, first, second, ...(await asked(second)) };
  }

  it('if it has another connection or number, or comes after two seconds', async () => {
    const { triad, first, second, checkout, number, ids, answer, processOf, grantsOf } = await question();
    (await processOf(3)).link.send({ t: 'processesEnded', number, ids });
    second.link.send({ t: 'processesEnded', number: number + 1, ids });
    await triad.pass(1_950);
    expect(checkout.answer()).toBeUndefined();
    await triad.pass(100);
    expect(checkout.answer()).toMatchObject(noSeats);
    answer();
    expect(await grantsOf(first)).toEqual([1]);
  });

  it.each(['is in flight', 'is done', 'has lost its connection again'])(
    'if a resume of the session %s',
    async (state) => {
      const { triad, first, answer, grantsOf } = await question();
      const link = await triad.connect({ process: { machine, id: 1 } });
      const release = triad.log.hold();
      first.sendResume(link);
      if (state !== 'is in flight') release();
      await triad.pass();
      if (state === 'has lost its connection again') link.cut();
      await triad.pass();
      const checkout = answer();
      await triad.pass();
      release();
      expect(await checkout.wait()).toMatchObject(noSeats);
      expect(await grantsOf(first)).toEqual([1]);
    },
  );

  it('if the term has ended', async () => {
    const { triad, first, checkout, answer, grantsOf } = await question();
    triad.endTerm();
    await triad.serving();
    expect(checkout.answer()).toBeDefined();
    answer();
    expect(await grantsOf(first)).toEqual([1]);
  });

  it('while the lease extension is changing, which changes what a reclaim ends', async () => {
    let returnMs = 0;
    const { triad, processOf, crashed } = await start({ ...seats(2), host: { returnMs: () => returnMs } });
    const bob = await triad.client('bob');
    await bob.hold();
    await crashed(1);
    const { answer } = await asked(await processOf(2));
    triad.log.hold();
    returnMs = 3_000;
    await bob.heartbeat();
    answer();
    await triad.pass();
    expect(triad.log.proposals('extendLeases')).toHaveLength(1);
    expect(triad.log.proposals('reclaim')).toEqual([]);
  });

  it.each([
    ['that session', true, 0],
    ['no other session', false, 1],
  ])('while a seat is being assigned to %s', async (_, isOwn, reclaims) => {
    const { triad, processOf } = await start({ features: [{ name: 'cad', count: 1 }, cam] });
    const [first, bob, cy] = [await processOf(1), await triad.client('bob'), await triad.client('cy')];
    const grant = await bob.hold({ feature: 'cam' });
    await first.hold();
    await (isOwn ? first : cy).checkout({ feature: 'cam', waitMs: 60_000 });
    bob.send({ t: 'checkin', grant: grant.id });
    await triad.until(() => triad.log.proposals('checkin').length > 0);
    triad.log.hold();
    await triad.until(() => triad.log.proposals('assign').length > 0);
    first.link.cut();
    (await asked(await processOf(2))).answer();
    await triad.pass();
    expect(triad.log.proposals('reclaim')).toHaveLength(reclaims);
  });
});

describe('several questions', () => {
  it('of one connection are answered separately', async () => {
    const { processOf, crashed, grantsOf } = await start({
      features: [
        { name: 'cad', count: 2 },
        { ...cam, count: 2 },
      ],
    });
    const earlier = [await crashed(1), await crashed(2, { feature: 'cam' })];
    const next = await processOf(3);
    const aboutCad = await asked(next);
    await aboutCad.checkout.wait();
    const aboutCam = await asked(next, { feature: 'cam' });
    aboutCad.answer([1, 2]);
    expect(await grantsOf(...earlier)).toEqual([0, 1]);
    aboutCam.answer();
    expect(await grantsOf(...earlier)).toEqual([0, 0]);
  });

  it('about one process spend the budget once', async () => {
    const { triad, processOf, crashed } = await start();
    await crashed(1);
    const clients = [await processOf(2), await processOf(3), await processOf(4), await processOf(5)];
    const questions = [];
    for (const client of clients) questions.push(await asked(client));
    for (const { answer } of questions) answer();
    await triad.pass();
    for (const { link } of clients) link.cut();
    expect(await (await asked(await processOf(6))).answer().wait()).toMatchObject(granted);
  });

  it('do not make a retry wait for the connection that has ended', async () => {
    const { triad, processOf, crashed } = await start();
    await crashed(1);
    const next = await processOf(2);
    const { checkout } = await asked(next);
    next.link.cut();
    next.link = await triad.connect({ process: { machine, id: 2 } });
    const retry = next.repeat(checkout);
    const { number, ids } = await next.link.next('checkProcesses');
    next.link.send({ t: 'processesEnded', number, ids });
    await triad.pass();
    expect(retry.answer()).toMatchObject(granted);
  });
});
