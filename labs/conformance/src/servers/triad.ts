import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connectTo } from '@lic/client';
import { joinLicenses, type LicenseFeature, parseLicense, signLicense } from '@lic/core';
import { slowProfile } from '@lic/support/patient-profile';
import { runLic } from '@lic/support/run-lic';
import { adminTokenPath } from '@lic/support/triad-status';
import { type ServersOptions, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { type Administrator, featuresOf, type NamedTerms, Servers, type Target } from './servers.ts';
import { nextKey, rsaKey, type SigningKey, strangersKey } from './vendor-keys.ts';

/**
 * `shared`: scenarios run simultaneously and leave the servers alone. Clients learn no address from these servers, so a
 * gate can't be bypassed. `exclusive`: one scenario at a time, which may kill servers and load licenses.
 */
export type TriadKind = 'shared' | 'exclusive';

/** Two data centers, by the names of their servers. */
const sites = { first: ['primary', 'secondary-1'], second: 'secondary-2' } as const;

/** Three real servers over TLS, and what their administrator and their vendor can do. */
export class Triad extends Servers implements AsyncDisposable {
  /** The text of the license that the servers have started with. */
  readonly license: string;
  readonly licenseId = 'lic-test';
  readonly #servers: TriadUnderTest;
  readonly #trusted: readonly string[];
  #paused: number | undefined;
  #hasOtherLicense = false;
  /** Whether the second site is an instance by itself. The administrator then asks only that site. */
  #isSplit = false;

  private constructor(servers: TriadUnderTest, otherKeys: readonly string[]) {
    super();
    this.#servers = servers;
    this.#trusted = [servers.vendorKey, ...otherKeys];
    this.license = readFileSync(join(servers.triadPath, 'license.json'), 'utf8');
  }

  /** Starts the servers, and applies the features' rules as their policy. `lic` is the path of the servers' command. */
  static async start(kind: TriadKind, terms: readonly NamedTerms[], lic: string): Promise<Triad> {
    const otherKeys = kind === 'exclusive' ? [nextKey, strangersKey, await rsaKey()].map((key) => key.publicKey) : [];
    const features = featuresOf(terms);
    const triad = new Triad(
      await TriadUnderTest.startServers({
        features,
        commandOf: () => [process.execPath, lic],
        ...setUp(kind, otherKeys),
      }),
      otherKeys,
    );
    try {
      await triad.applyPolicy(terms);
      return triad;
    } catch (error) {
      await triad[Symbol.asyncDispose]();
      throw error;
    }
  }

  get addresses(): readonly string[] {
    return this.#servers.addresses('tls');
  }

  get vendorKeys(): readonly string[] {
    return [this.#servers.vendorKey];
  }

  behind(gates: readonly { readonly address: string }[]): Target {
    return { addresses: gates.map(({ address }) => address), vendorKeys: this.vendorKeys };
  }

  /** `kill -9` of the leader. */
  async killLeader(): Promise<void> {
    await this.#servers.stopServer((await this.leader()) + 1, 'SIGKILL');
  }

  /** Stops the leader's process. Its connections stay open, and its port accepts new ones. */
  async freezeLeader(): Promise<void> {
    this.#paused = (await this.leader()) + 1;
    this.#servers.pauseServer(this.#paused);
    this.disconnect();
  }

  /** Moves control to another server. */
  async handOver(): Promise<void> {
    await this.admin({ verb: 'transfer' });
  }

  /** Kills the first two servers, and recovers the third. */
  async loseFirstSite(): Promise<void> {
    await this.#servers.agreed();
    await Promise.all(sites.first.map((name) => this.#servers.stopServer(name, 'SIGKILL')));
    this.#isSplit = true;
    this.disconnect();
    await this.admin({ verb: 'recover' });
  }

  /** Starts the first two servers on their stale data, and waits until their leader has met the third. */
  async bootFirstSite(): Promise<void> {
    for (const name of sites.first) this.#servers.startServer(name);
    await this.until('the second site reports another instance', (status) =>
      status.noticeDetails.some(({ code }) => code === 'OTHER_INSTANCE'),
    );
  }

  /** Kills the third server and starts it again, so that its clients ask the other servers meanwhile. */
  async restartSecondSite(): Promise<void> {
    await this.#servers.stopServer(sites.second, 'SIGKILL');
    this.#servers.startServer(sites.second);
  }

  /** Rejoins the first two servers to the third, and waits until all take part. */
  async rejoinFirstSite(): Promise<void> {
    for (const name of sites.first) {
      const command = ['repair', name, '--join', sites.second, '--yes', '--dir', this.#servers.triadPath];
      await until(`${name} rejoins`, async () => (await runLic(command)).code === 0);
    }
    await this.#servers.healthyLeader();
    this.#isSplit = false;
  }

  /** Signs a license for these servers. By default it has the first license's features and key. */
  sign(id: string, changes: { features?: LicenseFeature[]; key?: SigningKey }): Promise<string> {
    const { vendor, licensee, servers, features, issuedAt } = parseLicense(this.license);
    const firstKey = readFileSync(join(this.#servers.triadPath, 'vendor/vendor.key'), 'utf8');
    const terms = { vendor, licensee, servers, features: changes.features ?? features };
    return signLicense({ terms, id, issuedAt, privateKeyPem: changes.key?.privateKeyPem ?? firstKey });
  }

  /** Loads licenses in place of the active ones. */
  async load(...licenses: readonly string[]): Promise<void> {
    this.#hasOtherLicense = true;
    await this.admin({ verb: 'reload', license: joinLicenses(licenses) });
  }

  /** Undoes what a scenario has done to the servers, and waits until all take part. */
  async restore(): Promise<void> {
    this.#resume();
    for (const { rank } of this.#servers.servers) if (!this.#servers.isUp(rank)) this.#servers.startServer(rank);
    await this.until('all servers take part', ({ open, degraded }) => open && !degraded);
    if (this.#hasOtherLicense) await this.load(this.license);
    this.#hasOtherLicense = false;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.disconnect();
    await this.#servers[Symbol.asyncDispose]();
  }

  #resume(): void {
    if (this.#paused !== undefined) this.#servers.resumeServer(this.#paused);
    this.#paused = undefined;
  }

  protected get route() {
    return { servers: this.addresses, vendorKey: this.#trusted };
  }

  protected async connect(): Promise<Administrator> {
    const servers = this.#servers.servers.filter(({ name }) => !this.#isSplit || name === sites.second);
    const { name = '' } = servers.find(({ rank }) => rank !== this.#paused && this.#servers.isUp(rank)) ?? {};
    const token = readFileSync(adminTokenPath(this.#servers.dataOf(name)), 'utf8').trim();
    const [address = ''] = this.#servers.addresses('tls', name);
    return { token, connection: await connectTo(address, { transports: [tls()], vendorKey: this.#trusted }) };
  }
}

function setUp(kind: TriadKind, otherKeys: readonly string[]): Partial<ServersOptions> {
  // Scenarios with their own servers freeze the leader, and wait for the election timeout.
  const settings = { failback: 'sticky', profile: 'lan' };
  // On a busy machine the margin keeps a seat with a short lease, and the profile keeps the leader. It also keeps
  // clients from repeating a request before a second has passed.
  if (kind === 'shared')
    return { scheme: 'wss', hiddenScheme: 'tls', settings: { ...settings, margin: '4s', profile: slowProfile } };
  return { scheme: 'tls', settings: { ...settings, vendorKey: ['../vendor/vendor.pub', ...otherKeys] } };
}
