import * as z from 'zod';
import { type Day, dayOf } from '../input/calendar.ts';
import { checkInput } from '../input/check-input.ts';
import { orderInvalid, textSchema } from '../input/order.ts';
import { offlineIds } from '../issuing/cancellation.ts';
import { rehostDays } from '../issuing/next-servers.ts';
import { describeFork } from '../issuing/order-text.ts';
import { customerIdSchema, type LicenseEntry, type RevocationEntry } from '../journal/entries.ts';
import { headsOf } from '../journal/forks.ts';
import { customersWithServerKey, type Journal, unknownCustomer } from '../journal/journal.ts';
import { machinesOf } from '../journal/machines.ts';

/** The revoked licenses and server keys, in the form that a client takes as its option `revoked`. */
export interface RevokedList {
  /** The ids of the revoked licenses, sorted. */
  readonly licenses: readonly string[];
  /** The identity keys of the revoked servers, sorted. */
  readonly serverKeys: readonly string[];
}

/**
 * Collects explicit revocations, and the keys and single seats that a rehost replaced long enough ago, unless they are
 * in use again. Superseded licenses are not listed by themselves: a customer may use one until it ends.
 */
export class RevokedListBuilder {
  readonly #today: Day;
  readonly #licenses = new Set<string>();
  readonly #revokedKeys = new Set<string>();
  readonly #replacedKeys = new Set<string>();
  /** The keys that some customer has, or had until recently. */
  readonly #keysInUse = new Set<string>();

  constructor(today: Day) {
    this.#today = today;
  }

  /** Adds a part of the journal. */
  add(journal: Journal): this {
    for (const { licenses: files, revocations } of journal.customers.values()) {
      for (const id of revocations.flatMap(({ licenses }) => licenses)) this.#licenses.add(id);
      for (const id of movedSeats(files, this.#today)) this.#licenses.add(id);
      for (const key of revocations.flatMap(({ keys }) => keys)) this.#revokedKeys.add(key);
      for (const key of currentKeys(files)) this.#keysInUse.add(key);
      for (const { key, revokedFrom } of files.flatMap(({ replaced = [] }) => replaced))
        (dayOf(revokedFrom) <= this.#today ? this.#replacedKeys : this.#keysInUse).add(key);
    }
    return this;
  }

  build(): RevokedList {
    const replaced = [...this.#replacedKeys].filter((key) => !this.#keysInUse.has(key));
    return {
      licenses: [...this.#licenses].sort(),
      serverKeys: [...new Set([...this.#revokedKeys, ...replaced])].sort(),
    };
  }
}

/** What a journal revokes. The answer for a server key needs all customers who have had that key. */
export function revokedList(journal: Journal, today: Day): RevokedList {
  return new RevokedListBuilder(today).add(journal).build();
}

function currentKeys(files: readonly LicenseEntry[]): string[] {
  return headsOf(files).flatMap(({ servers }) => servers.map(({ key }) => key));
}

/** The ids of the licenses that a single seat has left behind on other machines. */
function movedSeats(files: readonly LicenseEntry[], today: Day): string[] {
  const heads = headsOf(files);
  return files.flatMap(({ hostId, ids }) => {
    if (hostId === undefined || heads.some((head) => head.hostId === hostId || head.ids[0] === ids[0])) return [];
    const move = files[files.findLastIndex((one) => one.hostId === hostId) + 1];
    // A seat that has got a key stays on its machine.
    return move?.sale?.machines === undefined && dayOf(move?.at) + rehostDays <= today ? ids : [];
  });
}

export const revocationSchema = z.strictObject({
  /** The customer whose licenses or server keys are revoked. */
  customer: customerIdSchema,
  /** The ids of the licenses to revoke. Each is revoked with the rest of its file, except what a later file keeps. */
  licenses: z.array(textSchema).optional(),
  /** The identity keys of the servers to revoke. */
  serverKeys: z.array(textSchema).optional(),
  /** The reason, for the customer's history. */
  reason: textSchema.optional(),
});

/** The licenses and server keys of one customer that {@link Office.revoke} is to revoke. */
export type Revocation = z.infer<typeof revocationSchema>;

/** Validates the form of a revocation. Throws `ORDER_INVALID`. */
export function checkRevocation(revocation: Revocation): Revocation {
  return checkInput(revocationSchema, revocation, { code: 'ORDER_INVALID', subject: 'The revocation' });
}

/**
 * The journal's entry for a revocation, and how it could lock out a paying customer.
 *
 * @throws `UNKNOWN_CUSTOMER`, or `ORDER_INVALID` for a license or key that is not the customer's.
 */
export function planRevocation(revocation: Revocation, journal: Journal, at: string) {
  const { customer, licenses = [], serverKeys = [], reason } = revocation;
  const history = journal.customers.get(customer);
  const files = history?.licenses ?? [];
  if (history === undefined || files.length === 0) throw unknownCustomer(customer);
  if (licenses.length + serverKeys.length === 0) throw orderInvalid('Specify a license or a server key to revoke.');
  const warnings = [describeFork(files) ?? []].flat();
  const current = headsOf(files).flatMap(({ ids }) => ids);
  const newestMachines = new Map(machinesOf(history).map((machine) => [machine.licenseId, machine]));
  const ids = licenses.flatMap((id) => {
    const machine = newestMachines.get(id);
    if (machine !== undefined) {
      if (machine.release === undefined) warnings.push(`${id} is the license of an active machine of ${customer}.`);
      return id;
    }
    const file = files.find((one) => one.ids.includes(id));
    if (file === undefined && !files.some(({ adopted }) => adopted?.includes(id)))
      throw orderInvalid(`${customer} has no license "${id}".`);
    if (current.includes(id)) {
      warnings.push(`${id} is the current license of ${customer}.`);
      return [...current, ...offlineIds(history, dayOf(at))];
    }
    if (dayOf(file?.lastDay) >= dayOf(at))
      warnings.push(`${id} is superseded, but ${customer} may still use it, or have seats borrowed under it.`);
    return file?.ids.filter((one) => !current.includes(one)) ?? id;
  });
  for (const key of serverKeys) {
    const owners = customersWithServerKey(journal, key);
    if (!owners.some((owner) => owner.customer === customer)) throw orderInvalid(`${customer} has no server "${key}".`);
    const users = owners.filter((owner) => currentKeys(owner.licenses).includes(key));
    for (const user of users) warnings.push(`${key} is a current server of ${user.customer}.`);
    if (users.length === 0 && !revokedList(journal, dayOf(at)).serverKeys.includes(key))
      warnings.push(`${key} was replaced recently: ${customer} may still use it, or have seats borrowed from it.`);
  }
  const entry: RevocationEntry = { type: 'revocation', at, customer, licenses: [...new Set(ids)], keys: serverKeys };
  return { entry: reason === undefined ? entry : { ...entry, reason }, warnings };
}
