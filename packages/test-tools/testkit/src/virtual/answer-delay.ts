import { createVirtualWorld, type SeededRandom, type VirtualWorld } from '@lic/runtime/internal/virtual';

type AsyncMethod = (...args: never[]) => Promise<unknown>;
type World = Pick<VirtualWorld, 'random' | 'settle'> & { schedule(delayMs: number, run: () => void): unknown };
type TestHook = (check: () => void) => void;

/** A read is never slower than a write, so it tends to overtake a write that nobody has awaited. */
const iterations = { read: { min: 1, max: 2 }, write: { min: 2, max: 4 } };

/**
 * Makes fakes answer late, so that a missing `await` shows. A call takes effect after a seeded number of event-loop
 * iterations. It takes no virtual time, and also ends while the world is not running.
 */
export class AnswerDelay {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #pendingWrites: string[] = [];

  /** `onTestFinished` is the test runner's hook. The test fails if it ends while a write is pending. */
  constructor(world: World, onTestFinished: TestHook) {
    this.#world = world;
    this.#random = world.random.fork('answer-delay');
    onTestFinished(() => {
      if (this.#pendingWrites.length === 0) return;
      throw new Error(
        `The test has ended with pending writes: ${this.#pendingWrites.join(', ')}. Is an await missing?`,
      );
    });
  }

  /** For a test that runs no virtual world. */
  static withoutWorld(onTestFinished: TestHook, seed = 1): AnswerDelay {
    const world = createVirtualWorld({ seed });
    return new AnswerDelay({ ...world, schedule: () => {} }, onTestFinished);
  }

  /** Delays these methods of the fake in place, so that its calls to itself are late too. */
  reads<Name extends string>(fake: NoInfer<Record<Name, AsyncMethod>>, ...names: Name[]): void {
    for (const name of names) precede<Name>(fake, name, () => this.wait());
  }

  /** Like {@link reads}, for the methods that must have taken effect when the test ends. */
  writes<Name extends string>(fake: NoInfer<Record<Name, AsyncMethod>>, ...names: Name[]): void {
    for (const name of names) precede<Name>(fake, name, () => this.#whilePending(name, this.wait('write')));
  }

  /** Adds only the check for pending writes, to methods that answer late by their own means. */
  watches<Name extends string>(fake: NoInfer<Record<Name, AsyncMethod>>, ...names: Name[]): void {
    for (const name of names) {
      const method: AsyncMethod = fake[name];
      const watched: AsyncMethod = (...args) => this.#whilePending(name, method.apply(fake, args));
      Object.assign(fake, { [name]: watched });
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

  async #whilePending<Result>(name: string, write: Promise<Result>): Promise<Result> {
    this.#pendingWrites.push(name);
    try {
      return await write;
    } finally {
      this.#pendingWrites.splice(this.#pendingWrites.indexOf(name), 1);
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
