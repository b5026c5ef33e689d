import { writeFile } from 'node:fs/promises';
import { type Client, createClient } from '@lic/client';
import { readServerConfig, type ServerConfig, type ServerConfigFile } from '@lic/common/src/config/server-config.ts';
import { loadOrMakeIdentity, makeVendorKey } from '@lic/common/src/keys/key-files.ts';
import { type Logger, silentLogger } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import { statusReportSchema } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { LiveSettings } from '@lic/server/src/daemon/live-settings.ts';
import { composeServer } from '@lic/server/src/daemon/serve.ts';
import type { Server } from '@lic/server-app';
import { prepareTriadDirectory, type TriadDirectory } from '@lic/setup/src/triad/triad-directory.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { patientProfile } from '@lic/support/patient-profile';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';
import { directoryReader, withEstimates } from '@lic/usage/node';
import { expect } from 'vitest';
import { lic, type Printed } from './lic.ts';

/** A server's rank or name. */
type ServerId = number | string;

type SiteView = Parameters<typeof composeServer>[1]['site'];

/** By default, a triad has three servers that listen with `tcp` and `ws` on 127.0.0.1. */
interface TriadOptions {
  /** Whether the license names only the server `lic1`. */
  readonly isSingle?: boolean;
  /** Whether the servers listen with `tls` and `wss`. */
  readonly tls?: boolean;
  /** The scheme and host of each server's only address, such as `ws://[::1]`. */
  readonly origin?: string;
}

const parties = { vendor: 'acme', licensee: 'Example GmbH' };
const usageReader = (directory: string) => withEstimates(directoryReader(directory), runtime);
const nameOf = (id: ServerId): string => (typeof id === 'number' ? `lic${id}` : id);

/** The feature that {@link InProcessTriad.unconfigured} licenses. */
export const compare = { name: 'compare', version: '12.0', count: 5, borrow: { longestSeconds: 7200, countMax: 3 } };

/** The servers `lic1` to `lic3` as `lic serve` composes them, with real sockets and disks, in the test's process. */
export class InProcessTriad implements AsyncDisposable {
  static readonly names = ['lic1', 'lic2', 'lic3'];
  readonly ranks: readonly number[];
  readonly folder: TemporaryDirectory;
  readonly vendorKey: string;
  /** The warnings that the servers have logged, each after its server's name. */
  readonly warnings: string[] = [];
  /** The fields of those warnings. */
  readonly warningFields: unknown[] = [];
  readonly #origin: string;
  readonly #basePort: number;
  readonly #running = new Map<string, { readonly server: Server; readonly live: LiveSettings }>();
  #prepared: TriadDirectory | undefined;

  private constructor(
    folder: TemporaryDirectory,
    vendorKey: string,
    origin: string,
    basePort: number,
    isSingle: boolean,
  ) {
    this.ranks = isSingle ? [1] : [1, 2, 3];
    this.folder = folder;
    this.vendorKey = vendorKey;
    this.#origin = origin;
    this.#basePort = basePort;
  }

  /** Configures the servers as `lic triad` does, starts them, and waits until they are in sync. */
  static async start(
    features: readonly object[],
    overrides: Partial<ServerConfigFile> = {},
    options: TriadOptions = {},
  ): Promise<InProcessTriad> {
    const triad = await InProcessTriad.configured(features, overrides, options);
    await Promise.all(
      triad.addresses.map((address, at) => triad.start(at + 1, options.origin ? { listen: [address] } : {})),
    );
    await triad.inSync();
    return triad;
  }

