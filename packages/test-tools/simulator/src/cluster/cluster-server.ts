import { type RaftOptions, raft } from '@lic/consensus';
import { LogDisk, simulatedLogStore } from '@lic/consensus/internal/testing';
import { ed25519Scheme, type LedgerSettings, type LedgerVersionRange, type VendorKeys } from '@lic/core';
import { type ConsensusFactory, type ConsensusTiming, LicError, type LogStore } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { createServer, type DiskServerOptions, type Server, type ServerOptions } from '@lic/server-app';
import type {
  CrashLoss,
  MemoryConsensusService,
  MemoryNetwork,
  SeenAs,
  VirtualClockOptions,
  VirtualRuntime,
  VirtualWorld,
} from '@lic/testkit';
import { type KeyPair, type NamedServer, vendor } from './cluster-license.ts';
import { type LogLine, type MemoryLogger, memoryLogger } from './memory-logger.ts';
import { type ServerCosts, workingConsensus } from './server-costs.ts';
import { TrustedProxy } from './trusted-proxy.ts';

/** The settings that all servers of a cluster share. */
export interface ClusterServerParts {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly timing: ConsensusTiming;
  readonly settings: LedgerSettings;
  readonly isNew: boolean;
  readonly raft: RaftOptions;
  /** Duration of a disk sync, ms, or a function that generates it. */
  readonly syncMs: number | (() => number);
  /** The size of the log's files. Default: a few KiB, so that a run goes through many. */
  readonly segmentBytes?: number | undefined;
  /** The time after which usage records are signed. Default: a second, so that a run has many signatures. */
  readonly signAfterMs?: number | undefined;
  /** Default: servers need no CPU time. */
  readonly costs?: ServerCosts;
  /** Wraps a server's consensus, for example in a check. Default: nothing. */
  readonly wrapConsensus?: (factory: ConsensusFactory, server: ClusterServer) => ConsensusFactory;
  /** Wraps a server's store. Default: nothing. */
  readonly wrapStore?: (store: LogStore, server: ClusterServer) => LogStore;
  /** The shared log; undefined: each server has the log on its own disk. */
  readonly service?: MemoryConsensusService;
  readonly more: Pick<ServerOptions, 'failback' | 'failbackAfterMs' | 'returnMsOfClient' | 'signIn' | 'directory'>;
}

/** The log's segment size. It is small, so that a run uses many segments. */
const segmentBytes = [8_192, 16_384, 65_536];

/** A path on the server's disk. */
export const usageDirectory = '/usage';

/** One server of a cluster. Its host, disk, license file and clock survive a restart of its process. */
export class ClusterServer {
  readonly name: string;
  readonly rank: number;
  readonly address: string;
  readonly adminToken: string;
  readonly logger: MemoryLogger;
  readonly disk: LogDisk;
  readonly proxy = new TrustedProxy();
  /** The license file's text; null: there is none. */
  licenseFile: string | null;
  /** The error with which reads and writes of the license file fail now, such as `EMFILE`; undefined: none. */
  licenseFileError: string | undefined;
  /** Called with each line that its processes log. */
  onLogLine: ((line: LogLine) => void) | undefined;
  /** How the clocks of the next process differ from true time. */
  clock: VirtualClockOptions = {};
  /** The timing of the next process; undefined: that of the other servers. */
  timing: ConsensusTiming | undefined;
  /** The vendor keys in the next process's configuration. */
  vendorKey: VendorKeys = vendor.publicKey;
  /** The ledger rules that the next process knows; undefined: those of the code. */
  ledgerVersions: LedgerVersionRange | undefined;
  /** Whether its configuration has `holdUpgrade`. A change takes effect immediately, as after a reread. */
  holdsUpgrade = false;
  /** The replicated settings that its configuration sets. A change takes effect immediately, as after a reread. */
  wantedSettings: Partial<LedgerSettings> = {};
  /** Where the next process sends alerts; undefined: nowhere. */
  alerts: ServerOptions['alerts'];
  /** The directory of the next process; undefined: none. */
  directory: ServerOptions['directory'];
  /** How long each sync of its log takes from now on, ms; undefined: as long as on the other servers. */
  syncMs: number | undefined;
  /** How the next process tests its idle disk; undefined: not at all. */
  probeDisk: ServerOptions['probeDisk'];
  readonly #parts: ClusterServerParts;
  #named: NamedServer;
  readonly #segmentBytes: number;
  #runtime: VirtualRuntime | undefined;
  #server: Server | undefined;
  #boots = 0;

  constructor(named: NamedServer, license: string, parts: ClusterServerParts) {
    this.name = named.name;
    this.rank = named.rank;
    this.address = named.address;
    this.adminToken = `token-of-${named.name}`;
    this.licenseFile = license;
    this.logger = memoryLogger(
      () => parts.world.nowMs,
      (line) => this.onLogLine?.(line),
    );
    const random = parts.world.random.fork(`disk of ${named.name}`);
    this.disk = new LogDisk(random);
    this.#segmentBytes = parts.segmentBytes ?? random.pick(segmentBytes);
    this.#named = named;
    this.#parts = parts;
  }

