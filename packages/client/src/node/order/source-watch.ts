import { LicError, type Runtime, type Timer } from '@lic/interfaces';
import { type Health, type HealthState, healthOf, unavailableHealth } from '../../health.ts';
import type { AbortOptions } from '../../options/options.ts';
import { type Seats, type Source, withStop } from '../sources/source.ts';
import type { SourceRequest } from './source-search.ts';

/** The pause between two checks of the sources, ms. */
const checkEveryMs = 5_000;
/** Only one of this many checks may ask the vendor's service. */
const checksPerRefresh = 12;

/** The state of a client is the first of these that one of its sources has. */
const bestFirst: readonly HealthState[] = ['available', 'reconnecting', 'connecting'];

/** Takes a call through the sources, and enters their errors in `failures`. Throws if none serves it. */
type Search = (request: SourceRequest<Seats, void>, failures?: Map<Source, LicError>) => Promise<unknown>;

/** The health of a client with several sources. It checks them in the background, as files may come and go. */
export class SourceWatch {
  readonly #runtime: Runtime;
  readonly #search: Search;
  /** How to read the health of each usable local license, and of each source's servers. */
  readonly #readers = new Map<Source, () => Health>();
  /** Why no source was usable in the last check. */
  #error: Health['error'];
  #phase: 'idle' | 'watching' | 'stopped' = 'idle';
  #timer: Timer | undefined;

  constructor(runtime: Runtime, search: Search) {
    this.#runtime = runtime;
    this.#search = search;
  }

  health(): Health {
    this.#start();
    const all = [...this.#readers.values()].map((read) => read());
    const [best] = bestFirst.flatMap((state) => all.filter((health) => health.state === state));
    const error = this.#error ?? all[0]?.error;
    return best ?? (error === undefined ? healthOf('connecting') : healthOf('unavailable', { error }));
  }

  async connect(options: AbortOptions): Promise<void> {
    this.#start();
    const call = async (seats: Seats, source: Source): Promise<void> => {
      await withStop(options, seats.stop, (how) => seats.client.connect(how));
      this.#note(seats, source);
    };
    await this.#search({ call, signal: options.signal });
  }

  stop(): void {
    this.#phase = 'stopped';
    this.#timer?.cancel();
  }

  #start(): void {
    if (this.#phase !== 'idle') return;
    this.#phase = 'watching';
    this.#schedule(0, 0);
  }

  #schedule(afterMs: number, count: number): void {
    if (this.#phase === 'stopped') return;
    const run = (): void => void this.#check(count).then(() => this.#schedule(checkEveryMs, count + 1));
    this.#timer = this.#runtime.setTimer(afterMs, run, { keepAlive: false });
  }

  async #check(count: number): Promise<void> {
    const gone = new Set(this.#readers.keys());
    const failures = new Map<Source, LicError>();
    const call = async (seats: Seats, source: Source): Promise<void> => {
      // A pending connect to servers would keep the process alive, and their client watches them anyway.
      if (source.servers === undefined) await seats.client.connect();
      gone.delete(source.secondTryOf ?? source);
      const { error } = this.#note(seats, source);
      if (error !== undefined) throw new LicError(error.code, error.message, { details: error.details });
    };
    try {
      await this.#search({ call, wants: 'all', isPoll: count % checksPerRefresh !== 0 }, failures);
      this.#error = undefined;
    } catch (error) {
      this.#error = unavailableHealth(error).error;
    }
    // The search passes over servers that have had a recent outage, but they are still among the sources.
    for (const source of gone) if (source.servers === undefined || !failures.has(source)) this.#readers.delete(source);
  }

  #note({ client }: Seats, source: Source): Health {
    const read = (): Health => client.health?.() ?? healthOf('available');
    this.#readers.set(source.secondTryOf ?? source, read);
    return read();
  }
}
