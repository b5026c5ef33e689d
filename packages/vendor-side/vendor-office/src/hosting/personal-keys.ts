// The office learns no name of a personal key. Until the seats move out, the customer's ledger decides which are valid.
import { timingSafeEqual } from 'node:crypto';
import { parsePersonalKey, personalPublicKeyOf } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { generationOfCheck, personalAccessIdOf, personalCheckOf } from '../hosting-protocol/personal-key-checks.ts';
import { type HostedSale, saleWithLabel } from '../sales/hosted-sale.ts';
import type { ServiceContext } from '../sales/service-context.ts';

/** The sale that a key leads to, and the access id that its holder gets. */
export interface KeyedSale {
  readonly sale: HostedSale;
  readonly accessId: string;
}

/**
 * Verifies a personal key, and finds its sale. An invented key reads no customer's journal.
 *
 * @throws `LICENSE_KEY_INVALID` or `LICENSE_KEY_UNKNOWN`, whose messages do not contain the key.
 */
export async function saleOfPersonalKey(context: ServiceContext, text: string, vendor: string): Promise<KeyedSale> {
  const key = parsePersonalKey(text);
  if (key === undefined)
    throw new LicError(
      'LICENSE_KEY_INVALID',
      "This personal key is incomplete or contains a typo. Paste the whole key. If the product's input field is too short, contact the vendor.",
    );
  const { label, secret, check } = key;
  const publicKey = await personalPublicKeyOf(secret);
  // A replaced generation stays valid here: whoever has stolen it can only invent keys, which no ledger has.
  const hostingSecret = (await context.startup.secret()).hostingSecret(generationOfCheck(check));
  const expected = personalCheckOf(hostingSecret, label, publicKey);
  if (!timingSafeEqual(Buffer.from(check), Buffer.from(expected))) throw unknownPersonalKey();

  const sale = saleWithLabel(await context.journalMentioning(label), label);
  if (sale === undefined)
    throw new LicError(
      'LICENSE_KEY_UNKNOWN',
      'The vendor has no record of the hosted seats that this personal key belongs to. Your administrator needs to contact the vendor.',
    );
  if (sale.start.sale?.vendor !== vendor) throw unknownPersonalKey();
  return { sale, accessId: personalAccessIdOf(label, publicKey) };
}

function unknownPersonalKey(): LicError {
  return new LicError(
    'LICENSE_KEY_UNKNOWN',
    "This personal key contains a typo or is for another vendor's product. Paste it again, or ask your administrator for a new one.",
  );
}
