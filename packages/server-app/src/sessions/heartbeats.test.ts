import { consensusErrors } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import type { TestClient } from './testing/test-client.ts';
import { holdMs, leaseMs, TestTriad, type TriadOptions } from './testing/test-triad.ts';

/** A triad in which ann holds a seat of `cad`. */
async function withHolder(options?: TriadOptions) {
  const triad = await TestTriad.start(options);
  const ann = await triad.client();
  const grant = await ann.hold();
  return { triad, ann, grant, isHeld: () => triad.ledger.grant(grant.id) !== undefined };
}

describe('a heartbeat', () => {
  it('is answered only once the leadership is confirmed', async () => {
    const { triad, ann } = await withHolder();
    const release = triad.log.hold('barriers');
    const heartbeat = ann.sendHeartbeat({ number: 7 });
    await triad.pass(1_000);
    expect(heartbeat.answer()).toBeUndefined();
    release();
    expect(await heartbeat.wait()).toMatchObject({ t: 'heartbeatAnswer', number: 7, epoch: 1, leaseMs, ending: [] });
  });

  it.each([
    ['NO_QUORUM', consensusErrors.noQuorum('No server answers')],
    ['NOT_IN_CONTROL', consensusErrors.notInControl(null)],
    ['NOT_IN_CONTROL', new Error('The engine has failed.')],
  ])('gets only the refusal %s after "%s"', async (code, error) => {
    const { triad, ann } = await withHolder();
    triad.log.fail('barrier', error);
    await ann.heartbeat();
    await triad.pass();
    expect(ann.link.pushed('heartbeatRefused')).toMatchObject([{ code }]);
    expect(ann.link.pushed('heartbeatAnswer')).toEqual([]);
  });

  it.each<[string, string, (ann: TestClient, triad: TestTriad) => Promise<unknown>]>([
    ['was resumed elsewhere', 'SUPERSEDED', async (ann, triad) => ann.resume(await triad.connect())],
    ['has ended', 'ENDED', (ann) => ann.ask({ t: 'goodbye' })],
    [
      'has begun to be reclaimed',
      'RESUME',
      (_ann, triad) => {
        triad.log.hold();
        return triad.until(() => triad.log.proposals('reclaim').length > 0);
      },
    ],
  ])('extends no lease if the session %s during the confirmation', async (_what, code, meanwhile) => {
    const { triad, ann } = await withHolder();
    const release = triad.log.hold('barriers');
    const heartbeat = ann.sendHeartbeat();
    await triad.pass(1_000);
    await meanwhile(ann, triad);
    release();
    expect(await heartbeat.wait()).toMatchObject({ t: 'heartbeatRefused', code });
  });

  it('extends no lease after a resume whose answer came while a reclaim was in flight', async () => {
    const { triad, ann } = await withHolder();
    const release = triad.log.hold('results');
    const resume = ann.sendResume();
    await triad.pass();
    triad.log.hold('commits');
    await triad.until(() => triad.log.proposals('reclaim').length > 0);
    release();
    await resume.wait();
    expect(await ann.heartbeat()).toMatchObject({ t: 'heartbeatRefused', code: 'RESUME' });
  });

  it('ends the grants that it reports as idle for longer than the policy allows', async () => {
    const { triad, ann, grant } = await withHolder({ policy: { features: { cad: { idle: '30m' } } } });
    await ann.sendHeartbeat({ idle: [{ grant: grant.id, ms: 20 * 60_000 }] }).wait();
    expect(JSON.stringify(await triad.admin({ verb: 'grants' }))).toContain(`"idleMs":${20 * 60_000}`);
    ann.sendHeartbeat({ idle: [{ grant: grant.id, ms: 31 * 60_000 }] });
    expect(await ann.link.next('ending')).toMatchObject({ grants: [{ grant: grant.id, reason: 'idle' }] });
  });
});

