import { configuredServers } from '@lic/common/src/config/configured-servers.ts';
import { type License, verifyLicenses } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';
import type { ServerAnswer } from '@lic/vendor';
import type { OwnRank } from '../own-rank.ts';
import type { Acceptance, MachineFacts, Member, Survey } from './facts.ts';
import { canLoad, keysOf } from './lineage.ts';
import { planReplacement } from './plan-replacement.ts';
import { planNewIdentity, planRequest } from './plan-request.ts';
import type { Advice, ConfigureStep, MoveAsideStep, Step } from './steps.ts';

/** How many addresses of earlier files, the latest first, are asked for a server that still runs. */
const earlierAddressesMax = 32;

/** A machine's request, without the fields that identify the machine. */
export type ServerWish = OwnRank & { readonly silentRanks?: number[] | undefined };

/** The machine that `lic setup` runs on, with its ways to the vendor and to other servers. */
export interface Machine {
  /** The addresses of `--servers`, whose default port is that of the license. */
  typedServers(licensed: readonly string[]): readonly string[];
  /** The servers that the administrator wants, and this machine's place. It may ask, and checks ports and names. */
  chooseRank(licensed: readonly string[]): Promise<OwnRank>;
  inspect(): Promise<MachineFacts>;
  survey(addresses: readonly string[]): Promise<Survey>;
  askForSale(): Promise<ServerAnswer<'sale'>>;
  /** Posts a request that this machine's identity key has signed. */
  askToReplace(wish: ServerWish): Promise<ServerAnswer<'replace'>>;
  tell(advice: Advice): void;
  renewIdentity(): Promise<void>;
  stopService(path: string): Promise<void>;
  saveOwnData(path: string): Promise<void>;
  moveDataAside(step: MoveAsideStep): Promise<void>;
  leaveEtcd(path: string): Promise<void>;
  /** Resolves to the path of the configuration. */
  configure(step: ConfigureStep, acceptance: Acceptance): Promise<string>;
  restoreBackup(path: string): Promise<void>;
  restoreOwnData(path: string): Promise<void>;
  start(path: string): Promise<void>;
}

/** How a replacement has ended. */
export type Outcome =
  | { readonly kind: 'setUpAsUsual'; readonly acceptance: Acceptance }
  | { readonly kind: 'finish'; readonly path: string };

/**
 * One run of `lic setup` with the key of an issued license. It keeps no progress of its own: each round gathers the
 * facts anew, makes a plan, and runs it. So the command may be interrupted after any step.
 */
export class ServerReplacement {
  readonly #machine: Machine;
  readonly #plan: typeof planReplacement;
  #wanted: OwnRank | undefined;
  #acceptance: Acceptance | undefined;
  /** The advice of the previous round, which is not repeated. */
  #told: ReadonlySet<string> = new Set();
  #telling = new Set<string>();

  constructor(machine: Machine, plan = planReplacement) {
    this.#machine = machine;
    this.#plan = plan;
  }

