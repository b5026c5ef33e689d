import { expect, it } from 'vitest';
import { parsePolicy } from '../../policy/parse-policy.ts';
import { encodeCommand } from '../commands/command-codec.ts';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture, type Unstamped } from '../testing/ledger-fixture.ts';
import { quickRecordsMax } from './long-commands.ts';

const text = "policy: 1\nfeatures: { cad: { max: [{ user: '*', count: 500 }] } }";
const policy = { kind: 'policy', text, document: parsePolicy(text) } as const;
const requester = { user: 'user-a', host: '', project: '', product: '', display: '', address: '' };

function withGrants(count: number) {
  const fixture = new LedgerFixture([{ name: 'cad', count: 5_000, borrow: { longestSeconds: 86_400, countMax: 5 } }]);
  const client = fixture.client('a');
  for (let taken = 0; taken < count; taken++) client.checkout('cad');
  return { fixture, client };
}

it("counts a policy's seats in the steps of prepare, without a borrow that ends before the policy is active", async () => {
  const { fixture, client } = withGrants(100);
  expect(client.borrow('cad').kind).toBe('borrowed');
  let steps = 0;
  const ledger = createLedger({
    verifyLicense: () => {},
    async runInSlices(work) {
      while (work.next().done !== true) steps++;
    },
  });
  await ledger.restore(fixture.ledger.snapshot());
  const before = ledger.hash();
  fixture.atMs += 2 * 86_400_000;
  const unprepared = fixture.run(policy);
  const bytes = fixture.log.at(-1)!;

  await ledger.prepare(bytes);
  expect(steps).toBeGreaterThan(100);
  expect(ledger.hash()).toBe(before);
  expect(ledger.apply(fixture.index, bytes)).toEqual(unprepared);
  expect(ledger.hash()).toBe(fixture.ledger.hash());
  expect(ledger.explainPolicy('cad', requester).limits).toMatchObject([{ has: 100 }]);
});

it.each([
  [1, false],
  [quickRecordsMax + 1, true],
])('announces a command that visits %i grants by a promise: %s', (count, isAnnounced) => {
  const { ledger, atMs } = withGrants(count).fixture;
  const grants = [...ledger.grants()].map(({ id }) => id);
  const commands: Unstamped[] = [
    { kind: 'revoke', grants, reason: 'test' },
    { kind: 'settle', grants },
    { kind: 'members', group: 'Design', set: [{ user: 'ann' }], remove: [] },
  ];
  for (const command of commands)
    expect(ledger.prepare(encodeCommand({ at: atMs, ...command })) !== undefined).toBe(isAnnounced);
});

it('announces a regrouping of users, a raise and a reset by the sum of the records that they visit', () => {
  const borrow = { longestSeconds: 86_400, countMax: 5 };
  const fixture = new LedgerFixture([
    { name: 'cad', count: 5_000, borrow },
    { name: 'one', count: 1, lingerSeconds: 60 },
    { name: 'own', count: 1, named: { changesMax: 0, per: 'day' } },
  ]);
  const client = fixture.client('a');
  client.borrow('cad');
  client.checkin(client.take('one'));
  fixture.client('b').checkout('one', { waitMs: 1000 });
  fixture.run({ kind: 'name', feature: 'own', user: 'ann' });
  const otherRecords = 7;
  for (let grants = 0; grants < quickRecordsMax - otherRecords; grants++) client.take('cad');
  const keepingCase = 'policy: 1\nignoreCase: false';
  const commands: Unstamped[] = [
    policy,
    { kind: 'policy', text: keepingCase, document: parsePolicy(keepingCase) },
    { kind: 'raiseVersion', ledgerVersion: 16 },
    { kind: 'resetTime', toMs: 0 },
  ];
  const announced = () =>
    commands.map((command) => fixture.ledger.prepare(encodeCommand({ at: fixture.atMs, ...command })) !== undefined);
  // A reset also visits the sessions.
  expect(announced()).toEqual([false, false, false, true]);
  client.take('cad');
  expect(announced()).toEqual([false, true, true, true]);
});
