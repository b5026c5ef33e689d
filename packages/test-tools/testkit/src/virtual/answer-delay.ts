import type { SeededRandom } from './random.ts';
import type { VirtualWorld } from './virtual-world.ts';

type AsyncMethod = (...args: never[]) => Promise<unknown>;

/** A read is never slower than a write, so it tends to overtake a write that nobody has awaited. */
const iterations = { read: { min: 1, max: 2 }, write: { min: 2, max: 4 } };

/**
 * Makes fakes answer late, so that a missing `await` shows. A call takes effect after a seeded number of event-loop
 * iterations. It takes no virtual time, and also ends while the world is not running.
 */
export class AnswerDelay {
  readonly #world: VirtualWorld;
  readonly #random: SeededRandom;
  readonly #pendingWrites: string[] = [];

  /** `onTestFinished` is the test runner's hook. The test fails if it ends while a write is pending. */
  constructor(world: VirtualWorld, onTestFinished: (check: () => void) => void) {
    this.#world = world;
    this.#random = world.random.fork('answer-delay');
    onTestFinished(() => {
      if (this.#pendingWrites.length === 0) return;
      throw new Error(
        `The test has ended with pending writes: ${this.#pendingWrites.join(', ')}. Is an await missing?`,
      );
    });
  }

  /** Delays these methods of the fake in place, so that its calls to itself are late too. */
  reads<Name extends string>(fake: NoInfer<Record<Name, AsyncMethod>>, ...names: Name[]): void {
    for (const name of names) precede<Name>(fake, name, () => this.wait());
  }

  /** Like {@link reads}, for the methods that must have taken effect when the test ends. */
  writes<Name extends string>(fake: NoInfer<Record<Name, AsyncMethod>>, ...names: Name[]): void {
    for (const name of names) {
      precede<Name>(fake, name, async () => {
        this.#pendingWrites.push(name);
        await this.wait('write');
        this.#pendingWrites.splice(this.#pendingWrites.indexOf(name), 1);
      });
    }
  }

  /** One delay, for a fake that is a plain function. */
  async wait(kind: keyof typeof iterations = 'read'): Promise<void> {
    const { min, max } = iterations[kind];
    for (let left = this.#random.between(min, max); left > 0; left--) {
      // A world runs one event in each iteration, so this event keeps its clock from advancing.
      this.#world.schedule(0, () => {});
      await this.#world.settle();
    }
  }
}

function precede<Name extends string>(fake: Record<Name, AsyncMethod>, name: Name, wait: () => Promise<void>): void {
  const method: AsyncMethod = fake[name];
  const delayed: AsyncMethod = async (...args) => {
    await wait();
    return method.apply(fake, args);
  };
  Object.assign(fake, { [name]: delayed });
}
