import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Client, createClient } from '@lic/client';
import { readSigningKey } from '@lic/common/src/keys/signing-key.ts';
import { askAdmin } from '@lic/common/src/remote/requests.ts';
import { resolveAccess, resolveServers } from '@lic/common/src/remote/server-list.ts';
import { type AdminRole, type License, type LicenseFeature, parseLicense, parseTerms, splitLicenses } from '@lic/core';
import { adminKeyOf, signLicenseWith } from '@lic/core/internal';
import type { AdminRequest } from '@lic/protocol';
import { triadPaths } from '@lic/setup/src/triad/triad-license.ts';
import { launchChromium } from '@lic/support/chromium';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { tcp } from '@lic/transport-tcp';
import type { Browser, BrowserContextOptions } from 'playwright-core';
import { ConsoleTab } from './console-tab.ts';

/** A customer's site: three real servers, products that hold seats, and a browser. */
export class Site implements AsyncDisposable {
  readonly triad: TriadUnderTest;
  readonly #browser: Browser;
  readonly #clients: Client[] = [];

  private constructor(triad: TriadUnderTest, browser: Browser) {
    this.triad = triad;
    this.#browser = browser;
  }

  static start(...triad: Parameters<typeof TriadUnderTest.start>): Promise<Site> {
    return Site.#withBrowser(() => TriadUnderTest.start(...triad));
  }

  /**
   * The site of `lic triad --demo`. `triad.token` signs in as the administrator olga. The small site has the same
   * features and cases, and its holders keep their seats.
   */
  static demo(size: 'small' | 'full' = 'small', settings: readonly string[] = []): Promise<Site> {
    return Site.#withBrowser(() => TriadUnderTest.startDemo(size, ['failback=sticky', ...settings]));
  }

  static async #withBrowser(start: () => Promise<TriadUnderTest>): Promise<Site> {
    const browser = await launchChromium();
    try {
      return new Site(await start(), browser);
    } catch (error) {
      await browser.close();
      throw error;
    }
  }

  /** The address of the console at a server. */
  urlOf(rank: number): string {
    const [address = ''] = [...this.triad.addresses('ws', rank), ...this.triad.addresses('wss', rank)];
    return `${address.replace('ws', 'http')}/`;
  }

  /** Opens a tab that shares nothing with the others. */
  async open(url = this.urlOf(1), options: BrowserContextOptions = {}): Promise<ConsoleTab> {
    const context = await this.#browser.newContext({ timezoneId: 'Europe/Berlin', ...options });
    context.setDefaultTimeout(60_000);
    const tab = new ConsoleTab(await context.newPage());
    await tab.page.goto(url);
    return tab;
  }

  client(user: string, host = `${user}-ws`, project?: string): Client {
    const { vendorKey } = this.triad;
    const client = createClient({
      servers: this.triad.addresses('tcp'),
      transports: [tcp()],
      vendorKey,
      identity: { user, host, project },
    });
    this.#clients.push(client);
    return client;
  }

  async admin(request: AdminRequest): Promise<Readonly<Record<string, unknown>>> {
    const options = { dir: this.triad.triadPath };
    return (await askAdmin(await resolveServers(options), await resolveAccess(options), request)).result;
  }

  /** Returns the secret. */
  async addAdministrator(name: string, role: AdminRole): Promise<string> {
    const secret = randomBytes(32).toString('base64url');
    await this.admin({ verb: 'adminAdd', name, role, key: (await adminKeyOf(secret)).publicKey });
    return secret;
  }

  /** The features of the license that the site began with. */
  async features(): Promise<readonly LicenseFeature[]> {
    return (await this.#firstLicense()).features;
  }

  /** The text of the active policy. The demo's ends with the rules of a feature, so that tests can append others. */
  async policy(): Promise<string> {
    return String((await this.admin({ verb: 'policyShow' }))['text']);
  }

  async #firstLicense(): Promise<License> {
    return parseLicense(splitLicenses(await readFile(triadPaths(this.triad.triadPath).license, 'utf8'))[0]);
  }

  /** Signs another license for these servers, and returns the path of its file. */
  async signLicense(id: string, features: readonly object[], supersedes?: readonly string[]): Promise<string> {
    const paths = triadPaths(this.triad.triadPath);
    const { vendor, servers, licensee } = await this.#firstLicense();
    const terms = parseTerms({
      vendor,
      servers,
      licensee,
      features,
      ...(supersedes && { supersedes }),
    });
    const path = join(this.triad.directory, `${id}.lic`);
    await writeFile(
      path,
      await signLicenseWith(await readSigningKey(paths.vendorKey), { terms, id, issuedAt: new Date().toISOString() }),
    );
    return path;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled([this.#browser.close(), ...this.#clients.map((client) => client.close())]);
    await this.triad[Symbol.asyncDispose]();
  }
}
