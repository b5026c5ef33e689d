import { sha256Hex } from '@lic/core';
import { encodeBase64url } from '@lic/core/internal';

/**
 * Derives the credentials that the protocol needs of a caller. They all follow from the key, so every server knows them
 * without storing anything.
 */
export function credentialsOf(key: string) {
  const derive = (purpose: string, byteCount: number): string =>
    encodeBase64url(Buffer.from(sha256Hex(`lic-http-1\n${purpose}\n${key}`), 'hex').subarray(0, byteCount));
  return {
    /** Administrators see it in reports, and can't derive the other credentials from it. */
    session: derive('session', 16),
    secret: derive('secret', 32),
    /** The id of a borrow or a consumption. */
    claim: derive('claim', 16),
  };
}
