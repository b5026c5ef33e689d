import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BookingClient, connectTo, createClient, type ServerConnection } from '@lic/client';
import { joinLicenses, type LicenseFeature, parseLicense, signLicense } from '@lic/core';
import type { AdminRequest, StatusReport } from '@lic/protocol';
import { builtRelease } from '@lic/support/build-release';
import type { Release } from '@lic/support/releases';
import { adminTokenPath } from '@lic/support/triad-status';
import { type ServersOptions, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { nextKey, rsaKey, type SigningKey, strangersKey } from './vendor-keys.ts';

/**
 * `shared`: scenarios run at once and leave the servers alone. Clients learn no address from these servers, so a gate
 * can't be bypassed. `exclusive`: one scenario at a time, which may kill servers and load licenses. A release: the same
 * with its servers.
 */
export type TriadKind = 'shared' | 'exclusive' | Release;

/** The terms of a feature, version 12.0 unless they differ, and its rules in the policy. */
export type FeatureTerms = Partial<LicenseFeature> & Pick<LicenseFeature, 'count'> & { readonly policy?: object };

type NamedTerms = FeatureTerms & { readonly name: string };

interface Administrator {
  readonly connection: ServerConnection;
  readonly token: string;
}

/** Three real servers over TLS, and what their administrator and their vendor can do. */
export class Triad implements AsyncDisposable {
  /** The text of the license that the servers have started with. */
  readonly license: string;
  readonly #servers: TriadUnderTest;
  readonly #trusted: readonly string[];
  #administrator: Promise<Administrator> | undefined;
  #paused: number | undefined;
  #hasOtherLicense = false;

  private constructor(servers: TriadUnderTest, otherKeys: readonly string[]) {
    this.#servers = servers;
    this.#trusted = [servers.vendorKey, ...otherKeys];
    this.license = readFileSync(join(servers.triadPath, 'license.json'), 'utf8');
  }

  /** Starts the servers, and applies the features' rules as their policy. */
  static async start(kind: TriadKind, terms: readonly NamedTerms[]): Promise<Triad> {
    const otherKeys = kind === 'exclusive' ? [nextKey, strangersKey, await rsaKey()].map((key) => key.publicKey) : [];
    const features = terms.map(({ policy: _, ...feature }) => ({ version: '12.0', ...feature }));
    const triad = new Triad(
      await TriadUnderTest.startServers({ features, ...(await setUp(kind, otherKeys)) }),
      otherKeys,
    );
    const rules = terms.flatMap(({ name, policy }) => (policy === undefined ? [] : [[name, policy] as const]));
    const text = JSON.stringify({ policy: 1, features: Object.fromEntries(rules) });
    try {
      if (rules.length > 0) await triad.#admin({ verb: 'policyApply', text });
      return triad;
    } catch (error) {
      await triad[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** By rank. */
  get addresses(): readonly string[] {
    return this.#servers.addresses('tls');
  }

  /** The key that has signed {@link Triad.license}. */
  get vendorKeys(): readonly string[] {
    return [this.#servers.vendorKey];
  }

  /** A JavaScript client of another user. */
  colleague(): BookingClient {
    const identity = { user: 'bob', host: 'lab' };
    const access = { servers: this.addresses, transports: [tls()], vendorKey: this.#trusted };
    return createClient({ ...access, identity, controlWaitMs: 60_000 });
  }

  /** The leader's position in {@link Triad.addresses}. */
  async leader(): Promise<number> {
    const { inControl } = await this.#until('a server in control', (status) => status.inControl !== null);
    return (inControl ?? 0) - 1;
  }

  /** Waits until the servers count this many seats of a feature as taken. */
  async untilTaken(feature: string, count: number): Promise<void> {
    const isSo = ({ pools }: StatusReport) => pools.find((pool) => pool.feature === feature)?.inUse === count;
    await this.#until(`the servers count ${count} seats of ${feature} as taken`, isSo);
  }

  /** Waits until this many checkouts of a feature are queued. */
  async untilQueued(feature: string, count: number): Promise<void> {
    const isSo = ({ pools }: StatusReport) => pools.find((pool) => pool.feature === feature)?.queued === count;
    await this.#until(`the servers have ${count} checkouts of ${feature} in their queue`, isSo);
  }

  /** Revokes the grants of a feature. */
  async revoke(feature: string): Promise<void> {
    const idsIn = ({ grants }: StatusReport) => grants.filter((one) => one.feature === feature).map(({ id }) => id);
    const status = await this.#until(`a grant of ${feature}`, (report) => idsIn(report).length > 0);
    await this.#admin({ verb: 'revoke', grants: idsIn(status), reason: 'needed elsewhere' });
  }

  /** `kill -9` of the leader. */
  async killLeader(): Promise<void> {
    await this.#servers.stopServer((await this.leader()) + 1, 'SIGKILL');
  }

  /** Stops the leader's process. Its connections stay open, and its port accepts new ones. */
  async freezeLeader(): Promise<void> {
    this.#paused = (await this.leader()) + 1;
    this.#servers.pauseServer(this.#paused);
    this.#disconnect();
  }

  /** Moves control to another server. */
  async handOver(): Promise<void> {
    await this.#admin({ verb: 'transfer' });
  }

  /** Signs a license for these servers. By default it has the first license's features and key. */
  sign(id: string, changes: { features?: LicenseFeature[]; key?: SigningKey }): Promise<string> {
    const { vendor, licensee, servers, features, issuedAt } = parseLicense(this.license);
    const firstKey = readFileSync(join(this.#servers.triadPath, 'vendor/vendor.key'), 'utf8');
    const terms = { vendor, licensee, servers, features: changes.features ?? features };
    return signLicense({ terms, id, issuedAt, privateKeyPem: changes.key?.privateKeyPem ?? firstKey });
  }

  /** Loads licenses in place of those in force. */
  async load(...licenses: readonly string[]): Promise<void> {
    this.#hasOtherLicense = true;
    await this.#admin({ verb: 'reload', license: joinLicenses(licenses) });
  }

  /** Undoes what a scenario has done to the servers, and waits until all take part. */
  async restore(): Promise<void> {
    this.#resume();
    for (const { rank } of this.#servers.servers) if (!this.#servers.isUp(rank)) this.#servers.startServer(rank);
    await this.#until('all servers take part', ({ open, degraded }) => open && !degraded);
    if (this.#hasOtherLicense) await this.load(this.license);
    this.#hasOtherLicense = false;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#disconnect();
    await this.#servers[Symbol.asyncDispose]();
  }

  #resume(): void {
    if (this.#paused !== undefined) this.#servers.resumeServer(this.#paused);
    this.#paused = undefined;
  }

  #until(what: string, isSo: (status: StatusReport) => boolean): Promise<StatusReport> {
    return until(what, async () => {
      const status = await this.#ask(({ connection, token }) => connection.status({ token }));
      return status.quorum && isSo(status) && status;
    });
  }

  /** Repeats the request until it succeeds, because a busy machine may cause an election at any time. */
  async #admin(request: AdminRequest): Promise<void> {
    const send = () => this.#ask(({ connection, token }) => connection.admin(request, token));
    await until(`the servers carry out ${request.verb}`, send);
  }

  async #ask<Answer>(ask: (administrator: Administrator) => Promise<Answer>): Promise<Answer> {
    this.#administrator ??= this.#connect();
    const asked = this.#administrator;
    try {
      return await ask(await asked);
    } catch (error) {
      if (this.#administrator === asked) this.#disconnect();
      throw error;
    }
  }

  async #connect(): Promise<Administrator> {
    const { servers } = this.#servers;
    const { name = '' } = servers.find(({ rank }) => rank !== this.#paused && this.#servers.isUp(rank)) ?? {};
    const token = readFileSync(adminTokenPath(this.#servers.dataOf(name)), 'utf8').trim();
    const [address = ''] = this.#servers.addresses('tls', name);
    return { token, connection: await connectTo(address, { transports: [tls()], vendorKey: this.#trusted }) };
  }

  #disconnect(): void {
    this.#administrator?.then(({ connection }) => connection.close()).catch(() => {});
    this.#administrator = undefined;
  }
}

async function setUp(kind: TriadKind, otherKeys: readonly string[]): Promise<Partial<ServersOptions>> {
  // Scenarios with their own servers freeze the leader, and wait for the election timeout.
  const settings = { failback: 'sticky', profile: 'lan' };
  // On a busy machine the margin keeps a seat with a short lease, and the profile keeps the leader. It also keeps
  // clients from repeating a request before a second has passed.
  if (kind === 'shared')
    return { scheme: 'wss', hiddenScheme: 'tls', settings: { ...settings, margin: '4s', profile: 'wan' } };
  if (kind === 'exclusive')
    return { scheme: 'tls', settings: { ...settings, vendorKey: ['../vendor/vendor.pub', ...otherKeys] } };
  const { lic } = await builtRelease(kind.commit);
  return { scheme: 'tls', settings, commandOf: () => [process.execPath, lic] };
}
