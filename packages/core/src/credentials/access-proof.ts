import { hmacSha256 } from '#crypto';
import { encodeBase64url } from '../crypto/base64.ts';

/** What lets a client reach a customer's hosted server. */
export interface Access {
  /** Opaque to clients. */
  readonly id: string;
  readonly secret: string;
}

/** The connection for which a proof is valid. */
export interface ProofBinding {
  /** The nonce of the client's hello. */
  readonly nonce: string;
  /** The certificate that the client was shown. A man in the middle has another one, so it can't pass the proof on. */
  readonly certificateSha256: string;
}

/** Proves the secret of an access id for one connection, without revealing it. */
export function accessProofOf({ id, secret }: Access, { nonce, certificateSha256 }: ProofBinding): string {
  const message = ['lic-access-v1', id, nonce, certificateSha256].join('\n');
  return encodeBase64url(hmacSha256(secret, message));
}
