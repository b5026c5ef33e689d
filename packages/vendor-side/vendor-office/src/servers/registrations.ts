import { endpointOf } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import { folders, readJson, writeJson } from '../store/documents.ts';
import type { OfficeStore } from '../store/office-store.ts';

/** The most registrations that are remembered for one key, including replaced ones. */
export const registrationsMax = 64;

export const registrationSchema = z.object({
  run: z.string(),
  servers: z.array(z.string()),
  rank: z.int(),
  identity: z.string(),
  hostId: z.string().optional(),
  /** The address of the registration that has replaced this one. */
  replacedBy: z.string().optional(),
});

/** A machine that waits for a license. */
export type Registration = z.infer<typeof registrationSchema>;

/** The address of the registered machine itself. */
export const addressOf = ({ servers, rank }: Registration): string => servers[rank - 1] ?? '';

const ownEndpoint = (one: Registration): string => endpointOf(addressOf(one));
const listOf = ({ servers }: Registration): string => servers.map(endpointOf).join();

/**
 * Adds a registration, which replaces those with its address or identity key. A repeated one returns the same array.
 * One that was replaced throws `REGISTRATION_REPLACED`, so that two waiting machines don't take turns.
 */
export function withRegistration<One extends Registration>(all: readonly One[], added: One): readonly One[] {
  const known = all.find(({ run, identity }) => run === added.run && identity === added.identity);
  if (known?.replacedBy !== undefined)
    throw new LicError(
      'REGISTRATION_REPLACED',
      known.replacedBy === ownEndpoint(known)
        ? `A more recent run of \`lic setup\` has registered a server with the address ${known.replacedBy}. To register this machine with that address instead, run the command again.`
        : `${known.replacedBy} has registered with the same identity key. If that machine is a clone of this one, delete identity.key here, and run the command again.`,
    );
  if (known !== undefined) return all;
  const isReplaced = (one: Registration): boolean =>
    one.identity === added.identity || ownEndpoint(one) === ownEndpoint(added);
  const earlier = all.map((one) => (isReplaced(one) ? { replacedBy: ownEndpoint(added), ...one } : one));
  return [...earlier, added].slice(-registrationsMax);
}

/** The machines of a registration's list by rank, and a text for each that is missing. */
export function rollCall<One extends Registration>(all: readonly One[], own: Registration) {
  const present: One[] = [];
  const missing: string[] = [];
  for (const endpoint of own.servers.map(endpointOf)) {
    const found = all.find((one) => one.replacedBy === undefined && ownEndpoint(one) === endpoint);
    if (found === undefined) missing.push(endpoint);
    else if (listOf(found) === listOf(own)) present.push(found);
    else missing.push(`${endpoint} (which has registered with another list: --servers ${listOf(found)})`);
  }
  return { present, missing };
}

/** The registrations for one license key. They grant nothing, so they are not in the journal. */
export class RegistrationFile {
  readonly #store: OfficeStore;
  readonly #name: string;

  constructor(store: OfficeStore, keyHash: string) {
    this.#store = store;
    this.#name = `${folders.registrations}/${keyHash}.json`;
  }

  /** Reads the registrations. A damaged file counts as empty, since waiting machines register again. */
  async read(): Promise<readonly Registration[]> {
    return (await readJson(this.#store, this.#name, z.array(registrationSchema))) ?? [];
  }

  write(all: readonly Registration[]): Promise<void> {
    // The schema drops the license key and the proof.
    return writeJson(this.#store, this.#name, z.array(registrationSchema).parse(all));
  }

  remove(): Promise<void> {
    return this.#store.write(this.#name, undefined);
  }
}
