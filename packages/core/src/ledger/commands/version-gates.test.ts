import { expect, it } from 'vitest';
import type { PolicyDocument, PolicyRule } from '../../policy/document.ts';
import { createLedger } from '../create-ledger.ts';
import { initializeCommand, LedgerFixture, startMs, type Unstamped } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';
import { encodeCommand } from './command-codec.ts';

const policy = (keys: Partial<PolicyDocument>): Unstamped => ({
  kind: 'policy',
  text: 'policy',
  document: { groups: {}, hostGroups: {}, rules: [], ...keys },
});
const rule = (kind: 'includeBorrow' | 'excludeBorrow'): PolicyRule => ({
  line: 1,
  feature: '*',
  kind,
  by: 'user',
  name: 'ann',
});
const administrator = (role: 'admin' | 'helpdesk'): Unstamped => ({
  kind: 'admin',
  name: 'ann',
  right: { key: 'key', role },
});

/** Applies a command one second after the triad has formed. */
function applyAt(ledgerVersion: number, command: Unstamped) {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }], { ledgerVersion });
  fixture.atMs += 1_000;
  const reply = fixture.reply(command);
  return { reply, advancedMs: fixture.ledger.summary().licenseTimeMs - startMs };
}

it.each([
  { role: 'admin', version: 6, code: 'LEDGER_VERSION', advancedMs: 1_000 },
  { role: 'helpdesk', version: 6, code: 'BAD_COMMAND', advancedMs: 0 },
  { role: 'helpdesk', version: 10, code: 'BAD_COMMAND', advancedMs: 0 },
] as const)(
  'refuses the role $role at version $version with $code, and advances license time by $advancedMs ms',
  ({ role, version, code, advancedMs }) => {
    expect(applyAt(version, administrator(role))).toMatchObject({ reply: { code }, advancedMs });
  },
);

it.each([
  { role: 'admin', version: 7 },
  { role: 'helpdesk', version: 11 },
] as const)('accepts the role $role from version $version on', ({ role, version }) => {
  expect(applyAt(version, administrator(role))).toEqual({ reply: { kind: 'ok' }, advancedMs: 1_000 });
});

it.each<[number, Partial<PolicyDocument>, string]>([
  [2, { patterns: true }, 'A policy needs ledger version 5: 2 is in force. Update all servers first.'],
  [5, { ignoreCase: true, domains: ['corp'], patterns: true }, '"patterns" needs ledger version 12: 5 is in force.'],
  [
    15,
    {
      prices: { currency: 'EUR', features: [{ line: 1, feature: 'cad', amount: 1, per: 'year', from: '2027-01-01' }] },
    },
    '"from" needs ledger version 16: 15 is in force.',
  ],
  [5, { ignoreCase: true, domains: ['corp'] }, '"domains" needs ledger version 12: 5 is in force.'],
  [
    5,
    { ignoreCase: true, rules: [rule('excludeBorrow'), rule('includeBorrow')] },
    '"excludeBorrow" needs ledger version 8: 5 is in force.',
  ],
])('names only the first obstacle of a policy at version %d: %j', (version, keys, message) => {
  expect(applyAt(version, policy(keys)).reply).toEqual({ kind: 'rejected', code: 'LEDGER_VERSION', message });
});

it('accepts `ignoreCase` from version 6 on', () => {
  const replies = [5, 6].map((version) => applyAt(version, policy({ ignoreCase: true })).reply);
  expect(replies).toMatchObject([{ code: 'LEDGER_VERSION' }, { kind: 'ok' }]);
});

it.each<[string, Unstamped]>([
  [
    'prices without a date',
    policy({ prices: { currency: 'EUR', features: [{ line: 1, feature: 'cad', amount: 1, per: 'year' }] } }),
  ],
  ['the members of a group', { kind: 'members', group: 'Design', set: [{ user: 'ann' }], remove: [] }],
  ['a field that only another command is gated by', { kind: 'tick', ...{ isUnread: true } }],
])('accepts %s at version 15', (_, command) => {
  expect(applyAt(15, command).reply).toEqual({ kind: 'ok' });
});

it('reads a first command with a long license from version 5 on', () => {
  lowerLimits({ smallLicenseCharsMax: 100 });
  const replies = [2, 5].map((ledgerVersion) => {
    const open = encodeCommand(initializeCommand([{ name: 'cad', count: 1 }], { ledgerVersion }));
    return createLedger({ verifyLicense: () => undefined }).apply(1, open).reply;
  });
  expect(replies).toMatchObject([{ code: 'BAD_COMMAND' }, { kind: 'ok' }]);
});
