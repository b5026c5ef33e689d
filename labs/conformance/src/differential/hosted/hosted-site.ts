import { mkdtemp } from 'node:fs/promises';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { type Hosting, type HostingOptions, openDirectoryStorage, startHosting } from '@lic/hosting';
import { type Listener, type Runtime, silentLogger } from '@lic/interfaces';
import { runtime as realRuntime } from '@lic/runtime';
import { tls } from '@lic/transport-tcp';
import { officePulls } from '@lic/vendor-commands/src/hosting/office-pulls.ts';
import type { TlsFake } from '../../servers/tls-fake.ts';
import type { Customer } from '../activation/customer.ts';
import { hosts, listenAsSiteProxy } from '../activation/network.ts';

/** The addresses at which the vendor may host. Only the proxy can look `hidden` up. */
export const hostedAddresses = {
  first: `tls://${hosts.known}:7443`,
  second: `tls://${hosts.known}:7444`,
  hidden: `tls://${hosts.hidden}:7445`,
} as const;

/** Where the seats are served. `own` stands for the customers' own server, which they don't leave again. */
export type Place = keyof typeof hostedAddresses | 'own';

/** All cases show one certificate, since its generation is costly. */
let certificate: ReturnType<typeof makeCertificate> | undefined;

/** A machine whose clocks both follow the story, so that days can pass without a leap. */
function runtimeOf(ann: Customer): Runtime {
  const aheadAtStartMs = ann.aheadMs;
  return {
    now: () => ann.nowMs(),
    monotonic: () => realRuntime.monotonic() + ann.aheadMs - aheadAtStartMs,
    setTimer: (delayMs, callback, options) => realRuntime.setTimer(delayMs, callback, options),
    random: (byteCount) => realRuntime.random(byteCount),
  };
}

/** The vendor's real hosting process on a directory, and the proxy of the user's site. */
export class HostedSite implements AsyncDisposable {
  place: Place = 'first';
  isUp = true;
  /** How many connections the proxy has got. */
  proxied = 0;
  ownServer: TlsFake | undefined;
  readonly #ann: Customer;
  readonly #options: HostingOptions;
  #hosting: Hosting;
  #listener: Listener | undefined;
  #proxy: AsyncDisposable | undefined;

  private constructor(ann: Customer, options: HostingOptions, hosting: Hosting) {
    this.#ann = ann;
    this.#options = options;
    this.#hosting = hosting;
  }

  static async open(ann: Customer): Promise<HostedSite> {
    const context = { runtime: runtimeOf(ann), logger: silentLogger };
    // The machine's /tmp ends with its namespace.
    const storage = await openDirectoryStorage(await mkdtemp('/tmp/seats-'), context);
    const secret = await ann.site.hostingSecret();
    const options = { ...context, storage, secret, sendPull: officePulls(ann.site.innerUrl, secret) };
    const site = new HostedSite(ann, options, await startHosting(options));
    await site.#listen();
    site.#proxy = await listenAsSiteProxy((tunnelTo) => {
      site.proxied++;
      tunnelTo(hostedAddresses[site.place === 'own' ? 'first' : site.place]);
    });
    return site;
  }

  /** Restarts the process, which then pulls each customer's sale immediately instead of within ten minutes. */
  async restart(): Promise<void> {
    await this.#hosting.stop();
    this.#hosting = await startHosting(this.#options);
  }

  /** Begins or ends an outage, in which the address refuses connections. */
  setUp(isUp: boolean): Promise<void> {
    this.isUp = isUp;
    return this.#listen();
  }

  /**
   * Gives up the old address immediately. A fake can't finish a real move, so the reverse proxy makes the records of
   * `own`.
   */
  async moveTo(place: Place): Promise<void> {
    if (this.place === 'own') return;
    this.place = place;
    await this.#listen();
    if (place !== 'own') return this.#ann.site.hostAt(hostedAddresses[place]);
    this.ownServer = await this.#ann.desk.serve({ licensee: 'Own' });
    const addresses = [this.ownServer.address.replace('127.0.0.1', hosts.known)];
    this.#ann.site.editAnswer = (body) => {
      const { access, ...record } = JSON.parse(body) as { access?: unknown };
      return access === undefined ? body : JSON.stringify({ ...record, addresses });
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#proxy?.[Symbol.asyncDispose]();
    await this.#listener?.close();
    await this.#hosting.stop();
    await this.#options.storage.close();
  }

  async #listen(): Promise<void> {
    await this.#listener?.close();
    this.#listener = undefined;
    if (!this.isUp || this.place === 'own') return;
    certificate ??= makeCertificate([hosts.known], Date.UTC(2020, 0));
    const transport = tls({ tls: { listen: await certificate } })({ runtime: realRuntime, logger: silentLogger });
    const { port } = new URL(hostedAddresses[this.place]);
    this.#listener = await transport.listen(`tls://127.0.0.1:${port}`, {
      onConnection: (connection) => this.#hosting.accept(connection),
    });
  }
}
