import { type Client, createClient, isDenialError } from '@lic/client';
import { errorCode, errorMessage } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import type { MemoryNetwork, SeededRandom, VirtualRuntime, VirtualWorld } from '@lic/testkit';
import type { HolderChecks } from '../checks/holder-checks.ts';
import type { MeterChecks } from '../checks/meter-checks.ts';
import type { Fail } from '../checks/violation.ts';
import { vendorKeys } from '../cluster/cluster-license.ts';
import type { Plan } from '../simulation/plan.ts';
import { generateHolder } from './identities.ts';

export interface ConsumerParts {
  readonly name: string;
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly plan: Plan;
  readonly random: SeededRandom;
  readonly servers: readonly string[];
  /** A metered feature. */
  readonly feature: string;
  readonly meters: MeterChecks;
  readonly holders: HolderChecks;
  readonly note: (who: string, what: string) => void;
  readonly fail: Fail;
}

/** Denials that a consumer accepts. */
const expectedDenials = new Set([
  'USED_UP',
  'NOT_OPEN_YET',
  'STATE_DIFFERS',
  'UNKNOWN_FEATURE',
  'EXCLUDED',
  'NOT_INCLUDED',
  'COUNT_TOO_HIGH',
]);
/** Errors after which it is unknown whether units were used. */
const unresolvedCodes = new Set(['NO_QUORUM', 'NO_SERVER', 'BUSY', 'TIMEOUT', 'CLOSED', 'REFUSED']);

/** How often each event happens to a consumer, and its longest pause, ms. */
const shares = { death: 0.05, giveUp: 0.1, part: 0.3 } as const;
const thinkMsMax = 600;
const giveUpMsMax = 200;

/** A product that uses up units of a metered feature, and dies now and then. */
export class Consumer {
  readonly #parts: ConsumerParts;
  #lives = 0;
  #isWorking = true;
  #work: Promise<void> = Promise.resolve();

  constructor(parts: ConsumerParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#work = this.#live();
  }

  /** Stops gracefully. */
  async stop(): Promise<void> {
    this.#isWorking = false;
    await this.#work;
  }

  async #live(): Promise<void> {
    const { world, network, servers, random, note, name } = this.#parts;
    while (this.#isWorking) {
      const process = `${name}.${++this.#lives}`;
      const runtime = world.runtime(process);
      const client = createClient({
        servers,
        transports: [network.transport(process)],
        vendorKey: vendorKeys,
        identity: { user: `user of ${name}`, host: process },
        runtime,
      });
      let isAlive = true;
      while (this.#isWorking && isAlive) {
        await sleep(world.runtime(`${name}'s day`), random.float() * thinkMsMax);
        isAlive = await this.#consume(client, runtime);
      }
      if (isAlive) await client.close();
      else {
        note(process, 'dies');
        network.killHost(process, { seenAs: 'reset' });
        runtime.kill();
      }
    }
  }

  /** Returns whether the process is still alive. */
  async #consume(client: Client, runtime: VirtualRuntime): Promise<boolean> {
    const { random, feature, meters, holders, fail, note, name, plan } = this.#parts;
    const count = random.between(1, 4);
    const countMin = random.chance(shares.part) ? 1 : count;
    const giveUp = new AbortController();
    if (random.chance(shares.giveUp)) runtime.setTimer(random.float() * giveUpMsMax, () => giveUp.abort());
    const holder = generateHolder(random, plan.says);
    const asked = client.consume(feature, { ...holder, count, countMin, signal: giveUp.signal });
    if (random.chance(shares.death)) {
      asked.catch(() => undefined);
      meters.unresolved(count);
      return false;
    }
    try {
      const used = await asked;
      note(name, `has used ${used.count} of ${feature}, ${used.left} are left`);
      meters.told(used.count);
      if (used.count > count || used.count < countMin || used.left < 0)
        fail('bug', `${name} asked for ${countMin} to ${count} units, and got ${used.count} with ${used.left} left`);
    } catch (error) {
      const code = errorCode(error);
      note(name, `could not use ${count} of ${feature}: ${code}`);
      if (code === 'UPGRADE_REQUIRED' && holders.wasUpgradePending) return true;
      if (isDenialError(error) ? expectedDenials.has(code) : giveUp.signal.aborted || unresolvedCodes.has(code)) {
        if (!isDenialError(error)) meters.unresolved(count);
      } else fail('bug', `${name} got ${code}, asked to use ${count} of ${feature}: ${errorMessage(error)}`);
    }
    return true;
  }
}
