import { createHash, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Client, createClient } from '@lic/client';
import { launchChromium } from '@lic/support/chromium';
import { HostingCluster, loopbackLookup } from '@lic/support/hosting-cluster';
import { sh } from '@lic/support/shell';
import { tls } from '@lic/transport-tcp';
import type { Browser } from 'playwright-core';
import { ConsoleTab } from './console-tab.ts';

export const renewUrl = 'https://shop.acme.example/renew';

const features = [
  { name: 'render', version: '1', count: 2, leaseSeconds: 60 },
  { name: 'viewer', version: '1', count: 10, leaseSeconds: 60 },
];

/** What a hosted sale has yielded. */
export interface Customer {
  readonly key: string;
  readonly adminSecret: string;
  readonly label: string;
  readonly consoleUrl: string;
}

/** A vendor's two hosting processes with a wildcard certificate, on PostgreSQL behind HAProxy, and a browser. */
export class HostedSite implements AsyncDisposable {
  readonly cluster: HostingCluster;
  readonly #browser: Browser;
  readonly #clients: Client[] = [];

  private constructor(cluster: HostingCluster, browser: Browser) {
    this.cluster = cluster;
    this.#browser = browser;
  }

  static async start(): Promise<HostedSite> {
    const cluster = await HostingCluster.prepare({ features, renewUrl });
    try {
      const { directory } = cluster.vendor;
      const trustedKey = await writeCertificate(directory.path);
      await cluster.serve('--tls-cert', directory.at('cert.pem'), '--tls-key', directory.at('key.pem'));
      return new HostedSite(cluster, await launchChromium({ trustedKey }));
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  async sell(name: string, term: string): Promise<Customer> {
    const { consoleUrl, ...sale } = await this.cluster.vendor.sellWithAdmin(name, term);
    if (consoleUrl === undefined) throw new Error('The sale has no address for the console.');
    return { ...sale, consoleUrl };
  }

  async open(url: string, { hasFakeClock = false } = {}): Promise<ConsoleTab> {
    const context = await this.#browser.newContext({ timezoneId: 'Europe/Berlin' });
    context.setDefaultTimeout(45_000);
    if (hasFakeClock) await context.clock.install();
    const tab = new ConsoleTab(await context.newPage());
    await tab.page.goto(url);
    return tab;
  }

  async enterSecret(tab: ConsoleTab, secret: string): Promise<void> {
    await tab.page.getByLabel("Administrator's secret").fill(secret);
    await tab.button('Sign in').click();
  }

  async signIn({ consoleUrl, adminSecret }: Customer, options?: { hasFakeClock: boolean }): Promise<ConsoleTab> {
    const tab = await this.open(consoleUrl, options);
    await this.enterSecret(tab, adminSecret);
    await tab.loaded();
    return tab;
  }

  /** The product of a user who has entered the customer's key, or a personal one. */
  async client({ key }: Pick<Customer, 'key'>, user: string): Promise<Client> {
    const { vendor } = this.cluster;
    const { addresses, access } = await vendor.redeem(key);
    const client = createClient({
      servers: addresses,
      access,
      vendorKey: vendor.vendorKey,
      transports: [tls({ lookup: loopbackLookup })],
      identity: { user, host: `${user}-ws` },
      controlWaitMs: 90_000,
    });
    this.#clients.push(client);
    return client;
  }

  /** One series of the metrics, for each process that runs. */
  metric(series: string): Promise<number[]> {
    const running = this.cluster.processes.filter(({ child }) => child.isRunning);
    return Promise.all(running.map((one) => one.metric(series)));
  }

  async total(series: string): Promise<number> {
    return (await this.metric(series)).reduce((sum, value) => sum + value);
  }

  /** Saves a screenshot if `LIC_PICTURES` names a directory. */
  async picture(tab: ConsoleTab, name: string): Promise<void> {
    const directory = process.env.LIC_PICTURES;
    if (directory !== undefined) await tab.page.screenshot({ path: join(directory, `${name}.png`), fullPage: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#browser.close(), ...this.#clients.map((client) => client.close())]);
    await this.cluster[Symbol.asyncDispose]();
  }
}

/** Writes `cert.pem` and `key.pem` for all labels, from a test CA. Returns the hash of the certificate's key. */
export async function writeCertificate(directory: string): Promise<string> {
  const request = 'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90';
  await sh(
    `${request} -keyout ca.key -out ca.pem -subj /CN=test-ca
     ${request} -keyout key.pem -out cert.pem -subj /CN=seats -CA ca.pem -CAkey ca.key \\
       -addext 'subjectAltName=DNS:*.seats1.test' -addext basicConstraints=CA:false
     chmod 600 key.pem`,
    directory,
  );
  const { publicKey } = new X509Certificate(await readFile(join(directory, 'cert.pem')));
  return createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest('base64');
}
