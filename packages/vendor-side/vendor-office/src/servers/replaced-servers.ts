import * as z from 'zod';
import { dateOf, dayOf } from '../input/calendar.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { readSale } from '../sales/sales.ts';
import { folders, readJson, writeJson } from '../store/documents.ts';
import type { OfficeStore } from '../store/office-store.ts';
import { isOfLastTriad, names } from './next-file.ts';

/** For how many days after its last pull a replaced server is shown. A running one pulls daily. */
export const replacedShownDays = 30;

export const pullingServerSchema = z.object({
  name: z.string(),
  address: z.string(),
  key: z.string(),
  replacedOn: z.iso.date(),
  pulledOn: z.iso.date().describe('The date on which the server last checked for license updates.'),
  until: z.iso
    .date()
    .optional()
    .describe("The last day on which the server's license file is valid. Absent if permanent."),
  mayBeNeeded: z
    .boolean()
    .optional()
    .describe(
      'Whether the triad may still need this server for a quorum, because the replacement server has not joined yet.',
    ),
});

/** A replaced server that still pulls. */
export type PullingServer = z.infer<typeof pullingServerSchema>;

const documentSchema = z.array(pullingServerSchema);
const documentOf = (customer: string): string => `${folders.replacedServers}/${customer.toLowerCase()}.json`;

/** How a server has left a customer's files. */
export interface Departure {
  readonly server: LicenseEntry['servers'][number];
  /** The last file that names the server. */
  readonly own: LicenseEntry;
  /** The first file after that. */
  readonly successor: LicenseEntry;
}

/** Finds the replacement of a server. Undefined if the last file names the key, or if none does. Pure. */
export function departureOf(files: readonly LicenseEntry[], key: string): Departure | undefined {
  const at = files.findLastIndex((file) => names(file, key));
  const own = files[at];
  const successor = files[at + 1];
  const server = own?.servers.find((one) => one.key === key);
  return own && successor && server && { server, own, successor };
}

/** The replaced servers that still pull. They decide nothing, so they are not in the journal. */
export class ReplacedServers {
  readonly #store: OfficeStore;

  constructor(store: OfficeStore) {
    this.#store = store;
  }

  /** Records a pull. Only a server's first pull of a day takes the customer's lock, and writes. */
  async notePull({ server, own, successor }: Departure): Promise<void> {
    const { customer, lastDay: until } = own;
    const { name, address, key } = server;
    const pulledOn = dateOf(dayOf(this.#store.now()));
    if ((await this.#read(customer)).some((one) => one.key === key && one.pulledOn >= pulledOn)) return;
    await this.#store.exclusively(async () => {
      const others = (await this.#read(customer)).filter((one) => one.key !== key);
      const pulling = { name, address, key, replacedOn: dateOf(dayOf(successor.at)), pulledOn, until };
      await writeJson(this.#store, documentOf(customer), [...others, pulling]);
    }, customer);
  }

  /** The servers that have pulled lately, and that the customer's last file does not name. */
  async pulling(last: Pick<LicenseEntry, 'customer' | 'servers'>): Promise<PullingServer[]> {
    const servers = (await this.#read(last.customer)).filter(({ key }) => !names(last, key));
    if (servers.length === 0) return [];
    const { licenses } = (await readSale(this.#store, last.customer)).history;
    return servers.map((one) => (isOfLastTriad(licenses, one.key) ? { ...one, mayBeNeeded: true } : one));
  }

  async #read(customer: string): Promise<PullingServer[]> {
    const all = (await readJson(this.#store, documentOf(customer), documentSchema)) ?? [];
    return all.filter(({ pulledOn }) => dayOf(this.#store.now()) <= dayOf(pulledOn) + replacedShownDays);
  }
}
