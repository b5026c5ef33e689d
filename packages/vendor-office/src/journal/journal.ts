import { isDeepStrictEqual } from 'node:util';
import { LicError, plain } from '@lic/interfaces';
import type {
  JournalEntry,
  KeyEntry,
  LicenseEntry,
  MachineEntry,
  ReleaseEntry,
  RevocationEntry,
  StatementEntry,
} from './entries.ts';
import { keyOf } from './forks.ts';

/** The journal's entries about one customer, each list oldest first. */
export interface CustomerHistory {
  /** The vendor's name for the customer. */
  readonly customer: string;
  /** The customer's orders, each with the file that it has issued. */
  readonly licenses: readonly LicenseEntry[];
  /** The revocations of the customer's licenses and server keys. */
  readonly revocations: readonly RevocationEntry[];
  /** The customer's filed usage statements. */
  readonly statements: readonly StatementEntry[];
  /** The records of license keys, activations and releases, if any. A merge may have repeated a line. */
  readonly activity?: readonly (KeyEntry | MachineEntry | ReleaseEntry)[];
}

/** The contents of a journal at one moment. */
export interface Journal {
  /** The customers' histories by name, in the order of their first entries. */
  readonly customers: ReadonlyMap<string, CustomerHistory>;
  /** The definitions of the products that were sold, by edition. */
  readonly editions: ReadonlyMap<string, unknown>;
}

interface GrowingHistory extends CustomerHistory {
  readonly licenses: LicenseEntry[];
  readonly revocations: RevocationEntry[];
  readonly statements: StatementEntry[];
  activity?: (KeyEntry | MachineEntry | ReleaseEntry)[];
}

/** Sorts entries by customer. An entry that a merge has recorded twice counts once. */
export function journalOf(entries: Iterable<JournalEntry>): Journal {
  const customers = new Map<string, GrowingHistory>();
  const editions = new Map<string, unknown>();
  for (const entry of entries) {
    if (entry.type === 'edition') {
      editions.set(entry.edition, entry.definition);
      continue;
    }
    const { customer } = entry;
    const history = customers.get(customer) ?? { customer, licenses: [], revocations: [], statements: [] };
    customers.set(customer, history);
    if (entry.type === 'revocation') {
      if (!history.revocations.some((one) => isDeepStrictEqual(one, entry))) history.revocations.push(entry);
    } else if (entry.type === 'statement') {
      if (!history.statements.some(({ file }) => file === entry.file)) history.statements.push(entry);
    } else if (entry.type !== 'license') {
      history.activity ??= [];
      history.activity.push(entry);
    } else if (!history.licenses.some((one) => one.number === entry.number && keyOf(one) === keyOf(entry)))
      history.licenses.push(entry);
  }
  return { customers, editions };
}

/** Finds the customers who have ever been issued a license with this server key, by scanning the given journal. */
export function customersWithServerKey(journal: Journal, key: string): readonly CustomerHistory[] {
  return [...journal.customers.values()].filter(({ licenses }) =>
    licenses.some(({ servers }) => servers.some((server) => server.key === key)),
  );
}

/** The error for a name that the journal does not have. */
export function unknownCustomer(customer: string): LicError {
  return new LicError(
    'UNKNOWN_CUSTOMER',
    `No license was issued to ${plain(customer)}. lic customers lists the customers.`,
  );
}
