import { holdOf } from '@lic/core/internal/ledger';
import { LedgerFixture } from '@lic/core/internal/testing';
import type { ClientMessage } from '@lic/protocol';
import type { ServerMessage } from '@lic/protocol/internal';
import { hourMs } from '@lic/runtime/internal/durations';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { hintOf } from '../replica/leader-view.ts';
import { ClientDetour } from './client-detour.ts';

// The simulator's `rivals-resume.test.ts` has the cases that real servers and clients can play.

type Instance = 'yielding' | 'granting' | 'only';

const settings = { leaseMs: 60_000, drift: 0.2, marginMs: 1_000, allowShortLeases: false };
const defaultHoldMs = holdOf(settings.leaseMs, settings);
const longestHoldMs = holdOf(600_000, settings);
const overHttp = { remote: 'https://192.0.2.1' };
const borrows = { lent: 'L'.repeat(22), returned: 'R'.repeat(22), unknown: 'U'.repeat(22) };
const known = 'ann'.padEnd(22, '_');

/** A ledger with the session `known` in epoch 1, and a feature with a long lease. */
function ledgerInUse() {
  const borrow = { longestSeconds: 7_200, countMax: 2 };
  const fixture = new LedgerFixture([{ name: 'cad', count: 3, leaseSeconds: 600, borrow }], { settings });
  const ann = fixture.client('ann');
  ann.take('cad');
  ann.borrow('cad', { borrow: borrows.lent });
  ann.borrow('cad', { borrow: borrows.returned });
  fixture.run({ kind: 'return', borrow: borrows.returned });
  return fixture.ledger;
}

const ledger = ledgerInUse();

/** The leader of an instance, and one of its clients. The other instance, if there is one, is at `cedar`. */
function setUp(instance: Instance, client: Partial<ClientLink> = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const isYielding = instance === 'yielding';
  const sent: ServerMessage[] = [];
  const invitations: { readonly by: 'announcing' | 'closing'; readonly atMs: number }[] = [];
  const link: ClientLink = {
    ...{ id: 1, remote: 'tls://192.0.2.1', address: 'desk', limitKey: 'desk', protocol: 3, challenge: undefined },
    ...{ relayedBy: undefined, mayBeRelayed: true, isEncrypted: true, isOpen: true, end: undefined },
    ...{ beginSession() {}, notify() {}, sendText() {}, sendRelayed() {} },
    send: (message) => void sent.push(message),
    close: () => void invitations.push({ by: 'closing', atMs: world.nowMs }),
    ...client,
  };
  const detour = new ClientDetour({
    runtime: world.runtime('ash'),
    timing: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
    options: { settings },
    ledger: { ...ledger, summary: () => ({ ...ledger.summary(), isYielding }) },
    status: {
      hasHolderFields: false,
      view: () => ({ state: 'in-control', term: 2, leader: 'ash', trouble: null }),
      leaderHint: (id = 'ash') => hintOf({ id: String(id), name: String(id), rank: 1, addresses: [] }),
    },
    rivals: () => ({ isYielding, possibleRival: () => (instance === 'only' ? undefined : 'cedar') }),
    announce: () => void invitations.push({ by: 'announcing', atMs: world.nowMs }),
  });
  const refuses = (message: ClientMessage) => detour.refuses(link, message);
  const pass = (forMs: number) => world.run({ forMs });
  /** Expects that the message is sent away for exactly this long from now on. */
  async function expectDetour(message: ClientMessage, forMs: number): Promise<void> {
    if (forMs > 0) {
      expect(refuses(message)).toBe(true);
      await pass(forMs - 1);
      expect(refuses(message)).toBe(true);
      await pass(1);
    }
    expect(refuses(message)).toBe(false);
  }
  return { world, detour, link, sent, invitations, refuses, pass, expectDetour };
}

const resume = (session: string, epoch: number) =>
  ({ t: 'resume', id: 7, session, secret: 's', epoch, request: 'r', attempt: 1 }) as const;
const heartbeat = (session: string, epoch: number) => ({ t: 'heartbeat', session, epoch, number: 9 }) as const;
const returnOf = (borrow: string) => ({ t: 'return', id: 7, borrow }) as const;
const present = (token: string) => ({ t: 'present', id: 7, token }) as const;
const numbering = { id: 7, session: 'new', seq: 1, awaited: 1, attempt: 1, epoch: 0 };
const opening = { secret: 's', user: 'bob', host: 'desk' };
const firstCheckout = { t: 'checkout', ...numbering, opening, feature: 'cad', count: 1 } as const;
const lostResume = resume('lost', 1);

