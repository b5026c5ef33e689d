import { type HostingOptions, type HostingStorage, startHosting } from '@lic/hosting';
import { startCustomerServer } from '@lic/hosting/internal';
import { memoryStorage } from '@lic/hosting/internal/testing';
import type { SeenAs, VirtualRuntime } from '@lic/testkit';
import { hostingPull, pullTokenOf } from '@lic/vendor/internal/hosting';
import { hostedCertificateSha256, hostingHost, type Internet } from './internet.ts';
import type { Timeline } from './timeline.ts';
import type { Vendor } from './vendor.ts';

/** What the outer world consists of. */
export interface Surroundings {
  readonly timeline: Timeline;
  readonly internet: Internet;
  readonly vendor: Vendor;
}

/** The load of a process whose other customers have so many clients that all need a minute to reconnect. */
const crowd = { isOverloaded: false, returnMs: 60_000 };
const startInCrowd: HostingOptions['startServer'] = (options) => startCustomerServer({ ...options, load: crowd });

/** The vendor's real hosting process. Its storage survives a restart. */
export class HostingProcess {
  runtime: VirtualRuntime;
  readonly #surroundings: Surroundings;
  readonly #storage: HostingStorage;
  readonly #isCrowded: boolean;
  #stop: () => Promise<void> = async () => {};
  #starts = 0;

  constructor(surroundings: Surroundings, { isCrowded }: { readonly isCrowded: boolean }) {
    this.#surroundings = surroundings;
    this.#isCrowded = isCrowded;
    this.runtime = surroundings.timeline.world.runtime(hostingHost);
    this.#storage = memoryStorage({ runtime: this.runtime });
  }

  async start(): Promise<void> {
    const { timeline, internet, vendor } = this.#surroundings;
    const runtime = timeline.world.runtime(`${hostingHost}#${++this.#starts}`);
    this.runtime = runtime;
    const context = { runtime, logger: timeline.logger.child({ process: hostingHost }) };
    const secret = await vendor.hostingSecret();
    const post = vendor.connect(runtime, pullTokenOf(secret));
    const hosting = await startHosting({
      ...context,
      secret,
      storage: this.#storage,
      sendPull: async (body, signal) => hostingPull.answer.parse(await post(hostingPull.path, body, signal)),
      ...(this.#isCrowded && { startServer: startInCrowd }),
    });
    const listener = await internet.network
      .transport(hostingHost)(context)
      .listen(`tls://${hostingHost}:443`, {
        onConnection: (connection) =>
          hosting.accept(Object.assign(connection, { certificateSha256: hostedCertificateSha256 })),
      });
    this.#stop = async () => {
      await listener.close();
      await hosting.stop();
    };
  }

  /** Ends the process. Clients see a proper stop only with `orderly`. */
  async stop(seenAs: SeenAs): Promise<void> {
    const { network } = this.#surroundings.internet;
    if (seenAs !== 'orderly') network.killHost(hostingHost, { seenAs });
    // The storage in memory keeps a log locked until its writer has closed it.
    await this.#stop();
    network.killHost(hostingHost, { seenAs });
    this.runtime.kill();
  }
}
