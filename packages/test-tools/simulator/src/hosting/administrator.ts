import { connectTo } from '@lic/client';
import { personalPublicKeyOf, personalSecretBytes, personalSecretOf } from '@lic/core/internal';
import { isLicError, type Logger } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { verbResults } from '@lic/protocol/internal/api';
import type { SeededRandom, VirtualRuntime, VirtualWorld } from '@lic/testkit';
import { personalAccessIdOf, personalCheckOf } from '@lic/vendor/internal/hosting';
import { type Balancers, balancerNames } from './balancers.ts';
import type { Checker } from './checker.ts';
import type { Change, EnteredKey, IssuedKey } from './key-model.ts';
import { accessOf, adminSecret, type Customer, secret, vendorKey } from './office.ts';

const people = ['ann', 'bob'];
const retryMsMax = 20_000;
/** No fault keeps an administrator out for so long. */
const patienceMs = 1_800_000;

interface ClusterParts {
  readonly world: VirtualWorld;
  readonly balancers: Balancers;
  readonly checker: Checker;
  readonly logger: Logger;
  pass(ms: number): Promise<void>;
}

/** A customer's administrator, who issues, replaces and removes personal keys, and sets the switch. */
export class Administrator {
  /** A key that always works: that of a job, once the servers support personal keys. */
  lastingKey: EnteredKey = 'licenseKey';
  /** Whether the database may lose the changes that are made now. */
  mayLoseChanges = false;
  readonly customer: Customer;
  /** The keys that people have received, oldest first. */
  readonly keys: IssuedKey[] = [];
  readonly #cluster: ClusterParts;
  readonly #runtime: VirtualRuntime;
  readonly #random: SeededRandom;

  constructor(cluster: ClusterParts, customer: Customer) {
    this.#cluster = cluster;
    this.customer = customer;
    this.#runtime = cluster.world.runtime(`administrator-of-${Number(customer.label)}`);
    this.#random = cluster.world.random.fork(`keys/${customer.label}`);
  }

  /** The key of the next user. Most users have one that works, so that they still compete for seats. */
  pickKey(): EnteredKey {
    if (this.#random.chance(0.25)) return this.#random.pick<EnteredKey>(['licenseKey', ...this.keys.slice(-4)]);
    const present = this.keys.filter(({ removals, replacements }) => removals.length + replacements.length === 0);
    return this.#random.pick([this.lastingKey, ...present]);
  }

  /** Gives everybody a first key, unless that is done. Returns false if the ledger version is too low for it. */
  async introduceKeys(): Promise<boolean> {
    if (this.lastingKey !== 'licenseKey') return true;
    if (this.mayLoseChanges) return false;
    const jobKey = await this.#issue('nightly');
    if (jobKey === undefined) return false;
    this.lastingKey = jobKey;
    for (const name of people) await this.#handOut(name);
    return true;
  }

  /** Makes a few changes, at about the time at which the faults of an episode begin. */
  async work(): Promise<void> {
    const random = this.#random;
    for (let left = 3; left > 0; left--) {
      await this.#cluster.pass(random.between(0, 12_000));
      if (!(await this.introduceKeys())) return;
      const name = random.pick(people);
      await random.pick([() => this.#handOut(name), () => this.#remove(name), () => this.#flipSwitch()])();
    }
  }

  async #handOut(name: string): Promise<void> {
    const key = await this.#issue(name);
    if (key !== undefined) this.keys.push(key);
  }

  async #issue(name: string): Promise<IssuedKey | undefined> {
    const { label } = this.customer;
    const key = await personalPublicKeyOf(personalSecretOf(this.#runtime.random(personalSecretBytes)));
    const issue = { sureMs: Infinity };
    for (const earlier of this.#keysOf(name)) earlier.replacements.push(issue);
    const isJob = !people.includes(name);
    const result = await this.#carryOut({ verb: 'userAdd', users: [{ name, key }], isJob, replace: true }, issue);
    if (result === undefined) return undefined;

    const [added] = verbResults.userAdd.parse(result).added;
    if (added?.check !== personalCheckOf(secret, label, key))
      this.#cluster.checker.report('keysKept', `the office would refuse the new key of ${name}`);
    return { name, access: accessOf(personalAccessIdOf(label, key)), issue, replacements: [], removals: [] };
  }

  async #remove(name: string): Promise<void> {
    const removal = { sureMs: Infinity };
    for (const key of this.#keysOf(name)) key.removals.push(removal);
    await this.#carryOut({ verb: 'userRemove', names: [name] }, removal);
  }

  async #flipSwitch(): Promise<void> {
    const { switches } = this.customer;
    const isRequired = switches.at(-1)?.isRequired !== true;
    const change = { isRequired, sureMs: Infinity };
    switches.push(change);
    await this.#carryOut({ verb: 'userRequire', isRequired }, change);
  }

  #keysOf(name: string): IssuedKey[] {
    return this.keys.filter((key) => key.name === name);
  }

  /** Repeats a request until it is answered. The result is undefined if the ledger version is too low for it. */
  async #carryOut(request: AdminRequest, change: Change): Promise<object | undefined> {
    const { world, checker, logger } = this.#cluster;
    const endMs = world.nowMs + patienceMs;
    for (;;) {
      try {
        const result = await this.#send(request);
        logger.info('an administrator has an answer', { label: this.customer.label, request });
        if (!this.mayLoseChanges) change.sureMs = world.nowMs;
        return result;
      } catch (error) {
        if (!isLicError(error) || world.nowMs > endMs) throw error;
        if (error.details['reason'] === 'LEDGER_VERSION') {
          checker.onVersionTooLow(this.customer);
          return undefined;
        }
        await this.#cluster.pass(this.#random.between(1_000, retryMsMax));
      }
    }
  }

  async #send(request: AdminRequest): Promise<object> {
    const { label, access } = this.customer;
    const transports = [this.#cluster.balancers.transport(label)];
    const address = `mem://${this.#random.pick(balancerNames)}:1`;
    await using connection = await connectTo(address, { runtime: this.#runtime, vendorKey, access, transports });
    return (await connection.admin(request, adminSecret)).result;
  }
}
