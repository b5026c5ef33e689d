// A model of a customer's servers. Its ledgers have only members, and follow the guarantees M1 Forming, M4 Members
// and M5 Recovery.
import { addLicenses, ed25519Scheme, type License, parseLicense, splitLicenses } from '@lic/core';
import { licenseEndMs } from '@lic/core/internal';
import type { StoredInstance } from '@lic/server/src/backup/stored-instance.ts';
import type { Sighting } from '../facts.ts';
import { keysOf } from '../lineage.ts';

/** A license file. */
export interface File {
  readonly text: string;
  readonly license: License;
  readonly licenses: readonly License[];
  readonly keys: string[];
  readonly endMs: number;
}

/** Parses a license file. */
export function fileOf(text: string): File {
  const [first, ...others] = splitLicenses(text);
  const license = parseLicense(first);
  const licenses = [license, ...others.map((one) => parseLicense(one))];
  return { text, license, licenses, keys: keysOf(license.servers), endMs: Math.max(...licenses.map(licenseEndMs)) };
}

/** One instance of a triad. Its servers share this object. */
export interface Ledger {
  inForce: File;
  voters: string[];
  /** The key of the server on which a restore or a recovery created this ledger. */
  readonly founder?: string;
}

/** The files and the process of a server. */
export interface Server {
  file: File;
  ledger: Ledger | undefined;
  /** The data of a single server that `lic setup` has saved, and not yet restored. */
  hasSavedData?: boolean;
  /** The service that has the log of a single server. */
  sharedLog?: 'etcd' | 'plugIn' | undefined;
  isRunning: boolean;
  isReplacing: boolean;
}

/** A machine. */
export interface Host {
  readonly address: string;
  readonly hostId: string;
  readonly isService: boolean;
  /** Its `lic setup` line has `--backup`. */
  readonly hasBackup: boolean;
  /** Its `lic setup` line has `--yes`. */
  isLossConfirmed?: boolean;
  identity: { readonly publicKey: string; readonly privateKeyPem: string };
  server: Server | undefined;
  /** The server of a second vendor, which has the identity key that this machine had at first. */
  readonly foreign: { readonly key: string; readonly isRunning: boolean } | undefined;
}

/** A broken promise. */
export class Violation extends Error {}

const keyOf = (host: Host): string => host.identity.publicKey;

/** All histories use the same key pairs, because generating one takes a millisecond. */
const keyPairs: Host['identity'][] = [];

/** The machines that exist. */
export class Site {
  readonly hosts = new Set<Host>();

  #keyCount = 0;
  readonly #instances = new Map<Ledger, string>();

  /** A key pair that this site has not used yet. */
  async newIdentity(): Promise<Host['identity']> {
    const at = this.#keyCount++;
    keyPairs[at] ??= await ed25519Scheme.generate(new Uint8Array(32).fill(at + 1));
    return keyPairs[at];
  }

  at(address: string): Host | undefined {
    return [...this.hosts].find((host) => host.address === address);
  }

  /** The running servers of a ledger. */
  holders(ledger: Ledger): Host[] {
    return this.#running().filter(({ server }) => server?.ledger === ledger);
  }

  hasQuorum(ledger: Ledger, voters = ledger.voters): boolean {
    return this.holders(ledger).filter((host) => voters.includes(keyOf(host))).length > voters.length / 2;
  }

  /** The ledgers that grant seats. */
  granting(): Ledger[] {
    return this.#ledgers().filter((ledger) => this.hasQuorum(ledger));
  }

  sightingAt(address: string): Sighting | undefined {
    const host = this.at(address);
    if (host?.server?.isRunning !== true) return undefined;
    const { file, ledger } = host.server;
    const { text, keys, license } = ledger?.inForce ?? file;
    const key = keyOf(host);
    let role: Sighting['role'] = 'empty';
    if (ledger?.voters.includes(key)) role = 'voter';
    else if (ledger !== undefined && keys.includes(key)) role = 'learner';
    const hasQuorum = ledger !== undefined && role !== 'empty' && this.hasQuorum(ledger);
    const instance = ledger === undefined ? null : this.#instanceOf(ledger);
    return { address, key, vendor: license.vendor, role, instance, hasQuorum, inForce: keys, licenseText: text };
  }

