import { isKeyText } from '@lic/common/src/keys/key-text.ts';
import { readToken } from '@lic/common/src/remote/server-list.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';

/** Limits of a secret that lic has not generated. Every viewer sees its public key, and can test guesses offline. */
const secretLimits = { charsMin: 32, charsMax: 256, distinctCharsMin: 8 } as const;

/** Reads the file of `--secret-file`, exactly as `--token-file` will. Throws `USAGE` unless the secret looks random. */
export async function readGivenSecret(path: string): Promise<string> {
  const secret = await readToken(path);
  const flaw = flawOf(secret);
  if (flaw === undefined) return secret;
  throw usageError(`The secret in ${path} can't be used: ${flaw}. Generate one with: openssl rand -hex 32`);
}

function flawOf(secret: string): string | undefined {
  const { charsMin, charsMax, distinctCharsMin } = secretLimits;
  if (isKeyText(secret)) return 'it is a key, not a secret';
  if (!/^[!-~]+$/.test(secret)) return 'it must be one line of ASCII characters, without spaces';
  if (secret.length < charsMin || secret.length > charsMax) return `it must have ${charsMin} to ${charsMax} characters`;
  if (new Set(secret).size < distinctCharsMin || /(.{8,})\1/.test(secret)) return 'it is too repetitive to be random';
  return undefined;
}
