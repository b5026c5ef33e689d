import { createHash } from 'node:crypto';
import { accessProofOf } from '@lic/core/internal';

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex');

const secrets = [
  'c2VjcmV0LW9mLXRoZS10ZXN0LXZlY3Rvci0wMDAwMDA',
  '-_-_-_-_-_-_-_-_-_-_-_-_-_-_-_-_-_-_-_-_-_8',
  // HMAC pads a key of up to one block, and hashes a longer one.
  ...[63, 64, 65, 128].map((length) => 'k'.repeat(length)),
  'not base64: grüße',
];

export const accessProofCases = secrets.map((secret, at) => {
  const access = { id: `k3v9x0c2m7q1w5e8r4t${at}.Zm9yLWEtdGVzdA`, secret };
  const nonce = createHash('sha256').update(`nonce ${at}`).digest('base64url');
  const binding = { nonce, certificateSha256: digestOf(`certificate ${at}`) };
  return { ...access, ...binding, proof: accessProofOf(access, binding) };
});
