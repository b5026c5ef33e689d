import { describe, expect, it } from 'vitest';
import { parsePolicy } from '../../policy/parse-policy.ts';
import { manyKeysVersion } from '../contract/ledger-versions.ts';
import { readSnapshot } from '../snapshot/snapshot-reader.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';
import { PersonalKeyTable, type StoredKey, streamKey } from './personal-key-table.ts';

function site(ledgerVersion: number = manyKeysVersion) {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }], { ledgerVersion });
  const text = 'policy: 1\nignoreCase: true';
  return {
    fixture,
    add: (name: string) => fixture.reply({ kind: 'userAdd', users: [{ name, key: `key-${fixture.index}` }] }).kind,
    remove: (name: string) => fixture.run({ kind: 'userRemove', names: [name] }),
    ignoreCase: () => fixture.run({ kind: 'policy', text, document: parsePolicy(text) }),
    names: () => fixture.ledger.personalKeys().map(({ name }) => name),
  };
}

it.each([
  [manyKeysVersion - 1, ['ann']],
  [manyKeysVersion, ['ann', 'bob']],
])('limits the current and the former keys under ledger version %i', async (ledgerVersion, current) => {
  lowerLimits({ smallPersonalKeysMax: 1, personalKeysMax: 2, smallFormerPersonalKeysMax: 1, formerPersonalKeysMax: 2 });
  const { fixture, add, remove, names } = site(ledgerVersion);
  add('first');
  remove('first');
  for (const name of ['ann', 'bob', 'cem']) add(name);
  expect(names()).toEqual(current);
  for (const name of current) remove(name);
  expect(fixture.ledger.formerPersonalKeys().map(({ name }) => name)).toEqual(current);
  await expectRestoredServersAgree(fixture);
});

it('removes nobody by a spelling that could mean two people, unless the ledger version removes both', () => {
  const left = [15, 16].map((ledgerVersion) => {
    const { add, remove, ignoreCase, names } = site(ledgerVersion);
    for (const name of ['Ann', 'ann']) add(name);
    ignoreCase();
    remove('ANN');
    return names();
  });
  expect(left).toEqual([[], ['Ann', 'ann']]);
});

it('lets a removed spelling mean another one only once its key is forgotten', () => {
  lowerLimits({ formerPersonalKeysMax: 1 });
  const { add, remove, ignoreCase, names } = site();
  for (const name of ['Ann', 'ann', 'bob']) add(name);
  remove('Ann');
  ignoreCase();
  remove('Ann');
  expect(names()).toEqual(['ann', 'bob']);
  remove('bob');
  remove('Ann');
  expect(names()).toEqual([]);
});

it('restores each kind of key, with and without an expiry', async () => {
  const { fixture, remove } = site();
  const untilMs = fixture.atMs + 1000;
  fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'lasting' }] });
  fixture.run({ kind: 'userAdd', users: [{ name: 'web', key: 'service' }], isService: true, untilMs });
  fixture.run({ kind: 'userAdd', users: [{ name: 'bob', key: 'removed' }], untilMs });
  remove('bob');
  const { personalKeys } = await readSnapshot(fixture.ledger.snapshot());
  expect(['lasting', 'service', 'removed'].map((key) => personalKeys.get(key))).toMatchObject([
    { status: 'current', isService: false, untilMs: undefined },
    { status: 'current', isService: true, untilMs, sinceMs: fixture.atMs },
    { status: 'removed', isService: false, untilMs, sinceMs: fixture.atMs },
  ]);
});

it.each([3, 64])('refuses to read a key with the unknown status %i', (status) => {
  const numbers = [0, 0, status];
  const source = { uint: () => numbers.shift()!, text: () => 'ann', name: () => 'ann' };
  expect(() => streamKey(source, { status: 'current' } as StoredKey)).toThrow('a status of a key that does not exist');
});

it('forgets the oldest former key beyond the limit of the ledger version', () => {
  lowerLimits({ smallFormerPersonalKeysMax: 1, formerPersonalKeysMax: 2 });
  const keptUnder = (ledgerVersion: number): string[] => {
    const table = new PersonalKeyTable(() => ledgerVersion);
    for (const key of ['a', 'b', 'c'])
      table.set({ name: key, key, isJob: false, isService: false, untilMs: undefined, status: 'removed' });
    return [...table.former.keys()];
  };
  expect([keptUnder(manyKeysVersion - 1), keptUnder(manyKeysVersion)]).toEqual([['c'], ['b', 'c']]);
});

describe('two spellings that ledger version 15 treats as one name', () => {
  function twoSpellings() {
    const held = site(15);
    for (const name of ['Ann', 'ann']) held.add(name);
    held.ignoreCase();
    return held;
  }

  it('have their own key replaced', () => {
    const { fixture } = twoSpellings();
    fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'new' }], replace: true });
    expect(fixture.ledger.formerPersonalKeys()).toMatchObject([{ name: 'ann' }]);
  });

  it('are removed together by either one', () => {
    const { remove, names } = twoSpellings();
    remove('ann');
    expect(names()).toEqual([]);
  });
});

it('forgets a spelling whose key was replaced and then removed, once both keys are forgotten', () => {
  lowerLimits({ formerPersonalKeysMax: 2 });
  const { fixture, add, remove, ignoreCase, names } = site();
  for (const name of ['Ann', 'ann', 'bob', 'cem']) add(name);
  ignoreCase();
  fixture.run({ kind: 'userAdd', users: [{ name: 'Ann', key: 'new' }], replace: true });
  for (const name of ['Ann', 'bob', 'cem', 'Ann']) remove(name);
  expect(names()).toEqual([]);
});
