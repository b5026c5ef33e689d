import assert from 'node:assert/strict';
import type { License } from '@lic/core';
import type { SeededRandom } from '@lic/testkit';
import type { Sale } from './model/sale.ts';
import { dateOf } from './model/sold.ts';
import { signers, type Vendor } from './vendor.ts';

const hostIdOf = (machine: number): string => `host:m${String(machine).padStart(16, '0')}`;

/** A customer without servers, who may begin with a trial. `studio` has seats, and `cloud` has monthly units. */
export class SingleSeat {
  readonly trace: string[] = [];
  readonly #vendor: Vendor;
  readonly #random: SeededRandom;
  #has: 'nothing' | 'trial' | 'license' = 'nothing';
  #machine = 1;
  #seats = 1;
  #isUncounted = false;

  constructor(vendor: Vendor, random: SeededRandom) {
    this.#vendor = vendor;
    this.#random = random;
  }

  async playMonth(): Promise<void> {
    if (!this.#random.chance(0.04)) return;
    if (this.#has !== 'license') return this.#begin();
    await this.#random.pick([() => this.#update(), () => this.#move(), () => this.#addMachine()])();
  }

  #begin(): Promise<void> {
    this.#has = this.#has === 'nothing' && this.#random.chance(0.3) ? 'trial' : 'license';
    this.#isUncounted = this.#vendor.isUncounted;
    const term = this.#has === 'trial' ? { trial: 30 } : { for: 'permanent' };
    return this.#sell({ products: { studio: 1, cloud: 1 }, hostId: hostIdOf(this.#machine), ...term }, []);
  }

  #update(): Promise<void> {
    this.#isUncounted = this.#vendor.isUncounted;
    return this.#sell({ update: true }, []);
  }

  /** The used units stay behind on the old machine. */
  #move(): Promise<void> {
    return this.#sell({ hostId: hostIdOf(++this.#machine) }, ['inUse']);
  }

  /** Once this is confirmed, all seats are on the new machine. */
  #addMachine(): Promise<void> {
    this.#seats++;
    this.#vendor.tally.count('second machine for a single seat');
    return this.#sell({ add: { studio: 1 }, hostId: hostIdOf(++this.#machine) }, ['ambiguous', 'inUse']);
  }

  async #sell(order: Sale['order'], warnings: readonly string[]): Promise<void> {
    const { clerks, today, tally } = this.#vendor;
    this.trace.push(`${dateOf(today)} single seat: ${JSON.stringify(order)}`);
    const options = { signer: signers[0], confirmed: warnings.length > 0 };
    const { text, plan } = await this.#random.pick(clerks).issue({ ...order, customer: 'solo' }, options);
    assert.deepEqual(
      plan?.concerns?.map(({ kind }) => kind).sort(),
      warnings,
      `The warnings are not: ${warnings.join(', ')}`,
    );
    const { hostId, features } = JSON.parse(text) as License;
    const seats = this.#isUncounted ? 'uncounted' : this.#seats;
    assert.equal(hostId, hostIdOf(this.#machine));
    assert.deepEqual(Object.fromEntries(features.map(({ name, count }) => [name, count])), {
      compare: seats,
      merge: seats,
      render: 100,
    });
    assert.equal(
      plan?.notes.some((note) => note.includes('Only one process')),
      seats === 1,
      'The note on a second window is missing or needless',
    );
    tally.count(
      seats === 1 && 'single seat for one process',
      this.#isUncounted && 'single seat for any number of processes',
    );
  }
}
