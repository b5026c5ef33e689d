import { isLicError } from '@lic/interfaces';
import * as z from 'zod';
import { hasLicenseKey } from '../input/license-key.ts';
import { Secret } from '../lifecycle/secret.ts';
import type { Office } from '../office/office.ts';
import { findOwners } from '../sales/typed-key.ts';
import type { Clerk } from '../staff/roles.ts';
import type { ViewState } from './visit.ts';

const stateSchema = z.object({
  fields: z.record(z.string(), z.string().optional()),
  found: z.array(z.object({ customer: z.string(), matched: z.string() })).optional(),
  refusal: z.object({ status: z.int(), message: z.string() }).optional(),
});

/** Whose view a state is for, and at which path. */
interface Viewer {
  readonly clerk: Clerk;
  readonly path: string;
}

/**
 * Puts what a clerk has typed into the URL of the view that follows, encrypted with the office's secret.
 *
 * A browser can't go back to the answer to a post, so each view must have a URL, and any process may get it. But a
 * clerk types names and e-mail addresses, which no history or proxy's log may have. License keys never get here.
 */
export class ViewStates {
  readonly #office: Office;
  #secret: Secret | undefined;

  constructor(office: Office) {
    this.#office = office;
  }

  async encode(state: ViewState, viewer: Viewer): Promise<string> {
    const nonce = Buffer.from(this.#office.store.randomHex(Secret.nonceBytes), 'hex');
    return (await this.#readSecret()).encrypt(state, { purpose: purposeOf(viewer), nonce });
  }

  /** Undefined if the text is damaged, or was made for another clerk or path. */
  async decode(text: string, viewer: Viewer): Promise<ViewState | undefined> {
    return stateSchema.safeParse((await this.#readSecret()).decrypt(text, purposeOf(viewer))).data;
  }

  /** Whether one of these texts has a key, which no state may hold. An old key must be the text or one of its words. */
  async hasKey(texts: readonly string[]): Promise<boolean> {
    if (texts.some(hasLicenseKey)) return true;
    const secret = await this.#readSecret();
    const words = texts.flatMap((text) => [text, ...text.split(/\s+/), ...text.split(/[\s.,;:!?"'()]+/)]);
    const terms = Array.from(new Set(words), (word) => secret.aliasOf(word));
    try {
      return (await findOwners(this.#office.store, { terms })).length > 0;
    } catch (error) {
      // The store has found a journal with the key, and can't read it.
      if (isLicError(error, 'JOURNAL_INVALID')) return true;
      throw error;
    }
  }

  /** The secret exists, because it has sealed the clerk's session. */
  async #readSecret(): Promise<Secret> {
    this.#secret ??= await Secret.read(this.#office);
    return this.#secret;
  }
}

function purposeOf({ clerk, path }: Viewer): string {
  return `view ${path} of ${clerk.name}`;
}