describe('the hold', () => {
  const messages = {
    heartbeat: (ann: TestClient) => ann.sendHeartbeat(),
    request: (ann: TestClient) => ann.sendCheckout(),
    resume: (ann: TestClient) => ann.sendResume(),
  };

  it.each(['heartbeat', 'request', 'resume'] as const)('begins again with a %s', async (kind) => {
    const { triad, ann, isHeld } = await withHolder();
    await triad.pass(holdMs - 500);
    messages[kind](ann);
    await triad.pass(holdMs - 100);
    expect(isHeld()).toBe(true);
    await triad.pass(500);
    expect(isHeld()).toBe(false);
  });

  it.each(['heartbeat', 'request'] as const)('goes on after a %s on another connection', async (kind) => {
    const { triad, ann, isHeld } = await withHolder();
    await triad.pass(holdMs - 500);
    ann.link = await triad.connect();
    messages[kind](ann);
    await triad.pass(1_000);
    expect(isHeld()).toBe(false);
  });

  it('of a new session begins with its first request, however old the term is', async () => {
    const triad = await TestTriad.start();
    await triad.pass(2 * holdMs);
    const { id } = await (await triad.client()).hold();
    await triad.pass(holdMs - 100);
    expect(triad.ledger.grant(id)).toBeDefined();
  });

  it.each(['granted', 'queued'])('is that of a shorter lease once that is %s', async (outcome) => {
    const features = [
      { name: 'cad', count: 1, leaseSeconds: 600 },
      { name: 'quick', count: 1, leaseSeconds: 10 },
    ];
    const { triad, ann, isHeld } = await withHolder({ features, settings: { leaseMs: 60_000 } });
    if (outcome === 'queued') {
      const bob = await triad.client('bob');
      await bob.hold({ feature: 'quick' });
      bob.keepAlive();
    }
    expect(await ann.checkout({ feature: 'quick', waitMs: 60_000 })).toMatchObject({ t: outcome });
    expect(await ann.heartbeat()).toMatchObject({ leaseMs: 10_000 });
    await triad.pass(13_500);
    expect(triad.ledger.queueOf(ann.session)).toEqual([]);
    expect(triad.ledger.grantsOf(ann.session)).toMatchObject([{ feature: 'cad' }]);
    expect(isHeld()).toBe(true);
  });
});

describe('a session that no longer holds anything with a long lease ends after the default hold', () => {
  const features = [{ name: 'cad', count: 1, leaseSeconds: 600 }];

  it('after a checkin', async () => {
    const { triad, ann, grant } = await withHolder({ features });
    await triad.pass(holdMs + 500);
    await ann.checkin(grant);
    await triad.pass(holdMs + 500);
    expect(triad.ledger.session(ann.session)).toBeUndefined();
  });

  it('after its wait', async () => {
    const { triad } = await withHolder({ features });
    const bob = await triad.client('bob');
    await bob.checkout({ waitMs: holdMs + 500 });
    await triad.pass(holdMs + 1_000);
    expect(triad.ledger.session(bob.session)).toBeUndefined();
  });
});

describe('an answer that extends leases', () => {
  it('says nothing of reconnects while clients are few', async () => {
    const { ann } = await withHolder();
    await ann.heartbeat();
    await ann.resume();
    expect(JSON.stringify(ann.link.received)).not.toMatch(/leaseExtensionMs|returnOverMs|spreadOverMs/);
  });

  it('carries the extension that is in the log, while clients need long to reconnect', async () => {
    const features = [{ name: 'cad', count: 2 }];
    const { triad, ann, grant } = await withHolder({ features, server: { returnMsOfClient: 5_000 } });
    const leaseExtensionMs = await triad.until(() => triad.ledger.leaseExtensionMs() || undefined);
    expect(await ann.heartbeat()).toMatchObject({ leaseExtensionMs, returnOverMs: 5_000 });
    expect(await ann.checkout()).toMatchObject({ t: 'granted', leaseExtensionMs });
    expect(await ann.resume()).toMatchObject({ t: 'resumed', leaseExtensionMs });
    expect(await ann.checkin(grant)).toEqual({ t: 'done', id: expect.any(Number), seq: 3, epoch: 2 });
  });

  it('counts no client whose sessions have ended among those that have to reconnect', async () => {
    const features = [{ name: 'cad', count: 2 }];
    const { triad, ann } = await withHolder({ features, server: { returnMsOfClient: 5_000 } });
    const bob = await triad.client('bob');
    await bob.hold();
    expect(await ann.heartbeat()).toMatchObject({ returnOverMs: 10_000 });
    await bob.ask({ t: 'goodbye' });
    expect(await ann.heartbeat()).toMatchObject({ returnOverMs: 5_000 });
  });

  it.each(['checkout', 'heartbeat'] as const)('makes a hosted server extend leases, for a %s', async (kind) => {
    let returnMs = 0;
    const { triad, ann } = await withHolder({
      features: [{ name: 'cad', count: 2 }],
      host: { returnMs: () => returnMs },
    });
    returnMs = 5_000;
    await ann.checkout({ feature: 'other' });
    await triad.pass(2_000);
    expect(triad.ledger.leaseExtensionMs()).toBe(0);
    await ann[kind]();
    await triad.pass();
    expect(triad.ledger.leaseExtensionMs()).toBeGreaterThan(0);
  });

  it('brings a receipt for the records so far, once on each connection', async () => {
    const { triad, ann } = await withHolder({ features: [{ name: 'cad', count: 3 }] });
    const receipt = () => expect.stringMatching(new RegExp(`^${triad.ledger.usage().records} `));
    await (await triad.client('eve')).hold();
    await triad.pass(1_000);
    expect(await ann.heartbeat()).toHaveProperty('receipt', receipt());
    expect(await ann.heartbeat()).not.toHaveProperty('receipt');
    await triad.pass(1_000);
    await (await triad.client('bob')).hold();
    expect(await ann.resume(await triad.connect())).toHaveProperty('receipt', receipt());
  });
});
