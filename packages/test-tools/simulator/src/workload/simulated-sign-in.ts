import { sha256Hex } from '@lic/core';
import { adminRoles } from '@lic/core/internal';
import { type IdentityProvider, LicError } from '@lic/interfaces';
import type { SignInOptions } from '@lic/server-app';

const noRedirect = () => Promise.reject(new LicError('PROVIDER_UNREACHABLE', 'It has only the device flow.'));

/** A person completes a sign-in by appending a space and their name to its ticket. */
const provider: IdentityProvider = {
  name: 'login.test',
  startRedirect: noRedirect,
  finishRedirect: noRedirect,
  startDevice: async (ticket) => ({ url: 'https://login.test', userCode: '1', ticket, intervalMs: 1, expiresInMs: 1 }),
  async pollDevice(binding, ticket) {
    const [bound, name = ''] = ticket.split(' ');
    if (bound !== binding) throw new LicError('SIGN_IN_REFUSED', 'It has another binding.');
    return { id: sha256Hex(ticket), subject: name, claims: { groups: [name] }, expiresAtMs: Number.MAX_SAFE_INTEGER };
  },
};

/** Each role has one person, who is named after it. Sign-ins expire within a run. */
export const simulatedSignIn: SignInOptions = {
  provider,
  nameClaim: 'name',
  rolesClaim: 'groups',
  roles: Object.fromEntries(adminRoles.map((role) => [role, [role]])),
  lifetimeMs: 3_000,
  loginRedirect: '',
};