  storedInstanceOf(host: Host): StoredInstance | undefined {
    const ledger = host.server?.ledger;
    return ledger && { id: this.#instanceOf(ledger), isFounder: ledger.founder === keyOf(host) };
  }

  /** Lets the servers do all that they can do by themselves. */
  settle(): void {
    for (const ledger of this.granting()) {
      for (const host of this.#running()) this.#catchUp(host, ledger);
      this.#changeMembers(ledger);
    }
    for (const { server } of this.#running()) if (server !== undefined) this.#form(server.file);
    if (this.granting().length > 1) throw new Violation('Two pools grant the same seats.');
  }

  /** `lic recover`. It does nothing where the command is refused. */
  recover(host: Host): void {
    const ledger = host.server?.ledger;
    if (ledger === undefined || !this.holders(ledger).includes(host) || this.hasQuorum(ledger)) return;
    if (this.holders(ledger).some((other) => other !== host && ledger.voters.includes(keyOf(other)))) return;
    const recovered = { inForce: ledger.inForce, voters: [keyOf(host)], founder: keyOf(host) };
    // Running servers with an older copy are resynced.
    for (const { server } of this.holders(ledger)) if (server !== undefined) server.ledger = recovered;
  }

  /** `lic license add` with the file of an admission. */
  add(ledger: Ledger, file: File, nowMs: number): void {
    const { added, licenses } = addLicenses(ledger.inForce.licenses, file.licenses, nowMs);
    if (added.length === 0) throw new Violation('An admission ends with: There is nothing to add.');
    if (added.length < licenses.length) throw new Violation('An admission leaves a license with the old servers.');
    this.reload(ledger, file);
  }

  /** `lic reload`, which `admit` sends only if the ledger can take the file. */
  reload(ledger: Ledger, file: File): void {
    const { inForce, voters } = ledger;
    const leaving = inForce.keys.filter((key) => !file.keys.includes(key));
    const isUnfinished = inForce.keys.some((key) => !voters.includes(key));
    if (leaving.length > 1 || (isUnfinished && leaving.some((key) => voters.includes(key))))
      throw new Violation('The ledger refuses the file of an admission with ONE_SERVER_AT_A_TIME.');
    ledger.inForce = file;
  }

  #instanceOf(ledger: Ledger): string {
    const instance = this.#instances.get(ledger) ?? `i${this.#instances.size}`;
    this.#instances.set(ledger, instance);
    return instance;
  }

  #running(): Host[] {
    return [...this.hosts].filter(({ server }) => server?.isRunning === true);
  }

  #ledgers(): Ledger[] {
    return [...new Set(this.#running().flatMap(({ server }) => server?.ledger ?? []))];
  }

  #catchUp(host: Host, ledger: Ledger): void {
    const { server } = host;
    const { keys } = ledger.inForce;
    if (server === undefined || !keys.includes(keyOf(host))) return;
    // Any voter of the license may be the leader, and an empty server talks only to those that its file names.
    const leaders = this.holders(ledger)
      .map(keyOf)
      .filter((key) => ledger.voters.includes(key) && keys.includes(key));
    if (server.ledger === undefined && leaders.every((key) => server.file.keys.includes(key))) server.ledger = ledger;
    if (server.ledger === ledger) server.file = ledger.inForce;
  }

  /** The new server catches up, the old one is removed, and then the new one gets its vote. */
  #changeMembers(ledger: Ledger): void {
    const { keys } = ledger.inForce;
    for (const learner of this.holders(ledger).map(keyOf)) {
      if (!keys.includes(learner) || ledger.voters.includes(learner)) continue;
      const old = ledger.voters.find((key) => !keys.includes(key));
      const rest = ledger.voters.filter((key) => key !== old);
      if (ledger.voters.length === keys.length && this.hasQuorum(ledger, rest)) ledger.voters = rest;
      if (ledger.voters.length < keys.length) ledger.voters = [...ledger.voters, learner];
    }
  }

  /** A triad forms if all its servers run, are empty, and have the same file. */
  #form(file: File): void {
    const members = this.#running().filter(
      (host) =>
        file.keys.includes(keyOf(host)) && host.server?.ledger === undefined && host.server?.file.text === file.text,
    );
    if (members.length < file.keys.length) return;
    if (members.some(({ hasBackup }) => hasBackup)) throw new Violation('A triad has formed without the backup.');
    const ledger = { inForce: file, voters: [...file.keys] };
    for (const { server } of members) if (server !== undefined) server.ledger = ledger;
  }
}