  /** Configures the servers as `lic triad` does, by default with the {@link patientProfile}, but starts none. */
  static async configured(
    features: readonly object[],
    overrides: Partial<ServerConfigFile> = {},
    { tls = false, origin, isSingle }: TriadOptions = {},
  ): Promise<InProcessTriad> {
    const triad = await InProcessTriad.#withVendorKey(origin ?? `${tls ? 'tls' : 'tcp'}://127.0.0.1`, isSingle);
    const only = triad.addresses.map((address, index) => ({ name: nameOf(index + 1), addresses: [address] }));
    const servers = triad.ranks.map((rank) => ({ rank, name: nameOf(rank) }));
    triad.#prepared = await prepareTriadDirectory({
      directory: triad.folder.path,
      terms: await triad.#writeTerms(features, servers),
      tls,
      basePort: triad.#basePort,
      overrides: { failback: 'sticky', profile: patientProfile, ...(origin && { servers: only }), ...overrides },
    });
    return triad;
  }

  /** The state of a customer's site before {@link init}: identity keys and a license, but no configuration. */
  static async unconfigured(): Promise<InProcessTriad> {
    const triad = await InProcessTriad.#withVendorKey('tls://127.0.0.1');
    await triad.sign([compare]);
    return triad;
  }

  static async #withVendorKey(origin: string, isSingle = false): Promise<InProcessTriad> {
    const folder = await TemporaryDirectory.make();
    const { publicKey } = await makeVendorKey(folder.at('vendor'), 'Ed25519');
    return new InProcessTriad(folder, publicKey, origin, await freeBasePort(), isSingle);
  }

  /** The license and the addresses that {@link InProcessTriad.start} has configured. */
  get prepared(): TriadDirectory {
    if (this.#prepared === undefined) throw new Error('this triad was made unconfigured');
    return this.#prepared;
  }

  /** The first address of each server, by rank. */
  get addresses(): string[] {
    return this.ranks.map((rank) => `${this.#origin}:${this.port(rank)}`);
  }

  port(rank: number): number {
    return this.#basePort + 10 * (rank - 1);
  }

  /** A path in a server's directory. */
  at(id: ServerId, ...names: readonly string[]): string {
    return this.folder.at(nameOf(id), ...names);
  }

  /** Signs a license, and returns the path of its file `acme.lic`. `servers` defaults to the triad's own. */
  async sign(features: readonly object[], servers?: readonly object[]): Promise<string> {
    const terms = await this.#writeTerms(features, servers ?? (await this.#licensedServers()));
    const [key, file] = [this.folder.at('vendor', 'vendor.key'), this.folder.at('acme.lic')];
    expect(await lic('sign', terms, '-k', key, '-o', file)).toMatchObject({ code: 0 });
    return file;
  }

  /** Runs `lic init` for a server. Later options replace earlier ones. */
  init(id: ServerId, ...more: readonly string[]): Promise<Printed> {
    const given = ['--license', this.folder.at('acme.lic'), '--vendor-key', this.vendorKey];
    return lic('init', '-c', this.at(id, 'config.yaml'), ...given, ...more);
  }

  config(id: ServerId): Promise<ServerConfig> {
    return readServerConfig(this.at(id, 'config.yaml'));
  }

  async start(id: ServerId, changes: Partial<ServerConfig> = {}, site?: SiteView): Promise<Server> {
    const config = { ...(await this.config(id)), ...changes };
    const warn: Logger['warn'] = (message, fields) => {
      this.warnings.push(`${nameOf(id)}: ${message}`);
      this.warningFields.push(fields);
    };
    const logger: Logger = { ...silentLogger, warn, child: () => logger };
    const live = await LiveSettings.read(config);
    const server = await composeServer(config, { isNew: true, logger, live, usageReader, site });
    this.#running.set(nameOf(id), { server, live });
    await server.start();
    return server;
  }

  /** Has the effect of SIGHUP after a change of the configuration. */
  async reread(id: ServerId, changes: Partial<ServerConfig> = {}): Promise<void> {
    await this.#running.get(nameOf(id))?.live.reload({ ...(await this.config(id)), ...changes });
  }

  /** Returns a running server. */
  server(id: ServerId): Server {
    return this.#running.get(nameOf(id))!.server;
  }

  /** The settings of a running server, which a test may change. */
  live(id: ServerId): LiveSettings {
    return this.#running.get(nameOf(id))!.live;
  }

  /** Stops a server without a handover. */
  async stop(id: ServerId): Promise<void> {
    await this.#running.get(nameOf(id))?.server.stop({ handover: false });
    this.#running.delete(nameOf(id));
  }

  async stopAll(): Promise<void> {
    await Promise.all(this.ranks.map((rank) => this.stop(rank)));
  }

  /** Runs a `lic` command for this triad, in this process. */
  lic(...args: readonly string[]): Promise<Printed> {
    return lic(...args, '--dir', this.folder.path);
  }

  async status(): Promise<StatusReport> {
    return statusReportSchema.parse(JSON.parse((await this.lic('status', '--json')).stdout));
  }

  /** Waits for a report that has a quorum and satisfies `holds`. */
  until(what: string, holds: (report: StatusReport) => boolean): Promise<StatusReport> {
    return until(what, async () => {
      const report = await [...this.#running.values()][0]?.server.status();
      return report?.quorum === true && holds(report) && report;
    });
  }

  inSync(): Promise<StatusReport> {
    return this.until('all servers in sync', ({ open, degraded }) => open && !degraded);
  }

  client(user: string, transport = tcp()): Client {
    const { addresses: servers, vendorKey } = this;
    return createClient({ servers, transports: [transport], vendorKey, identity: { user, host: 'desk' } });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stopAll();
    await this.folder[Symbol.asyncDispose]();
  }

  /** Generates the identity keys that are missing. */
  async #licensedServers(): Promise<readonly object[]> {
    const withKey = async (address: string, index: number) => {
      const rank = index + 1;
      return { rank, name: nameOf(rank), address, key: (await loadOrMakeIdentity(this.at(rank))).publicKey };
    };
    return Promise.all(this.addresses.map(withKey));
  }

  async #writeTerms(features: readonly object[], servers: readonly object[]): Promise<string> {
    const path = this.folder.at('terms.json');
    await writeFile(path, JSON.stringify({ ...parties, servers, features }));
    return path;
  }
}
