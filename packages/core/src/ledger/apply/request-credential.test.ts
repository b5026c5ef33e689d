import { describe, expect, it } from 'vitest';
import { licenseKeyCredential } from '../contract/personal-keys.ts';
import { LedgerFixture, sessionId } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';

describe("a borrow that names another user, which only checkouts may, is for the session's user", () => {
  const forBob = { user: 'bob', label: 'job-1' };

  function site() {
    const fixture = new LedgerFixture([{ name: 'cad', count: 2, borrow: { longestSeconds: 3600, countMax: 2 } }]);
    fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'key-ann' }] });
    const borrowWith = (credential: string) => {
      const ann = fixture.client('ann', { user: 'ann' });
      const opening = { secretHash: ann.secretHash, user: 'ann', host: 'desk' };
      const seats = { borrow: sessionId('trip'), feature: 'cad', count: 1, untilMs: fixture.atMs + 1000 };
      const { lines } = fixture.run({ kind: 'borrow', ...ann.envelope(), opening, ...seats, credential, ...forBob });
      const [{ kind, code, user, label }] = lines.map(({ line }) => JSON.parse(line));
      return { outcome: code ?? kind, user, label };
    };
    return { fixture, borrowWith };
  }

  it('if it is granted', () => {
    expect(site().borrowWith('key-ann')).toEqual({ outcome: 'borrowed', user: 'ann' });
  });

  it('if its key is denied', () => {
    const { fixture, borrowWith } = site();
    fixture.run({ kind: 'userRequire', on: true });
    expect(borrowWith(licenseKeyCredential)).toEqual({ outcome: 'KEY_REQUIRED', user: 'ann' });
  });

  it('if there are too many sessions', () => {
    lowerLimits({ sessionsMax: 1 });
    const { fixture, borrowWith } = site();
    fixture.client('first').take('cad');
    expect(borrowWith(licenseKeyCredential)).toEqual({ outcome: 'TOO_MANY_SESSIONS', user: 'ann' });
  });
});
