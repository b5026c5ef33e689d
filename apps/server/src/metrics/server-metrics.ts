import type { Runtime } from '@lic/interfaces';
import { inSlices, type ServerMeter, type ServerReadings, SharedWork } from '@lic/server-app';
import { Counter, Histogram, Registry } from 'prom-client';
import { writeFamilies } from './family.ts';
import { machineFamilies, readMachine } from './machine-families.ts';
import { RequestCounts, requestFamilies } from './request-counts.ts';
import { serverFamilies } from './server-families.ts';

/** However many ask, the text is made at most this often, ms. */
const scrapePauseMs = 1_000;
/** The delay of the event loop is sampled this often, and for so long after a scrape: a server that nobody monitors is not woken. */
const sampling = { everyMs: 100, forMs: 10 * 60_000 } as const;
const latencyBuckets = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/** The metrics of one server, for Prometheus. They outlast a restart of the server within its process. */
export class ServerMetrics implements ServerMeter {
  readonly #runtime: Runtime;
  readonly #scrapes: SharedWork<string>;
  readonly #requests = new RequestCounts();
  readonly #registry = new Registry();
  readonly #commits = new Histogram({
    name: 'lic_commit_duration_seconds',
    help: 'Time from proposing a command until it is committed and applied.',
    buckets: latencyBuckets,
    registers: [this.#registry],
  });
  readonly #failovers = new Counter({
    name: 'lic_failovers_total',
    help: 'Times that this server took control unplanned.',
    registers: [this.#registry],
  });
  readonly #takeovers = new Histogram({
    name: 'lic_takeover_duration_seconds',
    help: 'Time from the last message of the previous server in control until this one served: failover, or planned handover.',
    labelNames: ['kind'],
    buckets: [0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60],
    registers: [this.#registry],
  });
  readonly #delays = new Histogram({
    name: 'lic_event_loop_delay_seconds',
    help: 'How late a timer fires, sampled ten times a second while the server is scraped.',
    buckets: latencyBuckets,
    registers: [this.#registry],
  });
  /** Undefined while nothing is sampled. */
  #samplesUntilMs: number | undefined;

  constructor(runtime: Runtime, dataFolder: string, read: () => Promise<ServerReadings>) {
    this.#runtime = runtime;
    // Prometheus sees no increase in a series that begins with 1.
    for (const kind of ['failover', 'handover']) this.#takeovers.zero({ kind });
    this.#scrapes = new SharedWork(runtime, scrapePauseMs, async () =>
      [
        await inSlices(runtime, writeFamilies(serverFamilies, await read())),
        await inSlices(runtime, writeFamilies(requestFamilies, this.#requests)),
        await this.#registry.metrics(),
        await inSlices(runtime, writeFamilies(machineFamilies, await readMachine(dataFolder))),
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
    this.#commits.observe(durationMs / 1000);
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
    if (!isPlanned) this.#failovers.inc();
    this.#takeovers.observe({ kind: isPlanned ? 'handover' : 'failover' }, gapMs / 1000);
  }

  #sampleDelay(): void {
    const dueMs = this.#runtime.monotonic() + sampling.everyMs;
    const sample = (): void => {
      const nowMs = this.#runtime.monotonic();
      this.#delays.observe(Math.max(0, nowMs - dueMs) / 1000);
      if (nowMs < (this.#samplesUntilMs ?? 0)) this.#sampleDelay();
      else this.#samplesUntilMs = undefined;
    };
    this.#runtime.setTimer(sampling.everyMs, sample, { keepAlive: false });
  }
}
