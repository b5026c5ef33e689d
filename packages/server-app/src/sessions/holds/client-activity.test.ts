import { LedgerFixture } from '@lic/core/internal/testing';
import { activityLimits } from '@lic/protocol/internal';
import { grantPageSchema } from '@lic/protocol/internal/api';
import { expect, it } from 'vitest';
import { RequestsInFlight } from '../table/requests-in-flight.ts';
import { SessionTable } from '../table/session-table.ts';
import { holdMs, TestTriad } from '../testing/test-triad.ts';
import { ClientActivity } from './client-activity.ts';

const features = [{ name: 'cad', count: 3 }];

/** The rows of the list of grants. The leader caches the activity for a second. */
async function rowsOf(triad: TestTriad) {
  return grantPageSchema.parse(await triad.admin({ verb: 'grants' })).rows;
}

async function silentSeconds(triad: TestTriad): Promise<(number | undefined)[]> {
  return (await rowsOf(triad)).map(({ silentMs }) => silentMs && Math.round(silentMs / 1_000));
}

it('lists a client as silent after half of its lease, or soon after it has lost its connection', async () => {
  const triad = await TestTriad.start({ features, settings: { leaseMs: 28_000 } });
  const [hung, crashed] = [await triad.client('ann'), await triad.client('bob')];
  await hung.hold();
  await crashed.hold();
  crashed.link.cut();
  await triad.pass(activityLimits.disconnectedMsMin - 1_000);
  expect(await silentSeconds(triad)).toEqual([undefined, undefined]);
  await triad.pass(4_000);
  expect(await silentSeconds(triad)).toEqual([undefined, 13]);
  await triad.pass(2_000);
  expect(await silentSeconds(triad)).toEqual([15, 15]);
  await hung.heartbeat();
  await triad.pass(2_000);
  expect(await silentSeconds(triad)).toEqual([undefined, 17]);
});

it('allows for the lease extension, with which clients send fewer heartbeats', async () => {
  const triad = await TestTriad.start({ server: { returnMsOfClient: 3_000 } });
  await (await triad.client()).hold();
  await triad.pass(6_000);
  expect(await silentSeconds(triad)).toEqual([undefined]);
  await triad.pass(2_000);
  expect(await silentSeconds(triad)).toEqual([8]);
});

it('counts the silence of an absent client from the beginning of the term', { tags: 'slow' }, async () => {
  const triad = await TestTriad.start();
  await (await triad.client()).hold();
  await triad.pass(2_000);
  triad.endTerm();
  await triad.serving();
  await triad.pass(3_000);
  expect(await silentSeconds(triad)).toEqual([3]);
});

it('lists the idle time that a client reports for its own grant, until it reports activity', async () => {
  const triad = await TestTriad.start({ features });
  const [ann, bob] = [await triad.client('ann'), await triad.client('bob')];
  const grants = [await ann.hold(), await bob.hold()];
  bob.keepAlive();
  const listedAfter = async (ms?: number) => {
    await ann.sendHeartbeat(ms === undefined ? {} : { idle: grants.map(({ id }) => ({ grant: id, ms })) }).wait();
    await triad.pass(1_100);
    return (await rowsOf(triad)).map(({ idleMs }) => idleMs);
  };
  const { idleMsMin } = activityLimits;
  expect(await listedAfter(idleMsMin - 1)).toEqual([undefined, undefined]);
  expect(await listedAfter(idleMsMin)).toEqual([idleMsMin, undefined]);
  expect(await listedAfter()).toEqual([undefined, undefined]);
});

it.each([
  ['responds', { silentMs: 2_000, isCut: false, freeInMs: holdMs }],
  ['is late with its heartbeats', { silentMs: 3_000, isCut: false, freeInMs: holdMs - 3_000 }],
  ['has lost its connection', { silentMs: 2_000, isCut: true, freeInMs: holdMs - 2_000 }],
])('says when the seat of an ending grant is free if its client %s', async (_, { silentMs, isCut, freeInMs }) => {
  const triad = await TestTriad.start();
  const ann = await triad.client();
  const { id } = await ann.hold();
  if (isCut) ann.link.cut();
  await triad.pass(silentMs);
  await triad.admin({ verb: 'revoke', grants: [id], reason: 'audit' });
  const [{ until = '' } = {}] = await rowsOf(triad);
  expect(Date.parse(until) - triad.runtime.now()).toBeCloseTo(freeInMs, -3);
});

it('does not take a client whose resume is in flight for one that has stopped responding', async () => {
  const triad = await TestTriad.start();
  const ann = await triad.client();
  const { id } = await ann.hold();
  triad.log.hold('results');
  ann.sendResume();
  await triad.pass(3_000);
  triad.log.holdNoMore('results');
  await triad.admin({ verb: 'revoke', grants: [id], reason: 'audit' });
  const [{ until = '' } = {}] = await rowsOf(triad);
  expect(Date.parse(until) - triad.runtime.now()).toBeCloseTo(holdMs, -3);
});

it('collects many sessions and ending grants in batches, between which other work can run', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 'uncounted' }]);
  const grants = Array.from({ length: 200 }, (_, at) => fixture.client(`c${at}`).take('cad'));
  fixture.run({ kind: 'revoke', grants, reason: 'audit' });
  const activity = new ClientActivity({
    ledger: fixture.ledger,
    table: new SessionTable({ userOf: () => undefined }),
    holds: { silentMs: () => 0, endingLeftMs: () => 0 },
    inFlight: new RequestsInFlight(),
  });
  expect([...activity.report()]).toHaveLength(3);
});
