import { admissionVerb } from '../../admission-verb.ts';
import { nextAdmission } from '../../next-admission.ts';
import type { Advice } from '../steps.ts';
import { ownPath } from './fake-machine.ts';
import { type File, fileOf, type Host, type Ledger, type Site, Violation } from './site.ts';
import type { Vendor } from './vendor.ts';

/** Something to type. It resolves to false if the command says to try again later. */
type Chore = () => Promise<boolean> | boolean;

/** An administrator who types what `lic setup` and `lic license admit` print, and nothing else. */
export class Administrator {
  readonly #site: Site;
  readonly #vendor: Vendor;
  readonly #repeatSetup: (host: Host) => void;
  readonly #trace: string[];
  #chores: Chore[] = [];

  constructor(
    site: Site,
    vendor: Vendor,
    { repeatSetup, trace }: { repeatSetup: (host: Host) => void; trace: string[] },
  ) {
    this.#trace = trace;
    this.#site = site;
    this.#vendor = vendor;
    this.#repeatSetup = repeatSetup;
  }

  /** Reads what the command on a machine has printed. */
  read(host: Host, advice: Advice): void {
    switch (advice.kind) {
      case 'recover':
        this.#onEach([advice.on], (survivor) => this.#site.recover(survivor));
        return;
      case 'admit':
        for (const key of advice.keys) this.#chores.push(() => this.#admit(key, advice.on));
        return;
      case 'stopOldServers':
        this.#stop(advice.addresses);
        return;
      case 'exchangeStalled':
        // The administrator can't tell for long whether the other server comes back, and takes it as lost.
        this.#stop([advice.leaving]);
        return;
      // Of the two ledgers, this administrator keeps the one that runs.
      case 'chooseLedger':
      case 'emptyDataDirectory': {
        const { server } = host;
        this.#onEach([host.address], () => {
          if (server !== undefined) Object.assign(server, { isRunning: false, ledger: undefined });
          this.#repeatSetup(host);
        });
        return;
      }
      case 'stopOwnServer':
        if (advice.path !== ownPath) throw new Violation("The advice stops another vendor's server.");
        if (advice.isOld) this.#stop([host.address]);
        else this.#onEach([host.address], this.#repeatSetup);
        return;
      case 'backupOrLoss':
        host.isLossConfirmed = true;
        this.#onEach([host.address], this.#repeatSetup);
        return;
      case 'repeatSetup':
        this.#onEach(advice.on, this.#repeatSetup);
        return;
      default:
        // The other machines' commands run already, and the model finds servers without their addresses.
        return;
    }
  }

  /** Does the chores in the order in which they were printed. */
  async work(): Promise<void> {
    const chores = this.#chores;
    this.#chores = [];
    const left: Chore[] = [];
    for (const chore of chores) {
      if (!(await chore())) left.push(chore);
      this.#site.settle();
    }
    this.#chores.unshift(...left);
  }

  #onEach(addresses: readonly string[], act: (host: Host) => void): void {
    for (const host of addresses.flatMap((address) => this.#site.at(address) ?? []))
      this.#chores.push(() => {
        if (this.#site.hosts.has(host)) act(host);
        return true;
      });
  }

  /** Stops the servers that the advice means, and not any that the same machines have got since. */
  #stop(addresses: readonly string[]): void {
    for (const address of addresses) {
      const server = this.#site.at(address)?.server;
      this.#onEach([address], () => {
        if (server !== undefined) server.isRunning = false;
      });
    }
  }

  #load(ledger: Ledger, file: File): void {
    const nowMs = this.#vendor.now();
    if (admissionVerb(ledger.inForce.licenses, file.licenses, nowMs) === 'reload') this.#site.reload(ledger, file);
    else this.#site.add(ledger, file, nowMs);
  }

  async #admit(key: string, on: readonly string[], isDetour = false): Promise<boolean> {
    const host = on.flatMap((address) => this.#site.at(address) ?? []).find(({ server }) => server?.isRunning);
    const ledger = host?.server?.ledger;
    // If those servers are gone, the waiting command prints other advice.
    if (host === undefined || ledger === undefined) return true;
    const { license, keys } = ledger.inForce;
    if (!keys.includes(host.identity.publicKey)) return true;
    if (!this.#site.hasQuorum(ledger)) return false;

    const answering = this.#site.holders(ledger).map(({ identity }) => identity.publicKey);
    const unreachable = keys.filter((one) => !answering.includes(one));
    const answer = await this.#vendor.pull(host, keys, key);
    const admission = nextAdmission({ servers: license.servers, voters: ledger.voters, unreachable }, answer, key);
    this.#trace.push(
      `admit ${key} on ${host.address}, with ${keys} in force and the voters ${ledger.voters}: ${admission.kind}`,
    );
    // The command warns, and this administrator does not confirm.
    if (admission.kind === 'load' && admission.down !== undefined) return false;
    if (admission.kind === 'load') this.#load(ledger, fileOf(admission.license));
    if (admission.kind === 'admitFirst' && !isDetour) await this.#admit(admission.server.key, on, true);
    return admission.kind !== 'wait' && admission.kind !== 'admitFirst';
  }
}
