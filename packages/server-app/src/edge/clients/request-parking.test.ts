import { Inbox, InboxGroup, type InboxOwner, limits } from '@lic/overload';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { TestTriad } from '../../sessions/testing/test-triad.ts';

/** A hosted server with a holder. It has begun a new term, and can't serve before `release` lets a recovery commit. */
async function aboutToServe() {
  let isDue = false;
  const done = async (): Promise<void> => {
    isDue = false;
  };
  const triad = await TestTriad.start({ host: { recovery: { isDue: () => isDue, done } } });
  const ann = await triad.client();
  await ann.hold();
  isDue = true;
  const release = triad.log.hold();
  triad.endTerm();
  await triad.until(() => triad.log.proposals('recover').length > 0);
  await triad.pass();
  return { triad, ann, release };
}

it('limits parked messages like all that wait, and ends their connection only after the last one', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const policy = { isStormExpected: () => false, servesSessions: () => true, requestsPerConnection: () => 1 };
  const events: unknown[] = [];
  let isParking = true;
  let isReading = true;
  const owner: InboxOwner = {
    address: 'desk',
    isOpen: true,
    handle: (message) => void (isParking ? inbox.park(message) : events.push(message)),
    setReading: (on) => {
      isReading = on;
    },
    onEvicted: () => events.push('evicted'),
    onEnded: () => events.push('ended'),
  };
  const inbox: Inbox = new Inbox(owner, new InboxGroup(world.runtime('server'), policy));
  const { smallInboxCharsMax, messageOverheadChars } = limits.memory;
  const sent: string[] = [];
  while (isReading && sent.length < smallInboxCharsMax) {
    const message = String(sent.length);
    sent.push(message);
    inbox.add(message);
  }
  expect(sent.length).toBeLessThanOrEqual(smallInboxCharsMax / messageOverheadChars);
  inbox.end();
  await world.run({ forMs: 10 });
  expect(events).toEqual([]);
  isParking = false;
  inbox.unpark();
  await world.run({ forMs: 10 });
  expect(events).toEqual([...sent, 'ended']);
});

describe('a leader that is about to serve', () => {
  it('keeps the heartbeats of a connection with a session behind its parked requests', async () => {
    const { triad, ann, release } = await aboutToServe();
    const sent = [ann.sendResume(), ann.sendHeartbeat()];
    await triad.pass();
    expect(sent.map(({ answer }) => answer())).toEqual([undefined, undefined]);
    expect(triad.log.proposals('resume')).toEqual([]);
    release();
    expect(await sent[0]?.wait()).toMatchObject({ t: 'resumed' });
    expect(await sent[1]?.wait()).toMatchObject({ t: 'heartbeatRefused', code: 'RESUME' });
  });

  it('refuses with NOT_READY after parkedMsMax, and withdraws its announcement until it serves', async () => {
    const { triad, ann, release } = await aboutToServe();
    const resume = ann.sendResume();
    await triad.pass(limits.election.parkedMsMax);
    expect(resume.answer()).toMatchObject({ t: 'error', code: 'NOT_READY' });
    expect(ann.link.pushed('control').slice(-2)).toMatchObject([{ state: 'in-control' }, { state: 'candidate' }]);
    release();
    expect(await ann.link.next('control')).toMatchObject({ state: 'in-control' });
  });

  it('refuses an HTTP caller immediately', async () => {
    const { triad } = await aboutToServe();
    const caller = await triad.client('bob', { remote: { address: 'http://10.0.0.7:50000' } });
    const checkout = caller.sendCheckout();
    await triad.pass();
    expect(checkout.answer()).toMatchObject({ t: 'error', code: 'NOT_READY' });
    expect(caller.link.pushed('control')).toEqual([]);
  });
});
