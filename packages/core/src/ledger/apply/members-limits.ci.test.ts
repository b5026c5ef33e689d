import { expect, it } from 'vitest';
import { policyLimits } from '../../policy/document.ts';
import { parsePolicy } from '../../policy/parse-policy.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';

const { directoryMembersMax, membersPerCommandMax } = ledgerLimits;

it('limits the members of all directory groups together', { timeout: 120_000 }, () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const set = Array.from({ length: membersPerCommandMax }, (_, at) => ({ user: `u${at}` }));
  for (let at = 0; at * membersPerCommandMax < directoryMembersMax; at++)
    expect(fixture.reply({ kind: 'members', group: `g${at}`, set, remove: [] })).toEqual({ kind: 'ok' });
  const oneMore = { kind: 'members', group: 'g0', set: [{ user: 'new' }] } as const;
  expect(fixture.reply({ ...oneMore, remove: [] })).toMatchObject({ code: 'TOO_MANY_MEMBERS' });
  expect(fixture.reply({ ...oneMore, remove: ['u0'] })).toEqual({ kind: 'ok' });
});

it('limits the directory groups of a policy, and of the ledger', { timeout: 120_000 }, () => {
  const { directoryGroupsMax } = policyLimits;
  const groups = Array.from({ length: directoryGroupsMax + 1 }, (_, at) => `  g${at}: { directory: g${at} }`);
  expect(() => parsePolicy(`policy: 1\ngroups:\n${groups.join('\n')}`)).toThrow('groups from the directory');
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const add = (group: string) => fixture.reply({ kind: 'members', group, set: [], remove: [] });
  for (let at = 0; at < 2 * directoryGroupsMax; at++) add(`g${at}`);
  expect([add('g0'), add('new')]).toMatchObject([{ kind: 'ok' }, { code: 'TOO_MANY_MEMBERS' }]);
});
