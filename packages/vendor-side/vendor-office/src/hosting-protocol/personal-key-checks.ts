import { hmacSha256 } from '@lic/core/internal';
import type { HostingSecret } from './hosting-secret.ts';

const checkBytes = 16;
/** These characters have 70 bits. */
const shortKeyChars = 12;
const publicKeyPrefix = 'ed25519:';

/** The end of a public key, which stands for it in lists. That keeps the longest list under half a megabyte. */
export function shortPersonalKeyOf(publicKey: string): string {
  return publicKey.slice(-shortKeyChars);
}

/** The check value of a personal key. It names its generation, so the office can verify it after a new hosting secret. */
export function personalCheckOf({ generation, value }: HostingSecret, label: string, publicKey: string): string {
  const mac = hmacSha256(value, `personal ${label} ${publicKey}`);
  return `${generation}x${Buffer.from(mac.subarray(0, checkBytes)).toString('hex')}`;
}

/** The generation of the hosting secret that a check value names. */
export function generationOfCheck(check: string): number {
  return Number.parseInt(check, 10);
}

/** The access id that names the public key of a personal key. */
export function personalAccessIdOf(label: string, publicKey: string): string {
  return `${label}.user-${publicKey.slice(publicKeyPrefix.length)}`;
}

/** The public key that an access id names. Undefined for the access id of a license key. */
export function publicKeyOfAccessId(accessId: string): string | undefined {
  const encoded = /^[\da-z]{20}\.user-([\w-]{43})$/.exec(accessId)?.[1];
  return encoded === undefined ? undefined : `${publicKeyPrefix}${encoded}`;
}
