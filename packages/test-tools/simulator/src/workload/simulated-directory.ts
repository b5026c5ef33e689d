import { type Directory, type DirectoryMember, type GroupReading, LicError } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import type { SeededRandom, VirtualRuntime } from '@lic/testkit';

/** The groups, which have the same names in the directory and in policies. */
export const directoryGroups = ['design', 'external'];
/** The users of jobs and of the first products. */
const users = ['ann', ...[1, 2, 3, 4, 5, 6].map((slot) => `user of client-${slot}`)];

/** A directory whose groups change. Its answers may be so slow that they are outdated, or reach a deposed leader. */
export class SimulatedDirectory implements Directory {
  readonly #runtime: VirtualRuntime;
  readonly #random: SeededRandom;
  readonly #groups: Map<string, GroupReading>;

  constructor(runtime: VirtualRuntime, random: SeededRandom) {
    this.#runtime = runtime;
    this.#random = random;
    this.#groups = new Map(directoryGroups.map((name) => [name, generateGroup(random)]));
  }

  /** Gives a group other members, or deletes it. */
  change(random: SeededRandom): void {
    const name = random.pick(directoryGroups);
    if (random.chance(0.05)) this.#groups.delete(name);
    else this.#groups.set(name, generateGroup(random));
  }

  async read(groups: readonly string[]): Promise<readonly GroupReading[]> {
    const readings = groups.map((name): GroupReading => this.#groups.get(name) ?? { kind: 'missing' });
    await sleep(this.#runtime, this.#random.pick([1, 1, 20, 100, 1_200]));
    if (this.#random.chance(0.05)) throw new LicError('DIRECTORY_FAILED', 'The directory does not answer.');
    return readings;
  }
}

function generateGroup(random: SeededRandom): GroupReading {
  const members = users
    .filter(() => random.chance(0.5))
    .map(
      (user): DirectoryMember => ({
        user: random.chance(0.2) ? user.toUpperCase() : user,
        ...(random.chance(0.2) && { through: 'nested' }),
        ...(random.chance(0.15) && { isDisabled: true }),
      }),
    );
  return { kind: 'found', members };
}
