import { describe, expect, it } from 'vitest';
import { licenseKeyCredential } from '../contract/personal-keys.ts';
import type { LedgerResult } from '../contract/replies.ts';
import { anyHash, LedgerFixture, licenseText } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';
import { applyRules } from '../testing/policy-fixture.ts';

const recordsOf = ({ lines }: LedgerResult) => lines.map(({ line }) => JSON.parse(line) as Record<string, unknown>);
const wait = { waitMs: 1000 };

it('records the seats that a feature takes from a suite, and the version that a queue entry asks for', () => {
  const fixture = new LedgerFixture([{ name: 'studio', count: 1, suite: [{ name: 'cad', version: '2.0' }] }]);
  const ask = (name: string, version?: string) =>
    recordsOf(fixture.run(fixture.client(name).checkoutCommand('cad', { ...wait, ...(version && { version }) })))[0];
  expect(ask('ann')).toMatchObject({ kind: 'granted', feature: 'cad', takes: { feature: 'studio' } });
  expect(ask('bob', '1.5')).toMatchObject({ kind: 'queued', version: '1.5' });
  expect(ask('cem')).not.toHaveProperty('version');
});

it('records why a checkout that waited for a limit was denied, without an empty project', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 2 }]);
  applyRules(fixture, [{ kind: 'max', feature: 'cad', by: 'user', name: '*', count: 1 }]);
  const ann = fixture.client('ann');
  ann.take('cad');
  ann.checkout('cad', wait);
  const rules = [{ line: 1, kind: 'exclude', feature: 'cad', by: 'user', name: 'user-ann' } as const];
  const result = fixture.run({ kind: 'policy', text: 'policy: 1', document: { groups: {}, hostGroups: {}, rules } });
  const denied = recordsOf(result).find(({ kind }) => kind === 'denied');
  expect(denied).toMatchObject({ code: 'EXCLUDED', user: 'user-ann' });
  expect(denied).not.toHaveProperty('project');
});

it.each([
  [15, false],
  [16, true],
])('records the share of a moved grant under ledger version %i: %s', (ledgerVersion, hasShare) => {
  const cad = { name: 'cad', count: 1, sharedBy: ['user' as const] };
  const fixture = new LedgerFixture([cad], { ledgerVersion });
  fixture.client('ann').take('cad');
  const license = licenseText([{ ...cad, version: '2.0' }]);
  const moved = recordsOf(fixture.run({ kind: 'install', license, licenseHash: anyHash }));
  expect(moved.filter(({ kind }) => kind === 'movedIn').map((record) => 'share' in record)).toEqual([hasShare]);
});

it('records a role that is granted', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const result = fixture.run({ kind: 'admin', name: 'ann', right: { key: 'key', role: 'viewer' } });
  expect(recordsOf(result)).toMatchObject([{ kind: 'administrator', name: 'ann', role: 'viewer', key: 'key' }]);
});

describe('the user of a denied checkout for somebody else', () => {
  function site() {
    const fixture = new LedgerFixture([{ name: 'cad', count: 2 }]);
    fixture.run({ kind: 'userAdd', users: ['ann', 'bob'].map((name) => ({ name, key: `key-${name}` })) });
    fixture.run({ kind: 'userAdd', users: [{ name: 'web', key: 'key-web' }], isService: true });
    fixture.run({ kind: 'userRemove', names: ['bob'] });
    const askForBob = (credential: string) => {
      const client = fixture.client(`c${fixture.index}`, { user: 'web' });
      return recordsOf(fixture.run(client.checkoutCommand('cad', { credential, user: 'bob', label: 'job-1' })));
    };
    return { fixture, askForBob };
  }

  it('is that person only if the key may name others', () => {
    const { askForBob } = site();
    expect(askForBob('key-web')).toMatchObject([{ code: 'EXCLUDED', user: 'bob', via: 'web' }]);
    expect(askForBob('key-ann')).toMatchObject([{ code: 'KEY_OTHER_USER', user: 'ann', label: 'job-1' }]);
  });

  it('is the owner of a personal key if there are too many sessions to check that key', () => {
    lowerLimits({ sessionsMax: 1 });
    const { fixture, askForBob } = site();
    fixture.client('first').take('cad');
    expect(askForBob('key-ann')).toMatchObject([{ code: 'TOO_MANY_SESSIONS', user: 'ann' }]);
    expect(askForBob(licenseKeyCredential)).toMatchObject([{ code: 'TOO_MANY_SESSIONS', user: 'bob', via: 'web' }]);
  });
});
