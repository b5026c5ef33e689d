import { type CheckoutOptions, type Client, isDenialError } from '@lic/client';
import { errorCode } from '@lic/interfaces';
import { sleep, until } from '@lic/support/waiting';

/** Options of a {@link Load}. */
export interface LoadOptions {
  /** How long each operation holds its seat. Default: not at all. */
  readonly holdMs?: number;
  readonly checkout?: CheckoutOptions;
}

/** The rate of all clients together. Tests check progress, not throughput. */
const operationsPerSecondMax = 40;

/** Takes and returns seats of `merge` until it is stopped or its clients close, and counts the outcomes. */
export class Load {
  operations = 0;
  /** The most seats that clients believed to hold simultaneously. */
  atOnceMax = 0;
  readonly denials: string[] = [];
  readonly errors: string[] = [];
  #atOnce = 0;
  #isOver = false;
  readonly #options: LoadOptions;
  readonly #loops: readonly Promise<void>[];

  constructor(clients: readonly Client[], options: LoadOptions = {}) {
    this.#options = options;
    const pauseMs = (1_000 * clients.length) / operationsPerSecondMax;
    this.#loops = clients.map((client) => this.#run(client, pauseMs));
  }

  /** Waits for this many further operations. */
  async completes(operations: number): Promise<void> {
    const wanted = this.operations + operations;
    await until('operations go on', async () => (this.operations >= wanted ? true : undefined));
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
  }

  async #run(client: Client, pauseMs: number): Promise<void> {
    while (!this.#isOver) {
      try {
        await client.withLicense('merge', () => this.#operate(), this.#options.checkout);
        await sleep(pauseMs);
      } catch (error) {
        if (errorCode(error) === 'CLOSED') return;
        if (isDenialError(error)) this.denials.push(error.code);
        else this.errors.push(errorCode(error));
      }
    }
  }

  async #operate(): Promise<void> {
    this.#atOnce++;
    this.atOnceMax = Math.max(this.atOnceMax, this.#atOnce);
    const { holdMs } = this.#options;
    if (holdMs !== undefined) await sleep(holdMs);
    this.#atOnce--;
    this.operations++;
  }
}
