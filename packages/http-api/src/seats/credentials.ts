import { encodeBase64url, sha256Hex } from '@lic/core';

/** Derives the credentials that the protocol needs of a caller. It all follows from the key, so every server knows it without keeping anything. */
export function credentialsOf(key: string) {
  const derive = (purpose: string, byteCount: number): string =>
    encodeBase64url(Buffer.from(sha256Hex(`lic-http-1\n${purpose}\n${key}`), 'hex').subarray(0, byteCount));
  return {
    /** Administrators see it in reports, and learn nothing of the others from it. */
    session: derive('session', 16),
    secret: derive('secret', 32),
    /** The id of a borrow or a consumption. */
    claim: derive('claim', 16),
  };
}
