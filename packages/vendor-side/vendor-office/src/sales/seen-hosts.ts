import { sha256Hex } from '@lic/core';
import { errorMessage, type Logger } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import * as z from 'zod';
import { hostReportSchema, type RefreshRequest } from '../input/sale-messages.ts';
import { saleIn } from '../issuing/places/sale.ts';
import { isSameHost } from '../issuing/places/same-host.ts';
import { type Machine, machinesOf } from '../journal/machines.ts';
import { folders, readJson, writeJson } from '../store/documents.ts';
import type { OfficeStore } from '../store/office-store.ts';

/** The most host ids that are recorded for one place. */
export const hostsPerPlaceMax = 5;
/** The most reports that wait for the store. A dropped one comes again with its machine's next refresh. */
const pendingMax = 256;
/** How long a service that closes waits for pending reports. */
const closingMsMax = 1_000;

/** A customer's recorded host ids, by the id of the activation. No two ids of one activation match each other. */
const seenSchema = z.object({ customer: z.string(), hosts: z.record(z.string(), z.array(z.string())) });

type Seen = z.infer<typeof seenSchema>;

const documentOf = (customer: string): string => `${folders.hosts}/${sha256Hex(customer).slice(0, 32)}`;

/**
 * The number of machines on each place that has several, by the id of the activation. The activated host id is not
 * counted: it may be a part of each clone's id, or that of a laptop's dock.
 */
export async function sharedPlaces(store: OfficeStore, customer: string): Promise<Map<string, number>> {
  return sharedIn(await readJson(store, documentOf(customer), seenSchema));
}

/** The customers who have had a place with several machines. It may have been released since. */
export async function customersWithSharedPlaces(store: OfficeStore): Promise<string[]> {
  const customers: string[] = [];
  for (const name of await store.list(folders.hosts)) {
    const seen = await readJson(store, `${folders.hosts}/${name}`, seenSchema);
    if (seen !== undefined && sharedIn(seen).size > 0) customers.push(seen.customer);
  }
  return customers.sort();
}

function sharedIn(seen: Seen | undefined): Map<string, number> {
  return new Map(Object.entries(seen?.hosts ?? {}).flatMap(([id, { length }]) => (length > 1 ? [[id, length]] : [])));
}

/**
 * Records the host ids that refreshes report, one at a time in the background. They are outside the journal, because
 * they decide nothing, and older releases refuse unknown lines.
 */
export class HostRecorder {
  readonly #store: OfficeStore;
  readonly #logger: Logger;
  readonly #queue = new SerialQueue();
  #pending = 0;
  #isClosed = false;

  constructor(store: OfficeStore, logger: Logger) {
    this.#store = store;
    this.#logger = logger;
  }

  /** Returns immediately, and never throws. A report that fits the activated host id does not touch the store. */
  report(machine: Machine, request: RefreshRequest): void {
    const facts = stableFacts(request);
    if (facts.length === 0 || isExplainedBy(machine.hostId, facts) || this.#pending >= pendingMax) return;
    this.#pending++;
    void this.#queue
      .run(() => this.#record(machine, `host:${facts.join('.')}`))
      .catch((error: unknown) =>
        this.#logger.warn('could not record a host id', { customer: machine.customer, reason: errorMessage(error) }),
      )
      .finally(() => this.#pending--);
  }

  /** Waits briefly for the pending reports, and drops the rest. */
  async close(): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = this.#store.runtime.setTimer(closingMsMax, resolve);
      void this.#queue.run(async () => timer.cancel()).then(() => resolve());
    });
    this.#isClosed = true;
  }

  async #record({ customer, id }: Machine, hostId: string): Promise<void> {
    const [store, document] = [this.#store, documentOf(customer)];
    const extended = async (): Promise<Seen['hosts'] | undefined> => {
      const { hosts = {} } = (await readJson(store, document, seenSchema)) ?? {};
      const known = hosts[id] ?? [];
      const isNew = known.length < hostsPerPlaceMax && !known.some((one) => isSameHost(one, { hostId }));
      return isNew ? { ...hosts, [id]: [...known, hostId] } : undefined;
    };
    if (this.#isClosed || (await extended()) === undefined) return;
    await store.exclusively(async (journal) => {
      const hosts = await extended();
      if (hosts === undefined) return;
      for (const one of machinesOf(saleIn(journal, customer).history)) if (one.release) delete hosts[one.id];
      await writeJson(store, document, { customer, hosts });
    }, customer);
  }
}

/** The facts of a reported id, such as `m4f0c…`, without cards that change with the network. None if it is malformed. */
function stableFacts(request: RefreshRequest): string[] {
  const { hostId, cardsVary } = hostReportSchema.parse(request);
  return factsOf(hostId ?? '').filter((fact) => cardsVary !== true || !fact.startsWith('c'));
}

/**
 * Whether the activated id has more than half of the reported kinds of facts alike. Unlike in `isSameHost`, a kind that
 * it lacks counts against it. Otherwise an id with only a machine id would explain every clone of an image.
 */
function isExplainedBy(activated: string, facts: readonly string[]): boolean {
  const kindsIn = (some: readonly string[]): number => new Set(some.map((fact) => fact[0])).size;
  return 2 * kindsIn(factsOf(activated).filter((fact) => facts.includes(fact))) > kindsIn(facts);
}

function factsOf(hostId: string): string[] {
  return hostId.startsWith('host:') ? hostId.slice('host:'.length).split('.') : [];
}