  /**
   * Makes one round. Undefined means that another must follow after a pause.
   *
   * @throws `NEEDS_CLERK` if the vendor has declined or replaced this machine, and the errors of the steps.
   */
  async advance(): Promise<Outcome | undefined> {
    this.#telling = new Set();
    try {
      return await this.#round();
    } catch (error) {
      if (!isLicError(error, 'ACTIVATION_UNAVAILABLE')) throw error;
      this.#tell({ kind: 'vendorSays', text: `Still trying: ${error.message}` });
      // An accepted machine can join without the vendor.
      if (this.#acceptance !== undefined) return await this.#follow(await this.#machine.inspect(), this.#acceptance);
      for (const advice of this.#told) this.#telling.add(advice);
      return undefined;
    } finally {
      this.#told = this.#telling;
    }
  }

  async #round(): Promise<Outcome | undefined> {
    const sale = await this.#machine.askForSale();
    const facts = await this.#machine.inspect();
    const acceptance = await this.#acceptanceOf(sale, facts);
    if (acceptance === undefined && this.#acceptance !== undefined)
      throw new LicError('NEEDS_CLERK', 'The vendor has registered another machine in place of this one.');

    const renewal = planNewIdentity(facts, sale.vendor, acceptance?.license);
    if (renewal.length > 0) return this.#run(renewal);
    this.#acceptance = acceptance;
    if (acceptance !== undefined) return this.#follow(facts, acceptance);

    this.#wanted ??= await this.#machine.chooseRank(sale.servers);
    const survey = await this.#machine.survey(this.#wanted.servers);
    return this.#run(planRequest(facts, { sale, wanted: this.#wanted, survey }));
  }

  async #follow(facts: MachineFacts, acceptance: Acceptance): Promise<Outcome | undefined> {
    const licensed = acceptance.servers.map(({ address }) => address);
    const latestFirst = acceptance.earlier
      .flat()
      .map(({ address }) => address)
      .toReversed();
    const earlier = [...new Set(latestFirst)].slice(0, earlierAddressesMax);
    const addresses = new Set([...this.#machine.typedServers(licensed), ...licensed, ...earlier]);
    return this.#run(this.#plan(facts, acceptance, await this.#machine.survey([...addresses])));
  }

  /** The vendor's last file, unless this machine has to ask for another. */
  async #acceptanceOf(sale: ServerAnswer<'sale'>, facts: MachineFacts): Promise<Acceptance | undefined> {
    const key = facts.identity.publicKey;
    const isGrowth = sale.servers.length === 1 && this.#machine.typedServers(sale.servers).length > 1;
    if (isGrowth || !sale.identities.includes(key)) return undefined;
    // For a server of the license, only the identity key decides.
    const anyRank = { servers: sale.servers.slice(0, 1), rank: 1 };
    const answer = await this.#machine.askToReplace(anyRank);
    if (answer.issued === undefined) return undefined;

    const { customer, vendorKey, license: licenseText } = answer.issued;
    const known = this.#acceptance?.licenseText === licenseText ? this.#acceptance : undefined;
    const { license } = known ?? (await verifyLicenses(licenseText, vendorKey));
    const earlier = answer.history?.slice(0, -1) ?? [];
    const servers = configuredServers({}, license);
    if (answer.history?.length === 1) earlier.push(...listsOfFormerSale(facts, license));
    return { customer, vendorKey, license, licenseText, servers, earlier, awaited: answer.awaited ?? [] };
  }

  async #run(steps: readonly Step[]): Promise<Outcome | undefined> {
    const machine = this.#machine;
    let configured: string | undefined;
    for (const step of steps) {
      switch (step.kind) {
        case 'advise':
          this.#tell(step.advice);
          break;
        case 'renewIdentity':
          await machine.renewIdentity();
          break;
        case 'askVendor':
          await this.#askVendor(step.silentRanks);
          return undefined;
        case 'stopService':
        case 'saveOwnData':
        case 'leaveEtcd':
          await machine[step.kind](step.path);
          break;
        case 'moveDataAside':
          await machine.moveDataAside(step);
          break;
        case 'configure':
          configured = await machine.configure(step, planned(this.#acceptance));
          break;
        case 'restoreBackup':
        case 'restoreOwnData':
        case 'start':
          await machine[step.kind](planned(configured ?? step.path));
          break;
        case 'setUpAsUsual':
          return { kind: step.kind, acceptance: planned(this.#acceptance) };
        case 'finish':
          return step;
      }
    }
    return undefined;
  }

  async #askVendor(silentRanks: number[] | undefined): Promise<void> {
    const wish = { ...planned(this.#wanted), silentRanks };
    const { message } = await this.#machine.askToReplace(wish);
    this.#tell({ kind: 'vendorSays', text: message });
  }

  #tell(advice: Advice): void {
    const id = JSON.stringify(advice);
    if (!this.#told.has(id)) this.#machine.tell(advice);
    this.#telling.add(id);
  }
}

/** A new sale's history lacks the triad that this machine had before. It matters if that triad can't go on. */
function listsOfFormerSale({ servers, identity }: MachineFacts, first: License): Member[][] {
  return servers
    .filter(({ license }) => license.vendor === first.vendor && keysOf(license.servers).includes(identity.publicKey))
    .map(({ license }) => [...configuredServers({}, license)])
    .filter((list) => !canLoad(list, first.servers));
}

/** A value that an earlier stage of the round has provided. */
function planned<Value>(value: Value | undefined): Value {
  if (value === undefined) throw new Error('Internal error: the steps of a server replacement ran out of order.');
  return value;
}