  /** Its identity key. It changes only if the machine is exchanged. */
  get key(): string {
    return this.#named.identity.publicKey;
  }

  /**
   * Replaces the machine by another one with its own identity and an empty disk, on the same address. Only while no
   * process runs.
   */
  exchange(identity: KeyPair): void {
    if (this.#server !== undefined) throw new Error(`${this.name} is running`);
    this.#named = { ...this.#named, identity };
    this.disk.wipe();
  }

  /** Its entry in a license. */
  get named(): NamedServer {
    return this.#named;
  }

  /** Whether its process runs. */
  get isUp(): boolean {
    return this.#server !== undefined;
  }

  /** The running process. */
  get server(): Server {
    if (this.#server === undefined) throw new Error(`${this.name} is not running`);
    return this.#server;
  }

  /** How many processes it has had. */
  get boots(): number {
    return this.#boots;
  }

  get runtime(): VirtualRuntime {
    if (this.#runtime === undefined) throw new Error(`${this.name} was never started`);
    return this.#runtime;
  }

  get state(): string {
    return this.#server?.inspect().state ?? 'down';
  }

  /**
   * Starts a process on the disk's current contents. Settles as `Server.start` does, so virtual time must advance
   * meanwhile.
   */
  start(options: { readonly isNew?: boolean } = {}): Promise<void> {
    if (this.#server !== undefined) throw new Error(`${this.name} is running`);
    const { world, network, settings, service, costs, more } = this.#parts;
    this.#boots++;
    const runtime = world.runtime(`${this.name}#${this.#boots}`, this.clock);
    this.#runtime = runtime;
    const holdsUpgrade = (): boolean => this.holdsUpgrade;
    const wantedSettings = (): Partial<LedgerSettings> => this.wantedSettings;
    this.#server = createServer({
      runtime,
      logger: this.logger,
      transports: [this.proxy.before(network.transport(this.name, {}, costs))],
      ...(service === undefined ? this.#ownLog(runtime) : { consensus: service.engine(this.name) }),
      scheme: ed25519Scheme,
      identity: this.#named.identity,
      vendorKey: this.vendorKey,
      readLicense: async () => {
        this.#checkLicenseFile();
        if (this.licenseFile === null) throw new LicError('ENOENT', 'There is no license file.');
        return this.licenseFile;
      },
      writeLicense: async (text) => {
        this.#checkLicenseFile();
        this.licenseFile = text;
      },
      usage: {
        fileSystem: this.disk.fileSystem({ runtime, syncMs: this.#parts.syncMs }),
        folder: usageDirectory,
        signAfterMs: this.#parts.signAfterMs ?? 1_000,
      },
      listen: [this.address],
      checksAddresses: true,
      isNew: options.isNew ?? this.#parts.isNew,
      adminToken: this.adminToken,
      timing: this.timing ?? this.#parts.timing,
      settings,
      get wantedSettings() {
        return wantedSettings();
      },
      ...(this.ledgerVersions && { ledgerVersions: this.ledgerVersions }),
      get holdUpgrade() {
        return holdsUpgrade();
      },
      ...(this.alerts && { alerts: this.alerts }),
      ...(this.directory && { directory: this.directory }),
      ...(this.probeDisk && { probeDisk: this.probeDisk }),
      ...more,
    });
    return this.#server.start();
  }

  /** Lets the next process probe its idle disk, as `lic serve` does. A probe takes as long as a sync of the log. */
  enableDiskProbe(): void {
    this.probeDisk = () => sleep(this.runtime, this.syncMs ?? 1);
  }

  #checkLicenseFile(): void {
    const code = this.licenseFileError;
    if (code !== undefined) throw Object.assign(new Error(`${code} on the license file`), { code });
  }

  #ownLog(runtime: VirtualRuntime): Pick<DiskServerOptions, 'consensus' | 'store'> {
    const { wrapConsensus = (factory) => factory, wrapStore = (store) => store, syncMs: usual, costs } = this.#parts;
    const syncMs = (): number => this.syncMs ?? (typeof usual === 'number' ? usual : usual());
    const store = simulatedLogStore(this.disk, { runtime, syncMs, segmentBytes: this.#segmentBytes });
    const own = raft(this.#parts.raft);
    const consensus = costs === undefined ? own : workingConsensus(own, runtime, costs);
    return { consensus: wrapConsensus(consensus, this), store: wrapStore(store, this) };
  }

  /** Stops the process gracefully (SIGTERM). */
  async stop(options?: { readonly handover?: boolean }): Promise<void> {
    const { server } = this;
    await server.stop(options);
    if (this.#server !== server) return;
    this.#server = undefined;
    // The operating system keeps what the process has written, also without a sync.
    this.disk.crash({ lose: 'nothing' });
  }

  /** Kills the process. Unsynced data is lost, or the part of it that `lose` names. */
  kill(options: { readonly seenAs?: SeenAs; readonly lose?: CrashLoss } = {}): void {
    const { seenAs, lose } = options;
    this.#parts.network.killHost(this.name, seenAs === undefined ? {} : { seenAs });
    this.runtime.kill();
    this.disk.crash(lose === undefined ? {} : { lose });
    this.#server = undefined;
  }
}
