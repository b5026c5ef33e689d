import { formatPersonalKey, personalPublicKeyOf, personalSecretBytes, personalSecretOf } from '@lic/core/internal';
import type { Runtime } from '@lic/interfaces';
import { type AskUsers, batchesOf } from './user-requests.ts';

/** The fields of `userAdd` that apply to all its keys. */
export interface KeyTerms {
  readonly isJob?: boolean;
  readonly isService?: boolean;
  readonly forMs?: number;
  readonly replace?: boolean;
}

/** A complete personal key, which is valid once it is issued. */
export interface NewKey {
  readonly name: string;
  readonly publicKey: string;
  /** What the user enters. It contains the secret. */
  readonly text: string;
  readonly isReplaced: boolean;
}

/** How far {@link issueKeys} has come. */
interface Issuance {
  readonly issued: readonly NewKey[];
  /** The expiry of the first keys. */
  readonly until: string | undefined;
  /** The request that has failed. Its keys may be valid if the error leaves the outcome open. */
  readonly failure?: { readonly error: unknown; readonly keys: readonly NewKey[] };
}

/**
 * Makes the keys for those names that would get one, and changes nothing. A key contains a check value from the server,
 * so only this dry run lets the caller save each key before it becomes valid.
 */
export async function prepareKeys(
  { ask, random }: { readonly ask: AskUsers; readonly random: Runtime['random'] },
  names: readonly string[],
  terms: KeyTerms,
): Promise<NewKey[]> {
  const keys: NewKey[] = [];
  for (const batch of batchesOf(names)) {
    const secrets = new Map<string, string>();
    const users = [];
    for (const name of batch) {
      const secret = personalSecretOf(random(personalSecretBytes));
      const key = await personalPublicKeyOf(secret);
      secrets.set(key, secret);
      users.push({ name, key });
    }
    const { label, added } = await ask({ verb: 'userAdd', users, ...terms, dryRun: true });
    for (const { name, key, check, isReplaced } of added) {
      const text = formatPersonalKey({ label, secret: secrets.get(key)!, check });
      keys.push({ name, publicKey: key, text, isReplaced });
    }
  }
  return keys;
}

/** Makes prepared keys valid. It returns an error instead of throwing it, since earlier batches stay issued. */
export async function issueKeys(ask: AskUsers, keys: readonly NewKey[], terms: KeyTerms): Promise<Issuance> {
  const issued: NewKey[] = [];
  let until: string | undefined;
  for (const batch of batchesOf(keys)) {
    const users = batch.map(({ name, publicKey }) => ({ name, key: publicKey }));
    try {
      const result = await ask({ verb: 'userAdd', users, ...terms });
      const added = new Set(result.added.map(({ key }) => key));
      issued.push(...batch.filter(({ publicKey }) => added.has(publicKey)));
      until ??= result.until;
    } catch (error) {
      return { issued, until, failure: { error, keys: batch } };
    }
  }
  return { issued, until };
}
