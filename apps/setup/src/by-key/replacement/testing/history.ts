// One seeded history of a site whose machines die, move and are copied, while `lic setup` runs on the new ones.
// Meanwhile its subscription is renewed or pauses, and at the end the customer may come back with a new key.
import { endpointOf } from '@lic/core/internal';
import { errorMessage, isLicError } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import type { SeededRandom } from '@lic/testkit';
import { changedList } from '../../returning-list.ts';
import { canLoad } from '../lineage.ts';
import { planReplacement } from '../plan-replacement.ts';
import { ServerReplacement } from '../server-replacement.ts';
import { Administrator } from './administrator.ts';
import { FakeMachine, Interruption, type Surroundings } from './fake-machine.ts';
import { pullOnAll } from './pulls.ts';
import { type File, fileOf, type Host, Site, Violation } from './site.ts';
import { periodDays, Vendor } from './vendor.ts';

type Plan = typeof planReplacement;

/** Options of {@link search}. */
interface SearchOptions {
  /** Replaces the real planner. */
  readonly plan?: Plan;
  /** Keeps a history within its first paid period. */
  readonly isOnePeriod?: boolean;
}

interface Clock {
  day: number;
  turn: number;
}

/** Faults strike in this many turns. */
const troubledTurns = 10;
/** After these, the site must have healed. */
const turnsMax = 40;
const turnMs = 600_000;

/** A history that has broken a promise. */
export interface Finding {
  readonly seed: number;
  readonly message: string;
  readonly trace: readonly string[];
}

/** Plays the history of each seed. */
export async function search(
  seeds: readonly number[],
  { plan = planReplacement, isOnePeriod = false }: SearchOptions = {},
): Promise<Finding[]> {
  await using directory = await TemporaryDirectory.make();
  const findings: Finding[] = [];
  for (const seed of seeds) {
    const history = await History.open(seed, directory.at('secret.key'), plan);
    await history.play({ isOnePeriod }).catch((error: unknown) => {
      findings.push({ seed, message: errorMessage(error), trace: history.trace });
    });
  }
  return findings;
}

class History {
  readonly trace: string[] = [];
  readonly #random: SeededRandom;
  readonly #vendor: Vendor;
  readonly #clock: Clock;
  readonly #plan: Plan;
  readonly #site = new Site();
  readonly #administrator: Administrator;
  /** The machines that the customer wants, by rank. */
  #wanted: Host[] = [];
  /** The machines whose set-up is unfinished. The command is undefined while it does not run. */
  readonly #commands = new Map<Host, ServerReplacement | undefined>();
  #hostCount = 0;

