import fc from 'fast-check';
import { adminRoles } from '../contract/admin-roles.ts';
import { clockSteps } from '../contract/time-views.ts';
import type { Unstamped, Who } from './ledger-fixture.ts';
import { LedgerFixture, licenseText, serverKeys, startMs, type TestFeature, testSettings } from './ledger-fixture.ts';
import { policies } from './model/model-licenses.ts';

const features: readonly TestFeature[] = [
  { name: 'a', count: 3, version: '1.0' },
  { name: 'a', count: 1, version: '2.0' },
  { name: 'b', count: 2, borrow: { longestSeconds: 60, countMax: 1 }, reclaim: 'disconnect', leaseSeconds: 20 },
  { name: 'h', count: 2, sharedBy: ['host', 'key'], sharersMax: 2, lingerSeconds: 60 },
  { name: 's', count: 1, overdraft: 1, supportedUntil: '2026-03-31' },
  {
    name: 'n',
    count: 2,
    named: { changesMax: 5, per: 'day' },
    borrow: { longestSeconds: 60, countMax: 2 },
    leaseSeconds: 20,
  },
  { name: 'c', count: 4, expiresAt: new Date(startMs + 60_000).toISOString() },
  { name: 'm', count: 40, metered: 'day' },
];
const fewer = licenseText([{ name: 'a', count: 2, version: '1.0' }, features[3]!, features[6]!]);
const more = licenseText(features);

/** The lengths of steps and resets. 0: license time is stalled. */
const stepsMs = [0, 5000, 90_000, 700_000, 2 * 86_400_000];

/** One command of a random run. All are well formed, and most take effect. */
export const eventArbitrary = fc.record({
  what: fc.constantFrom(
    ...([
      'checkout',
      'checkout',
      'checkout',
      'checkout',
      'wait',
      'wait',
      'checkin',
      'resume',
      'assign',
      'assign',
      'assign',
      'revoke',
    ] as const),
    ...(['settle', 'acknowledge', 'reclaim', 'disconnect', 'goodbye', 'cancel', 'install', 'drain', 'tick'] as const),
    ...(['recover', 'waited', 'opened', 'opened'] as const),
    ...(['borrow', 'borrow', 'return', 'name', 'consume'] as const),
    ...(['policy', 'admin', 'act', 'extendLeases', 'incident'] as const),
    ...(['clock', 'resetTime'] as const),
    ...(['configure', 'retireSettings', 'prolongWait'] as const),
  ),
  who: fc.nat(4),
  pick: fc.nat(30),
  laterMs: fc.constantFrom(0, 100, 3000),
});
export type RandomEvent = typeof eventArbitrary extends fc.Arbitrary<infer E> ? E : never;

/** A fixture whose clients act on random events, in sequence and with the epochs that they know. */
export class RandomRun {
  readonly fixture = new LedgerFixture(features);
  readonly #clients = [0, 1, 2, 3, 4].map((who) => this.fixture.client(`client-${who}`, whoIs(who)));

