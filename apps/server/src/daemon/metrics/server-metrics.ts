import type { Runtime } from '@lic/interfaces';
import { writeFamilies } from '@lic/metrics';
import { inSlices } from '@lic/overload';
import { type ServerMeter, type ServerReadings, SharedWork } from '@lic/server-app';
import { machineFamilies, readMachine } from './machine-families.ts';
import { RequestCounts, requestFamilies } from './request-counts.ts';
import { serverFamilies } from './server-families.ts';
import { Timings, timingFamilies } from './timings.ts';

/** The text is generated at most this often, however many scrapers ask for it. */
const scrapePauseMs = 1_000;
/** Event-loop delay is sampled only for a while after a scrape, so that an unmonitored server is not woken. */
const sampling = { everyMs: 100, forMs: 10 * 60_000 } as const;

/** The metrics of one server, for Prometheus. They outlast a restart of the server within its process. */
export class ServerMetrics implements ServerMeter {
  readonly #runtime: Runtime;
  readonly #scrapes: SharedWork<string>;
  readonly #requests = new RequestCounts();
  readonly #timings = new Timings();
  /** Undefined while nothing is sampled. */
  #samplesUntilMs: number | undefined;

  constructor(
    runtime: Runtime,
    dataDirectory: string,
    read: () => Promise<ServerReadings>,
    droppedLogLines: () => number = () => 0,
  ) {
    this.#runtime = runtime;
    this.#scrapes = new SharedWork(runtime, scrapePauseMs, async () =>
      [
        await inSlices(runtime, writeFamilies(serverFamilies, await read())),
        await inSlices(runtime, writeFamilies(requestFamilies, this.#requests)),
        await inSlices(runtime, writeFamilies(timingFamilies, this.#timings)),
        await inSlices(runtime, writeFamilies(machineFamilies, await readMachine(dataDirectory, droppedLogLines()))),
      ].join(''),
    );
  }

  /** The answer to a scrape. */
  text(): Promise<string> {
    if (this.#samplesUntilMs === undefined) this.#sampleDelay();
    this.#samplesUntilMs = this.#runtime.monotonic() + sampling.forMs;
    return this.#scrapes.next();
  }

  committed(durationMs: number): void {
    this.#timings.commits.observe(durationMs / 1000);
  }

  granted(): void {
    this.#requests.granted++;
  }

  denied(feature: string | undefined, code: string): void {
    this.#requests.deny(feature, code);
  }

  tookControl(reason: string, gapMs: number | undefined): void {
    if (gapMs === undefined) return;
    const isPlanned = reason !== 'failover' && reason !== 'election';
    this.#timings[isPlanned ? 'handovers' : 'failovers'].observe(gapMs / 1000);
  }

  #sampleDelay(): void {
    const dueMs = this.#runtime.monotonic() + sampling.everyMs;
    const sample = (): void => {
      const nowMs = this.#runtime.monotonic();
      this.#timings.delays.observe(Math.max(0, nowMs - dueMs) / 1000);
      if (nowMs < (this.#samplesUntilMs ?? 0)) this.#sampleDelay();
      else this.#samplesUntilMs = undefined;
    };
    this.#runtime.setTimer(sampling.everyMs, sample, { keepAlive: false });
  }
}
