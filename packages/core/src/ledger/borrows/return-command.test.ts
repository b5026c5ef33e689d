import { describe, expect, it } from 'vitest';
import { LedgerFixture, sessionId, type TestFeature } from '../testing/ledger-fixture.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const cad = (version: string): TestFeature => ({
  name: 'cad',
  version,
  count: 9,
  borrow: { longestSeconds: 7200, countMax: 9 },
});

function borrow(fixture: LedgerFixture, user: string, version = '1.0'): void {
  expect(fixture.client(`client-${user}`).borrow('cad', { borrow: sessionId(user), version }).kind).toBe('borrowed');
}

const giveBack = (fixture: LedgerFixture, user: string) => fixture.run({ kind: 'return', borrow: sessionId(user) });

const borrowedByVersion = ({ ledger }: LedgerFixture) =>
  Object.fromEntries(ledger.pools().map(({ version, inUse }) => [version, inUse]));

describe('a return', () => {
  it.each([
    ['a borrow', sessionId('ann'), true],
    ['a consumption', sessionId('used'), true],
    ['an id that a late request may still bring', sessionId('unknown'), true],
    ['a returned borrow', sessionId('bob'), false],
    ['an unknown id of reports', 'b999', false],
  ])('of %s goes through the log only if it changes the state', (_, id, hasEffect) => {
    const fixture = new LedgerFixture([cad('1.0'), { name: 'render', count: 9, metered: 'once' }]);
    borrow(fixture, 'ann');
    borrow(fixture, 'bob');
    giveBack(fixture, 'bob');
    fixture.client('cem').consume('render', { consumption: sessionId('used') });
    const command = { kind: 'return', at: fixture.atMs, borrow: id } as const;
    expect(fixture.ledger.replyWithoutEffect(command)).toEqual(hasEffect ? undefined : { kind: 'ok' });
    const before = fixture.ledger.hash();
    expect(fixture.reply(command)).toEqual({ kind: 'ok' });
    expect(fixture.ledger.hash() !== before).toBe(hasEffect);
  });

  it('by the id in reports goes through the log', () => {
    const fixture = new LedgerFixture([cad('1.0')]);
    borrow(fixture, 'ann');
    const { id } = fixture.ledger.borrow(sessionId('ann'))!;
    expect(fixture.ledger.replyWithoutEffect({ kind: 'return', at: fixture.atMs, borrow: id })).toBeUndefined();
  });

  it('of the last borrow of a removed feature removes its pool', () => {
    const fixture = new LedgerFixture([cad('1.0')]);
    borrow(fixture, 'ann');
    fixture.install([{ name: 'mesh', count: 1 }]);
    expect(fixture.pool('cad')).toMatchObject({ inUse: 1 });
    giveBack(fixture, 'ann');
    expect(fixture.pool('cad')).toBeUndefined();
  });
});

describe('borrows count against a new version', () => {
  it.each([[['ann']], [['bob']], [['dan']], [['bob', 'cem']], [['cem', 'bob']], [['cem', 'dan']]])(
    'except those of %j, which were returned',
    (returned) => {
      const fixture = new LedgerFixture([cad('1.0')]);
      for (const user of ['ann', 'bob', 'cem', 'dan']) borrow(fixture, user);
      for (const user of returned) giveBack(fixture, user);
      borrow(fixture, 'eve');
      fixture.install([cad('2.0')]);
      expect(borrowedByVersion(fixture)).toEqual({ '2.0': 5 - returned.length });
    },
  );

  it('once each, however often pools are joined and split', async () => {
    const fixture = new LedgerFixture([cad('1.0'), cad('2.0')]);
    borrow(fixture, 'ann');
    borrow(fixture, 'bob', '2.0');
    fixture.install([cad('2.0')]);
    fixture.install([cad('1.0'), cad('2.0')]);
    fixture.install([cad('1.5'), cad('2.0')]);
    expect(borrowedByVersion(fixture)).toEqual({ '1.5': 1, '2.0': 1 });
    giveBack(fixture, 'bob');
    fixture.install([cad('3.0')]);
    expect(borrowedByVersion(fixture)).toEqual({ '3.0': 1 });
    await expectRestoredServersAgree(fixture);
  });
});