describe('a session that another instance may hold', () => {
  it.each([
    ['yielding', longestHoldMs],
    ['granting', defaultHoldMs],
    ['only', 0],
  ] as const)('is sent away by the %s instance for %i ms, and then ends', async (instance, forMs) => {
    const { pass, expectDetour } = setUp(instance);
    await pass(hourMs);
    await expectDetour(lostResume, forMs);
  });

  it.each([
    ['a resume with a higher epoch', true, resume(known, 2), false],
    ['the same where a session is bound', true, resume(known, 2), true],
    ['a heartbeat of an unknown session', true, heartbeat('lost', 1), false],
    ['a repeated first checkout that was served elsewhere', true, { ...firstCheckout, epoch: 1 }, false],
    ['a resume of its own holder', false, resume(known, 1), false],
    ['a resume of a client that has no epoch yet', false, resume(known, 0), false],
    ['a heartbeat where a session is bound', false, heartbeat('lost', 1), true],
    ['a message without a session', false, { t: 'status', id: 7 }, false],
  ] as const)('%s is sent to the other instance: %s', (_what, isRefused, message, hasSession) => {
    const { sent, refuses } = setUp('yielding', { hasSession });
    expect(refuses(message)).toBe(isRefused);
    expect(sent[0]).toEqual(isRefused ? expect.objectContaining({ code: 'NOT_IN_CONTROL' }) : undefined);
    if (isRefused) expect(sent[0]).toMatchObject({ control: { name: 'cedar' } });
  });

  it('gets a new wait after a resume at the other instance', async () => {
    const { expectDetour } = setUp('granting');
    await expectDetour(resume(known, 2), defaultHoldMs);
    await expectDetour(resume(known, 3), defaultHoldMs);
  });

  it('is sent away every time over HTTP, where the epoch does not show that it was served elsewhere', async () => {
    const { sent, refuses, pass } = setUp('granting', overHttp);
    expect(refuses(lostResume)).toBe(true);
    await pass(hourMs);
    expect(refuses(lostResume)).toBe(true);
    // An announcement would fail the caller's request with an unknown outcome.
    expect(sent.map(({ t }) => t)).toEqual(['error', 'error']);
  });
});

describe('a new session', () => {
  it('is sent away by a yielding instance once in 10 s, so that it is denied if it finds no other', async () => {
    const { sent, refuses, pass } = setUp('yielding');
    await pass(hourMs);
    expect(refuses(firstCheckout)).toBe(true);
    expect(sent).toMatchObject([
      { t: 'error', id: 7, code: 'NOT_IN_CONTROL', control: null },
      { t: 'control', state: 'standby', control: null },
    ]);
    await pass(9_999);
    expect(refuses(firstCheckout)).toBe(false);
    await pass(1);
    expect(refuses(firstCheckout)).toBe(true);
  });

  it.each([
    ['granting', {}],
    ['yielding', { mayBeRelayed: false }],
    ['yielding', overHttp],
  ] as const)('is left to the ledger of a %s instance for the client %j', (instance, client) => {
    expect(setUp(instance, client).refuses(firstCheckout)).toBe(false);
  });
});

describe('a borrow', () => {
  it.each([
    ['yielding', 'unknown', {}, longestHoldMs],
    ['yielding', 'unknown', { hasSession: true, mayBeRelayed: false }, longestHoldMs],
    ['yielding', 'lent', {}, 2_000],
    ['yielding', 'returned', {}, 2_000],
    ['yielding', 'lent', { mayBeRelayed: false }, 0],
    ['granting', 'unknown', {}, 4_000],
    ['granting', 'unknown', { hasSession: true }, 0],
    ['granting', 'lent', {}, 0],
    ['granting', 'returned', {}, 0],
    ['only', 'unknown', {}, 0],
  ] as const)('at the %s instance, if it is %s and %j returns it, waits %i ms', (instance, borrow, client, forMs) =>
    setUp(instance, client).expectDetour(returnOf(borrows[borrow]), forMs),
  );

  it.each([
    ['yielding', 2_000],
    ['granting', 0],
  ] as const)('at the %s instance, if it is presented, waits %i ms', (instance, forMs) =>
    setUp(instance).expectDetour(present('{}'), forMs),
  );

  it('has a wait of its own, which begins again after an answer', async () => {
    const { refuses, pass, expectDetour } = setUp('yielding');
    for (const message of [returnOf(borrows.returned), present('one')]) refuses(message);
    await pass(500);
    for (const message of [returnOf(borrows.lent), present('other'), present('other')])
      await expectDetour(message, 2_000);
  });
});

describe('a client that is sent away', () => {
  const control = { name: 'cedar' };

  it.each([
    [lostResume, { t: 'error', id: 7, details: { reason: 'OTHER_INSTANCE' } }],
    [returnOf(borrows.unknown), { t: 'error', id: 7, details: { reason: 'OTHER_INSTANCE' } }],
    [heartbeat('lost', 1), { t: 'heartbeatRefused', number: 9 }],
  ])('with a $t is told of the other instance, also by an announcement', (message, refusal) => {
    const { sent, refuses } = setUp('yielding');
    refuses(message);
    expect(sent).toMatchObject([
      { ...refusal, code: 'NOT_IN_CONTROL', control },
      { t: 'control', state: 'standby', term: 2, control },
    ]);
  });

  it('gets each refusal a second late once it has searched for a second', async () => {
    const { sent, refuses, pass } = setUp('yielding');
    refuses(lostResume);
    await pass(1_000);
    sent.length = 0;
    refuses(lostResume);
    await pass(999);
    expect(sent).toEqual([]);
    await pass(1);
    expect(sent).toMatchObject([{ code: 'NOT_IN_CONTROL' }, { t: 'control' }]);
  });

  it.each([
    ['announcing', undefined],
    ['closing', 'birch'],
  ])('is invited back once, after a second, by %s (relayed by %s)', async (by, relayedBy) => {
    const { invitations, refuses, pass } = setUp('yielding', { relayedBy });
    refuses(lostResume);
    await pass(500);
    refuses(lostResume);
    await pass(hourMs);
    expect(invitations).toEqual([{ by, atMs: 1_000 }]);
  });

  it('gets ever longer searches, of at most 16 s, and is invited back when its wait is over', async () => {
    const { world, invitations, refuses } = setUp('granting');
    while (refuses(lostResume)) {
      const { length } = invitations;
      expect(await world.run({ until: () => invitations.length > length })).toBe(true);
    }
    // Each interval includes the second by which the refusal is late.
    expect(invitations.map(({ atMs }) => atMs / 1_000)).toEqual([1, 3, 7, 15, 31, 48, 65, 74]);
  });
});