  private constructor(random: SeededRandom, vendor: Vendor, clock: Clock, plan: Plan) {
    this.#random = random;
    this.#vendor = vendor;
    this.#clock = clock;
    this.#plan = plan;
    this.#administrator = new Administrator(this.#site, vendor, {
      repeatSetup: (host) => this.#interrupt(host),
      trace: this.trace,
    });
  }

  static async open(seed: number, secret: string, plan: Plan): Promise<History> {
    const random = seededRandom(seed);
    const clock = { day: 0, turn: 0 };
    const now = (): number => Date.UTC(2026, 0, 11) + clock.day * dayMs + clock.turn * turnMs;
    return new History(random, await Vendor.open(secret, { random: random.fork('office'), now }), clock, plan);
  }

  async play({ isOnePeriod }: { readonly isOnePeriod: boolean }): Promise<void> {
    const random = this.#random;
    const sample = await this.#setUpFirst(random.chance(0.25) ? 1 : 3);
    const around: Surroundings = {
      site: this.#site,
      vendor: this.#vendor,
      random,
      sample,
      strikes: (probability) => this.#strikes(probability),
      note: (line) => this.trace.push(line),
      tell: (host, advice) => {
        this.trace.push(`${host.address} prints ${JSON.stringify(advice)}`);
        this.#administrator.read(host, advice);
      },
    };
    // An eager clerk accepts each machine as it asks, and a slow one all together.
    const clerkDelay = random.pick([0.1, 0.5, 0.9]);
    await this.#heal(around, { clerkDelay, renews: !isOnePeriod && random.chance(0.7) });
    if (isOnePeriod || random.chance(0.6)) return;
    await this.#comeBack(around);
    await this.#heal(around, { clerkDelay, renews: false });
  }

  /** Plays turns until the faults are over and all commands have finished. */
  async #heal(around: Surroundings, { clerkDelay, renews }: { clerkDelay: number; renews: boolean }): Promise<void> {
    const endTurn = this.#clock.turn + turnsMax;
    for (; this.#clock.turn < endTurn; this.#clock.turn++) {
      if (this.#clock.turn === 0 || this.#strikes(0.2)) await this.#disaster();
      this.#site.settle();
      for (const host of [...this.#commands.keys()]) {
        if (this.#strikes(0.3)) continue;
        await this.#advance(host, around);
        this.#site.settle();
        if (!this.#strikes(clerkDelay)) await this.#clerk();
      }
      if (renews && this.#strikes(0.2)) await this.#nextPeriod();
      if (!this.#strikes(0.4)) await this.#administrator.work();
      if (this.#clock.turn >= troubledTurns && this.#commands.size === 0) return this.#checkEnd();
    }
    const waiting = [...this.#commands.keys()].map(({ address }) => address);
    throw new Violation(`The printed advice leads nowhere: ${waiting.join(', ')} still wait.`);
  }

  #strikes(probability: number): boolean {
    return this.#clock.turn < troubledTurns && this.#random.chance(probability);
  }

  async #setUpFirst(count: number): Promise<File> {
    for (let at = 0; at < count; at++) this.#wanted.push(await this.#newHost({ hasBackup: false }));
    const servers = this.#wanted.map(({ address }) => address);
    let text = '';
    for (const [at, host] of this.#wanted.entries())
      text = (await this.#vendor.post(host, 'register', { servers, rank: at + 1 }, '0')).issued?.license ?? '';
    const file = fileOf(text);
    for (const host of this.#wanted) host.server = { file, ledger: undefined, isRunning: true, isReplacing: false };
    this.#site.settle();
    return file;
  }

  /** All files expire, and the customer pays: immediately, or after a pause that has ended the waiting commands. */
  async #nextPeriod(): Promise<void> {
    const pauseDays = this.#random.pick([0, 0, 3, 90]);
    this.trace.push(`the next period is paid after a pause of ${pauseDays} days`);
    this.#clock.day += periodDays + pauseDays;
    if (pauseDays > 0) for (const host of this.#commands.keys()) this.#interrupt(host);
    await this.#vendor.renew();
    await pullOnAll(this.#site, this.#vendor);
  }

  /** After a pause, the customer has a new key and one or two new machines, and runs the same line on all three. */
  async #comeBack(around: Surroundings): Promise<void> {
    const random = this.#random;
    const before = this.#wanted;
    this.#clock.day += 2 * periodDays;
    await this.#vendor.subscribe('returned');
    const first = random.between(0, 2);
    const places = before.length === 1 ? [1, 2] : [first, (first + 1) % 3].slice(0, random.pick([1, 1, 2]));
    this.#wanted = [...before];
    for (const at of places) {
      const old = before[at];
      const isLost = old !== undefined && random.chance(0.7);
      if (isLost) this.#site.hosts.delete(old);
      const keepsName = isLost && random.chance(0.3);
      this.#wanted[at] = await this.#newHost({ hasBackup: false, ...(keepsName && { address: old.address }) });
    }
    const file = await this.#registerAgain(before);
    const staying = this.#wanted.filter((host) => before.includes(host));
    const keysBefore = before.map(({ identity }) => ({ key: identity.publicKey }));
    const keepsLedger = canLoad(keysBefore, file.license.servers);
    for (const host of this.#wanted.filter((one) => !staying.includes(one))) {
      host.server = { file, ledger: undefined, isRunning: true, isReplacing: false };
      const on = staying.map(({ address }) => address);
      if (keepsLedger) around.tell(host, { kind: 'admit', keys: [host.identity.publicKey], on });
    }
    // The command says to repeat it if the license is for a new triad.
    if (!keepsLedger) for (const host of staying) this.#commands.set(host, undefined);
  }

  /** Registers the wanted machines under a new key. Those of `before` have a configuration with the old list. */
  async #registerAgain(before: readonly Host[]): Promise<File> {
    const configured = before.map(({ address }) => address);
    const typed = this.#wanted.map(({ address }) => address);
    const list = typed.map(endpointOf).join();
    this.trace.push(`the customer comes back with --servers ${list}`);
    for (const host of this.#wanted) {
      const servers = before.includes(host) ? (changedList(list, configured) ?? configured) : typed;
      const wish = { servers, rank: servers.indexOf(host.address) + 1 };
      const { issued } = await this.#vendor.post(host, 'register', wish, '0');
      if (issued !== undefined && servers.join() === typed.join()) return fileOf(issued.license);
    }
    throw new Violation('The machines of a returning customer wait for each other.');
  }

  async #newHost(given: Partial<Host> = {}): Promise<Host> {
    const random = this.#random;
    const number = ++this.#hostCount;
    const identity = given.identity ?? (await this.#site.newIdentity());
    const host: Host = {
      address: `tls://lic${number}.example.com:7411`,
      hostId: `host:m${String(number).padStart(16, '0')}`,
      isService: random.chance(0.7),
      hasBackup: random.chance(0.3),
      identity,
      server: undefined,
      foreign: random.chance(0.5) ? { key: identity.publicKey, isRunning: random.chance(0.5) } : undefined,
      ...given,
    };
    this.#site.hosts.add(host);
    return host;
  }

  async #disaster(): Promise<void> {
    const random = this.#random;
    const listBefore = this.#wanted.map(({ address }) => address).join();
    const [single] = this.#wanted;
    if (single !== undefined && this.#wanted.length === 1 && random.chance(0.5)) {
      this.trace.push('the single server grows into three');
      const first = random.chance(0.5) ? single : await this.#newHost();
      if (first !== single) this.#retire(single);
      this.#wanted = [first, await this.#newHost(), await this.#newHost()];
      for (const host of this.#wanted) this.#commands.set(host, undefined);
    } else {
      const isMove = random.chance(0.25);
      const first = random.between(0, this.#wanted.length - 1);
      const count = Math.min(random.pick([1, 1, 2, 3]), this.#wanted.length);
      const hit = [...this.#wanted, ...this.#wanted].slice(first, first + count);
      for (const old of hit) await this.#replace(old, isMove);
    }
    // The administrator runs the same line on each new machine.
    if (this.#wanted.map(({ address }) => address).join() !== listBefore)
      for (const host of this.#commands.keys()) this.#interrupt(host);
  }

  async #replace(old: Host, isMove: boolean): Promise<void> {
    const random = this.#random;
    if (isMove) this.#retire(old);
    else {
      this.#commands.delete(old);
      this.#site.hosts.delete(old);
    }
    const { address, identity, server, foreign } = old;
    const keepsName = !isMove && random.chance(0.5);
    const isCopy = server !== undefined && random.chance(0.3);
    const host = await this.#newHost({
      ...(keepsName && { address }),
      ...(isCopy && { identity, foreign, server: { ...server, isRunning: false } }),
    });
    this.trace.push(`${address} ${isMove ? 'moves' : 'dies'}, and ${host.address} is ${isCopy ? 'its copy' : 'new'}`);
    this.#wanted = this.#wanted.map((one) => (one === old ? host : one));
    this.#commands.set(host, undefined);
  }

  /** The machine lives on, but the administrator no longer sets it up. */
  #retire(host: Host): void {
    if (this.#commands.get(host) !== undefined) this.#interrupt(host);
    this.#commands.delete(host);
  }

  /** Ends the command on a machine, so that it is repeated. Without a service, its server ends with it. */
  #interrupt(host: Host): void {
    if (!this.#commands.has(host)) return;
    if (!host.isService && host.server?.isReplacing === true) host.server.isRunning = false;
    this.#commands.set(host, undefined);
  }

  async #advance(host: Host, around: Surroundings): Promise<void> {
    const list = this.#wanted.map(({ address }) => address);
    const command = this.#commands.get(host) ?? new ServerReplacement(new FakeMachine(host, list, around), this.#plan);
    this.#commands.set(host, command);
    try {
      const outcome = await command.advance();
      if (outcome === undefined) {
        if (this.#strikes(0.1)) throw new Interruption();
        return;
      }
      if (outcome.kind !== 'finish' || host.server === undefined)
        throw new Violation(`The command on ${host.address} has ended with ${outcome.kind}.`);
      this.trace.push(`${host.address} has finished`);
      host.server.isReplacing = false;
      this.#commands.delete(host);
    } catch (error) {
      const saysRepeat = isLicError(error, 'REGISTRATION_REPLACED') || isLicError(error, 'NEEDS_CLERK');
      if (!saysRepeat && !(error instanceof Interruption)) throw error;
      this.trace.push(`${host.address} is interrupted ${errorMessage(error)}`);
      this.#interrupt(host);
    }
  }

  async #clerk(): Promise<void> {
    const summary = await this.#vendor.accept(this.#strikes(0.2));
    if (summary !== undefined) this.trace.push(`the clerk accepts: ${summary}`);
  }

  /** The wanted machines are the voters of the one granting triad, and the vendor has nothing newer for them. */
  async #checkEnd(): Promise<void> {
    const [ledger] = this.#site.granting();
    if (ledger === undefined) throw new Violation('No triad grants seats.');
    // A triad that had no quorum at the renewal gets it by its next pull.
    if (ledger.inForce.endMs <= this.#vendor.now()) await pullOnAll(this.#site, this.#vendor);
    if (ledger.inForce.endMs <= this.#vendor.now()) throw new Violation('A paid triad has expired.');
    for (const host of this.#wanted) {
      if (!this.#site.holders(ledger).includes(host) || !ledger.voters.includes(host.identity.publicKey))
        throw new Violation(`${host.address} has no vote.`);
      const { license, next, replaced } = await this.#vendor.pull(host, ledger.inForce.keys);
      if (next !== undefined || replaced !== undefined || license !== ledger.inForce.text)
        throw new Violation(`${host.address} does not have the vendor's last file.`);
    }
  }
}
