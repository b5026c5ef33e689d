import { limits } from '@lic/overload';
import { describe, expect, it } from 'vitest';
import type { TestClient, Wanted } from '../testing/test-client.ts';
import { TestTriad, type TriadOptions } from '../testing/test-triad.ts';

const waitMs = 60_000;
/** How long a new leader waits for the head of a queue, with some time to spare. */
const headMs = 1_100;

/** Ann has three seats in one grant and a fourth in another. The others wait in this order. */
async function queued(wanted: readonly Wanted[], options: TriadOptions = {}) {
  const triad = await TestTriad.start({ features: [{ name: 'cad', count: 4 }], ...options });
  await triad.pass(headMs);
  const ann = await triad.client('ann');
  const { id: grant } = await ann.hold({ count: 3 });
  await ann.hold();
  const waiters: TestClient[] = [];
  for (const one of wanted) {
    const client = await triad.client(`waiter-${waiters.length}`);
    await client.checkout({ waitMs, ...one });
    waiters.push(client);
  }
  /** The seats of each waiter, once the messages in flight have arrived. */
  const seats = async (): Promise<number[]> => {
    await triad.pass();
    return waiters.map(({ session }) => triad.ledger.grantsOf(session)[0]?.count ?? 0);
  };
  /** Commits Ann's checkin of three seats, and holds back what the leader proposes then. */
  const freeSeats = async (meanwhile?: () => Promise<unknown> | unknown): Promise<() => void> => {
    const commitCheckin = triad.log.hold();
    ann.send({ t: 'checkin', grant });
    await triad.pass();
    const commit = triad.log.hold();
    await meanwhile?.();
    await triad.pass();
    commitCheckin();
    await triad.pass();
    return commit;
  };
  return { triad, ann, grant, waiters, seats, freeSeats };
}

describe('freed seats', { tags: 'slow' }, () => {
  it.each([15, 16])('are all assigned in one commit under ledger version %i', async (max) => {
    const { triad, seats, freeSeats } = await queued([{}, {}, {}, {}], { server: { ledgerVersions: { min: 1, max } } });
    const commit = await freeSeats();
    expect(triad.log.proposals('assign')).toHaveLength(3);
    commit();
    expect(await seats()).toEqual([1, 1, 1, 0]);
    expect(triad.log.proposals('assign')).toHaveLength(3);
  });

  it('are kept for an entry whose assignment could not be proposed', async () => {
    const { triad, ann, grant, seats } = await queued([{ count: 2 }, { count: 3, countMin: 1 }, {}]);
    const stopFailing = triad.log.fail('assign');
    await ann.checkin({ id: grant });
    stopFailing();
    expect(await (await triad.client('new')).checkout()).toMatchObject({ denial: { code: 'NO_SEATS' } });
    expect(await seats()).toEqual([0, 0, 0]);
    await triad.pass(100);
    expect(await seats()).toEqual([2, 1, 0]);
  });

  it('are kept for an absent entry whose resume is in flight, and the rest is assigned meanwhile', async () => {
    const { triad, waiters, seats, freeSeats } = await queued([{ count: 2 }, {}, {}, {}]);
    const first = waiters[0]!;
    first.link.cut();
    const link = await triad.connect();
    const commit = await freeSeats(() => first.sendResume(link));
    expect(triad.log.proposals('assign')).toHaveLength(1);
    commit();
    expect(await seats()).toEqual([2, 1, 0, 0]);
    expect(link.pushed('granted')).toHaveLength(1);
  });

  it('do not go to a small entry past a large one if a reload in flight takes some away', async () => {
    const { triad, seats, freeSeats } = await queued([{ count: 2 }, {}]);
    const commitAudit = triad.log.hold();
    await triad.sendReload({ features: [{ name: 'cad', count: 2 }] });
    await triad.pass();
    // The reload is preceded by its audit record.
    const commitReload = triad.log.hold();
    commitAudit();
    await triad.until(() => triad.log.proposals('install').length > 0);
    const commit = await freeSeats();
    commitReload();
    commit();
    expect(await seats()).toEqual([0, 0]);
  });
});

it('has a limited number of assignments in flight, and serves the rest afterwards', { tags: 'slow' }, async () => {
  const count = limits.messages.assignmentsInFlightMax + 1;
  const triad = await TestTriad.start({ features: [{ name: 'cad', count }] });
  await triad.pass(headMs);
  const [ann, service] = [await triad.client('ann'), await triad.client('service')];
  const grant = await ann.hold({ count });
  await service.checkout({ waitMs });
  const { session, link } = service;
  for (let seq = 2; seq <= count; seq++) {
    const numbering = { id: link.nextId(), session, seq, awaited: seq, attempt: 1, epoch: 1 };
    link.send({ t: 'checkout', feature: 'cad', count: 1, waitMs, ...numbering });
  }
  await triad.pass(1_000);
  const commitCheckin = triad.log.hold();
  ann.send({ t: 'checkin', grant: grant.id });
  await triad.pass();
  commitCheckin();
  const commit = triad.log.hold();
  await triad.pass();
  expect(triad.log.proposals('assign')).toHaveLength(count - 1);
  commit();
  await triad.pass();
  expect(triad.ledger.grantsOf(session)).toHaveLength(count);
});
