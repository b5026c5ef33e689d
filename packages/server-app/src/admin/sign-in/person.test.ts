import { adminNamePattern } from '@lic/core/internal';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { personOf } from './person.ts';

const roles = { admin: ['admins'], helpdesk: ['desk'], viewer: ['staff', 'cn=it,dc=example'] };
const read = (claims: Record<string, unknown>, rolesClaim = 'groups', subject = 'u-1') =>
  personOf({ subject, claims }, { nameClaim: 'name', rolesClaim, roles });

it.each([
  [{ groups: ['staff', 'admins', 'desk'] }, 'groups', 'admin'],
  [{ groups: ['staff', 'desk'] }, 'groups', 'helpdesk'],
  [{ groups: 'cn=it,dc=example' }, 'groups', 'viewer'],
  [{ access: { 'lic.example': { roles: ['desk'] } } }, 'access.lic.example.roles', 'helpdesk'],
  [{ 'https://example.com/roles': ['desk'] }, 'https://example.com/roles', 'helpdesk'],
])('%j at %s gives the role %s', (claims, path, role) => {
  expect(read(claims, path).role).toBe(role);
});

it.each([
  [{ groups: ['Admins', 'admins2', ['admins']] }, 'No value of the claim "groups"'],
  [{ groups: 'no admins' }, 'No value of the claim "groups"'],
  [{ roles: ['admins'], aud: 'lic' }, 'no claim "groups". Its claims are aud, roles'],
  [{ _claim_names: { groups: 'src1' } }, 'too many values'],
])('%j gives no role, and the error says why', (claims, why) => {
  expect(() => read(claims)).toThrow(
    expect.objectContaining({ code: 'NO_ROLE', message: expect.stringContaining(why) }),
  );
});

it.each([
  ["sean.o'brien@example.com", 'sean.o_brien@example.com'],
  ['Jürgen Groß', 'Jürgen_Groß'],
  ['admin.token of primary', 'admin.token_of_primary'],
  ['=?!', 'u-1'],
  [undefined, 'u-1'],
])('the name %j is recorded as %s', (name, recorded) => {
  expect(read({ name, groups: 'desk' }).name).toBe(recorded);
});

it('makes a valid name of any text', () => {
  const unit = fc.constantFrom(...'aZ9._@- \n\0é𝒜漢😀', '\u0301', '\u202e', '\ud800');
  const isValid = (name: string): boolean => adminNamePattern.test(read({ name, groups: 'desk' }).name);
  fc.assert(fc.property(fc.string({ unit, maxLength: 200, size: 'max' }), isValid), { seed: 1 });
});

it('refuses a subject that the ledger would not take', () => {
  for (const subject of ['', 'x'.repeat(256), '\ud800'])
    expect(() => read({ groups: 'desk' }, 'groups', subject)).toThrow("The token's subject");
});
