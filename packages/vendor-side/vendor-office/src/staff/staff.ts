import { sha256Hex } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { plain } from '@lic/runtime/internal/text';
import * as z from 'zod';
import { emailSchema } from '../customers/emails.ts';
import { customerIdSchema } from '../journal/entries.ts';
import { Restores } from '../lifecycle/restores.ts';
import { isNewOffice } from '../lifecycle/secret.ts';
import { shopAuthor } from '../shop/shop-order.ts';
import { folders, readJson, writeJson } from '../store/documents.ts';
import type { OfficeStore } from '../store/office-store.ts';
import { type Clerk, roles } from './roles.ts';

const isPlainName = (name: string): boolean => customerIdSchema.safeParse(name).success;

/** The name of a member of the staff: a name like a customer's, or an e-mail address. */
export const memberNameSchema = z
  .string()
  .refine(
    (name) => isPlainName(name) || emailSchema.safeParse(name).data === name,
    'expected an e-mail address, or up to 64 letters and digits with dots, hyphens or underscores between them',
  )
  .refine(
    (name) => name.toLowerCase() !== shopAuthor,
    `expected a name other than ${shopAuthor}, which marks the shop's orders`,
  );

const storedSchema = z.object({
  name: z.string(),
  role: z.enum(roles),
  /** The token's last day, in UTC. */
  expires: z.iso.date(),
  hash: z.string(),
  /** The id of the last restore when the token was made. */
  restoreId: z.string().optional(),
});

type Stored = z.infer<typeof storedSchema>;

/** A member of the staff, with the state of the token. */
export const memberSchema = storedSchema
  .pick({ name: true, role: true, expires: true })
  .extend({ state: z.enum(['active', 'expired', 'restored']) });

type Member = z.infer<typeof memberSchema>;

/** What stands for a member in a token and a file's name. An e-mail address may have characters that neither can. */
function idOf(name: string): string {
  return isPlainName(name) ? name : `mail-${sha256Hex(name.toLowerCase()).slice(0, 24)}`;
}

const documentOf = (name: string): string => `${folders.staff}/${idOf(name).toLowerCase()}.json`;

/** The members of an office's staff, each with one token. Nothing is cached, so a change counts in all processes. */
export class Staff {
  readonly #store: OfficeStore;

  constructor(store: OfficeStore) {
    this.#store = store;
  }

  /** Generates a member's token, which replaces an earlier one. The caller holds the office's lock. */
  async add(member: Omit<Member, 'state'>): Promise<string> {
    const restore = await new Restores(this.#store).notice({ isNew: await isNewOffice(this.#store) });
    const token = `lic-staff-${idOf(member.name)}-${this.#store.randomHex(32)}`;
    // A backup with the earlier token must not pass for the present office.
    await this.#store.restoreWatch.advance();
    await writeJson(this.#store, documentOf(member.name), {
      ...member,
      hash: sha256Hex(token),
      restoreId: restore?.id,
    });
    return token;
  }

  /** Removes a member. The caller holds the office's lock. Throws `INVALID_ARGUMENT` if there is none. */
  async remove(name: string): Promise<void> {
    if ((await this.#store.read(documentOf(name))) === undefined)
      throw new LicError('INVALID_ARGUMENT', `There is no staff member ${plain(name)}. See \`lic office staff list\`.`);
    await this.#store.restoreWatch.advance();
    await this.#store.write(documentOf(name), undefined);
  }

  /** Lists the members by name. */
  async list(): Promise<Member[]> {
    const members: Member[] = [];
    for (const name of await this.#store.list(folders.staff)) {
      const stored = await readJson(this.#store, `${folders.staff}/${name}`, storedSchema);
      if (stored !== undefined) members.push(await this.#memberOf(stored));
    }
    return members.sort((a, b) => (a.name.toLowerCase() < b.name.toLowerCase() ? -1 : 1));
  }

  /** Finds the owner of a token. Only hashes are compared, so timing reveals no token. Throws `UNAUTHORIZED`. */
  identify(token: string): Promise<Clerk> {
    return this.identifyByHash(/^lic-staff-(.+)-[\da-f]{64}$/.exec(token)?.[1], sha256Hex(token));
  }

  /** Does the same for a session, whose seal proves that its owner has shown the token with this hash. */
  async identifyByHash(member: string | undefined, hash: string): Promise<Clerk> {
    const { data: named } = memberNameSchema.safeParse(member);
    const stored = named === undefined ? undefined : await readJson(this.#store, documentOf(named), storedSchema);
    if (stored?.hash !== hash) throw unauthorized('The office does not recognize this token.');
    const { name, role, expires, state } = await this.#memberOf(stored);
    if (state === 'active') return { name, role };
    throw unauthorized(
      state === 'expired'
        ? `The token has expired. It was valid through ${expires}.`
        : 'All tokens were invalidated when the office was restored.',
    );
  }

  async #memberOf({ name, role, expires, restoreId }: Stored): Promise<Member> {
    const known = await this.#store.restoreWatch.read();
    if (known === undefined || known.restore?.id !== restoreId) return { name, role, expires, state: 'restored' };
    return { name, role, expires, state: this.#store.now().slice(0, 10) > expires ? 'expired' : 'active' };
  }
}

function unauthorized(why: string): LicError {
  return new LicError('UNAUTHORIZED', `${why} An admin can create a new one with lic office staff add.`);
}
