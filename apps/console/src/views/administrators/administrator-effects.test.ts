import { adminKeyOf } from '@lic/core/internal';
import { LedgerFixture } from '@lic/core/internal/testing';
import { expect, it } from 'vitest';
import { type Administrator, removalText, replacementText, signOutText } from './administrator-effects.ts';

const until = '2099-01-01T00:00:00.000Z';

it.each<[string, Pick<Administrator, 'role' | 'until'>[]]>([
  ['the only admin', [{ role: 'admin' }, { role: 'operator' }]],
  ['one of two admins', [{ role: 'admin' }, { role: 'admin' }]],
  ['the only permanent admin', [{ role: 'admin' }, { role: 'admin', until }]],
  ['the only admin, who is temporary', [{ role: 'admin', until }]],
  ['the only viewer', [{ role: 'viewer' }]],
])('predicts whether the ledger keeps %s', async (_, rights) => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const administrators: Administrator[] = [];
  for (const [at, one] of rights.entries()) {
    const name = `admin${at}`;
    const { publicKey: key } = await adminKeyOf(name.repeat(8));
    const expiry = one.until === undefined ? {} : { untilMs: Date.parse(one.until) };
    expect(fixture.reply({ kind: 'admin', name, right: { key, role: one.role, ...expiry } }).kind).toBe('ok');
    administrators.push({ ...one, name, key });
  }
  const first = administrators[0]!;
  const isRefused = fixture.reply({ kind: 'admin', name: first.name }).kind === 'rejected';
  expect(removalText(first, { administrators }, null).includes('will be refused')).toBe(isRefused);
  expect(replacementText(first, { administrators }).includes('will be refused')).toBe(isRefused);
});

it('says what happens to the other credential of someone who has a secret and a sign-in', () => {
  const ann = { name: 'ann', role: 'viewer', key: '' } as const;
  const roster = { administrators: [ann], signIns: [{ ...ann, subject: '1', until }] };
  expect(removalText(ann, roster, null)).toContain('will also be signed out');
  expect(signOutText('ann', roster)).toContain('The secret for ann keeps working.');
});

const temporary: Administrator = { name: 'ann', role: 'admin', key: '', until };
const other: Administrator = { ...temporary, name: 'bob' };

it('does not count an admin whose role has expired', () => {
  const beside = (hasEnded: boolean) => removalText(temporary, { administrators: [{ ...other, hasEnded }] }, null);
  expect(beside(true)).toContain('will be refused');
  expect(beside(false)).not.toContain('will be refused');
});

it('says that an expiry is refused only for the last permanent admin', () => {
  const roster = { administrators: [] };
  expect(replacementText({ ...temporary, until: undefined }, roster)).toContain('or an expiry will be refused');
  expect(replacementText(temporary, roster)).toContain('another role will be refused');
});

it('announces a sign-out only to admins who remove themselves, or about someone who is signed in', () => {
  const roster = { administrators: [temporary, other], signIns: [{ ...other, subject: '1', until }] };
  expect(removalText(temporary, roster, 'ann')).toContain('you will be signed out');
  expect(removalText(temporary, roster, 'bob')).not.toContain('signed out');
});

it("promises neither an expired secret nor someone else's after a sign-out", () => {
  expect(signOutText('ann', { administrators: [{ ...temporary, hasEnded: true }, other] })).not.toContain('secret');
});
