import type { License } from '@lic/core';
import { licenseServerSchema, licensesInForce } from '@lic/core/internal';
import { checkOptions, mustBe } from './arguments.ts';
import { namesOf } from './option-names.ts';
import type { Revoked } from './options.ts';

const listNames = namesOf<Revoked>({ licenses: true, serverKeys: true });

/**
 * Throws `INVALID_ARGUMENT` for a list that could revoke nothing, such as one with a misspelled name or a truncated
 * key.
 */
export function checkedRevoked(revoked: Revoked = {}): Revoked {
  checkOptions(revoked, '"revoked"', listNames);
  const { licenses = [], serverKeys = [] } = revoked;
  if (!isListOf(licenses, (id) => id !== '' && id === id.trim()))
    throw mustBe('revoked.licenses', 'a list of license ids', licenses);
  if (!isListOf(serverKeys, (key) => licenseServerSchema.shape.key.safeParse(key).success))
    throw mustBe('revoked.serverKeys', 'a list of identity keys, as in a license (ed25519:…)', serverKeys);
  return { licenses: [...licenses], serverKeys: [...serverKeys] };
}

/**
 * Describes which of these licenses or this server key the vendor has revoked, for an error message. Undefined if none
 * is revoked. A superseded license has no effect, so it may stay in the file.
 */
export function findRevoked(revoked: Revoked, licenses: readonly License[], serverKey?: string): string | undefined {
  if (serverKey !== undefined && revoked.serverKeys?.includes(serverKey) === true)
    return `the vendor has revoked the server key ${serverKey}`;
  const license = licensesInForce(licenses).find(({ id }) => revoked.licenses?.includes(id) === true);
  return license && `the vendor has revoked license ${license.id}`;
}

function isListOf(list: unknown, isValid: (text: string) => boolean): boolean {
  return Array.isArray(list) && list.every((item) => typeof item === 'string' && isValid(item));
}