  apply({ what, who, pick, laterMs }: RandomEvent): void {
    const { fixture } = this;
    fixture.atMs += laterMs;
    const client = this.#clients[who]!;
    const own = fixture.ledger.grantsOf(client.session);
    const ids = [...fixture.ledger.grants()].filter((_, i) => i % 4 === pick % 4).map(({ id }) => id);
    const name = ['a', 'b', 'c', 'h', 's', 'n'][pick % 6]!;
    const shareKey = ['k', 'l'][pick % 2]!;
    const releasedAt = pick % 3 === 0 ? '2026-01-01' : '2026-03-31T23:59:59Z';
    const { session } = client;
    const display = [':0', ':1'][pick % 2]!;
    const address = ['10.1.2.3', '10.1.9.9'][pick % 2]!;
    if (fixture.ledger.session(session) === undefined && what !== 'checkout') {
      fixture.run({ kind: 'tick' });
      return;
    }
    // A session that has ended begins again under another name.
    const commands: Record<RandomEvent['what'], () => unknown> = {
      checkout: () => {
        if (fixture.ledger.session(session) !== undefined || client.seq === 0)
          return client.checkout(name, { awaited: 1, releasedAt, shareKey, display, address });
        this.#clients[who] = fixture.client(`client-${who}-${fixture.index}`, whoIs(who));
        return this.#clients[who].checkout(name);
      },
      wait: () => {
        client.awaited = Math.max(1, client.seq - (pick % 4));
        return client.checkout(name, {
          waitMs: 1000 * (1 + pick),
          count: 1 + (pick % 2),
          releasedAt,
          shareKey,
          display,
          address,
        });
      },
      checkin: () => client.checkin(own[0]?.id ?? 'g0'),
      resume: () => client.resume(`r${fixture.index}`),
      assign: () => {
        const entry = fixture.ledger.assignable(() => true)[0];
        const epoch = entry === undefined ? 0 : fixture.ledger.session(entry.session)!.epoch;
        return fixture.run({ kind: 'assign', entry: entry?.id ?? 'q0', epoch });
      },
      revoke: () => fixture.run({ kind: 'revoke', grants: ids, reason: `reason ${pick % 2}` }),
      settle: () => fixture.run({ kind: 'settle', grants: ids }),
      acknowledge: () => client.acknowledge(...ids),
      reclaim: () => fixture.run({ kind: 'reclaim', session, silentMs: pick % 4 === 0 ? 1e6 : 22_000 }),
      disconnect: () => fixture.run({ kind: 'disconnect', session, epoch: client.epoch }),
      goodbye: () => (pick % 3 === 0 ? client.goodbye() : fixture.run({ kind: 'tick' })),
      cancel: () => client.cancel(Math.max(1, client.seq - (pick % 3))),
      borrow: () => {
        const borrow = `borrow-${pick % 3}`.padEnd(22, '_');
        return client.borrow(pick % 4 === 0 ? 'n' : 'b', { borrow, untilMs: fixture.atMs + 1000 * (1 + pick) });
      },
      consume: () => client.consume('m', { count: 1 + (pick % 4) }),
      extendLeases: () => fixture.run({ kind: 'extendLeases', byMs: 1000 * (pick % 3) }),
      configure: () => fixture.run({ kind: 'configure', settings: { ...testSettings, leaseMs: 10_000 * (1 + pick) } }),
      retireSettings: () => fixture.run({ kind: 'retireSettings' }),
      prolongWait: () =>
        fixture.run({ kind: 'prolongWait', settings: { ...testSettings, leaseMs: 10_000 * (1 + pick) } }),
      incident: () => fixture.run({ kind: 'incident', code: 'OTHER_INSTANCE', text: `incident ${pick}` }),
      name: () => {
        const whom = pick % 2 === 0 ? { user: `user-${pick % 5}` } : {};
        return fixture.run({ kind: 'name', feature: 'n', free: `user-${who}`, ...whom });
      },
      admin: () => {
        const untilMs = pick % 2 === 0 ? {} : { untilMs: fixture.atMs + 1000 * pick };
        const right = { key: `key-${who}`, role: adminRoles[pick % 3]!, ...untilMs };
        return fixture.run({ kind: 'admin', name: `admin-${who}`, ...(pick % 4 === 0 ? {} : { right }) });
      },
      act: () => {
        const own = { server: serverKeys[pick % 3]!, id: `act-${pick % 4}` };
        const done = pick % 2 === 0 ? { own, doneMs: fixture.atMs } : {};
        return fixture.run({
          kind: 'act',
          by: `key-${who}`,
          verb: 'drain',
          role: adminRoles[pick % 3]!,
          about: '',
          ...done,
        });
      },
      policy: () => {
        const document = policies[pick % policies.length]!;
        return fixture.run({ kind: 'policy', text: `policy ${pick}`, document });
      },
      return: () => fixture.run({ kind: 'return', borrow: `borrow-${pick % 3}`.padEnd(22, '_') }),
      install: () => fixture.run(install(pick % 2 === 0 ? fewer : more)),
      drain: () =>
        fixture.run({ kind: 'drain', server: fixture.ledger.license()!.servers[pick % 3]!.key, on: pick % 2 === 0 }),
      tick: () => fixture.run({ kind: 'tick' }),
      recover: () => {
        fixture.run({ kind: 'recover' });
        // Checkouts stay open for most of a run.
        return pick % 4 === 0 ? undefined : fixture.run({ kind: 'opened' });
      },
      waited: () => fixture.run({ kind: 'waited', totalMs: 5_000 * pick }),
      opened: () => fixture.run({ kind: 'opened' }),
      clock: () => fixture.step(stepsMs[who]!, [...clockSteps, 'start' as const, undefined][pick % 5], 100 * pick),
      resetTime: () => fixture.reset(stepsMs[who]!, pick % 2 === 0 ? { isUndo: true } : {}),
    };
    commands[what]();
  }
}

/** The policies name some of these clients. */
function whoIs(who: number): Who {
  return {
    user: `user-${who}`,
    host: who < 3 ? 'h' : `host-${who}`,
    ...(who % 2 === 0 ? { product: 'cad' } : { project: 'bridge' }),
  };
}

function install(license: string): Unstamped {
  return { kind: 'install', license, licenseHash: `${license.length}`.padStart(64, '0') };
}
