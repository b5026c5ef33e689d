import { ledgerVersions } from '@lic/core/internal/ledger';
import {
  type Hosting,
  type HostingHealth,
  type HostingOptions,
  openSharedStorage,
  type SendPull,
  type SharedStore,
  startHosting,
} from '@lic/hosting';
import { errorCode, type Logger } from '@lic/interfaces';
import type { MemoryNetwork, SeenAs, VirtualRuntime, VirtualWorld } from '@lic/testkit';
import { secret } from './office.ts';

export const certificateSha256 = 'c'.repeat(64);
/** The pause after which a service manager repeats a start that has failed, ms. */
const restartMs = 2_000;

interface MachineParts {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly logger: Logger;
  readonly sendPull: SendPull;
  readonly connect: (runtime: VirtualRuntime) => SharedStore;
}

interface StartOptions {
  readonly isRestored?: boolean;
  readonly wallOffsetMs?: number;
}

interface Process {
  readonly hosting: Hosting;
  readonly stop: () => Promise<void>;
}

/** A machine that runs one hosting process after the other. */
export class Machine {
  readonly name: string;
  /** The highest ledger version of the release that is installed. It is changed only while no process runs. */
  ledgerVersionMax: number = ledgerVersions.max;
  /** What the next process does with usage records. */
  usageOptions: Pick<HostingOptions, 'usageKeepDays' | 'usageDailyBytes'> = {};
  /** The runtime of the latest process. */
  runtime: VirtualRuntime;
  readonly #parts: MachineParts;
  #process: Process | undefined;
  #starts = 0;

  constructor(name: string, parts: MachineParts) {
    this.name = name;
    this.#parts = parts;
    this.runtime = parts.world.runtime(name);
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /** Undefined if no process answers. */
  async health(): Promise<HostingHealth | undefined> {
    return this.runtime.isPaused ? undefined : this.#process?.hosting.health();
  }

  /** Carries out a command of the vendor. */
  async maintain(request: object): Promise<unknown> {
    return this.#process?.hosting.maintain(request);
  }

  /** The value of a series of the process's metrics. */
  async metric(series: string): Promise<number> {
    const lines = (await this.#process?.hosting.metrics())?.split('\n');
    return Number(lines?.find((line) => line.startsWith(`${series} `))?.slice(series.length));
  }

  /** Starts a process, and tries again for as long as the database fails. */
  async start(options: StartOptions = {}): Promise<void> {
    while (this.#process === undefined) {
      try {
        this.#process = await this.#startOnce(options);
      } catch (error) {
        this.kill();
        if (errorCode(error) !== 'STORE_FAILED') throw error;
        await new Promise<void>((resolve) => this.#parts.world.schedule(restartMs, resolve));
      }
    }
  }

  /** Stops the process as SIGTERM does. */
  async stop(): Promise<void> {
    await this.#process?.stop();
    this.kill('orderly');
  }

  kill(seenAs: SeenAs = 'reset'): void {
    this.#process = undefined;
    this.runtime.kill();
    this.#parts.network.killHost(this.name, { seenAs });
  }

  async #startOnce({ isRestored = false, wallOffsetMs = 0 }: StartOptions): Promise<Process> {
    const { world, network, connect, sendPull } = this.#parts;
    const { name, ledgerVersionMax } = this;
    const runtime = world.runtime(`${name}/${++this.#starts}`, { wallOffsetMs });
    this.runtime = runtime;
    const context = { runtime, logger: this.#parts.logger.child({ process: runtime.name }) };
    const storage = await openSharedStorage(connect(runtime), { ...context, isRestored, ledgerVersionMax });
    const hosting = await startHosting({ ...context, ...this.usageOptions, storage, secret, sendPull });
    const listener = await network
      .transport(name)(context)
      .listen(`mem://${name}:1`, {
        onConnection: (connection) => hosting.accept(Object.assign(connection, { certificateSha256 })),
      });
    async function stop(): Promise<void> {
      await listener.close();
      await hosting.stop();
      await storage.close();
    }
    return { hosting, stop };
  }
}
