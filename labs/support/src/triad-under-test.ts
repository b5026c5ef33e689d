import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, createWriteStream, existsSync, readFileSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { ed25519Scheme } from '@lic/core';
import type { StatusReport } from '@lic/protocol';
import { exitCodeOf, fromChild, programMsMax } from './children.ts';
import { freeBasePort } from './free-ports.ts';
import { isAlive, lic, licCommand, RunningProcess } from './lic-process.ts';
import type { NetworkLab } from './network-lab.ts';
import { patientOptions, patientProfile } from './patient-profile.ts';
import { runLic } from './run-lic.ts';
import { writeTriadLicense } from './triad-license.ts';
import { triadStatus } from './triad-status.ts';
import { until } from './waiting.ts';

/** The URL scheme of an address. */
export type Scheme = 'tcp' | 'tls' | 'ws' | 'wss';

/** In the order of rank. */
export const serverNames = ['primary', 'secondary-1', 'secondary-2'] as const;

/** The sizes of `lic triad --demo`. */
export type DemoSize = 'small' | 'full' | 'year';

/** A server's rank or name. */
type ServerId = number | string;

/** Where and how the processes of servers run. */
export interface Placement {
  /** The names of the servers, in the order of rank. Default: {@link serverNames}. */
  readonly names?: readonly string[];
  /** A network lab with a host for each server, named like the server. Default: loopback, which needs no root. */
  readonly lab?: NetworkLab;
  /** The data directory of a server. Default: beside its configuration. */
  readonly dataOf?: (server: string) => string;
  /** The command line that runs `lic` for a server. Default: Node with {@link TriadUnderTest.lic}. */
  readonly commandOf?: (server: string) => readonly string[] | undefined;
}

/** Options of {@link TriadUnderTest.startServers}. */
export interface ServersOptions extends Placement {
  /** As in the terms of a license. */
  readonly features: readonly object[];
  /** Further keys of every server's configuration. */
  readonly settings?: object;
  /** Default: `tcp`. */
  readonly scheme?: Scheme;
  /** Each server also listens with this scheme, at an address that it tells no client. */
  readonly hiddenScheme?: Scheme;
  /** Turns the address at which a server listens into the one in the license, such as a proxy's. Default: the same. */
  readonly advertise?: (address: string) => Promise<string>;
  /** The algorithm of the vendor's key. Default: Ed25519. */
  readonly vendorScheme?: typeof ed25519Scheme;
}

/** Generous, because servers may run under a tracer on a busy machine. */
const formedMsMax = 180_000;

/** A server as `lic triad --json` names it. */
export interface ReadyServer {
  readonly rank: number;
  readonly name: string;
  readonly pid: number;
  readonly addresses: readonly string[];
  readonly config: string;
}

/** Version 0.0.0 uses TLS only on request, and does not know `--no-tls`. */
async function optionsWithoutTls(command: string): Promise<readonly string[]> {
  const isKnown = command === lic || (await runLic(['triad', '--help'], {}, '', command)).stdout.includes('--no-tls');
  return isKnown ? ['--no-tls'] : [];
}

/**
 * Three real servers on real disks, which can be killed, paused and restarted one by one. They have the
 * {@link patientProfile} unless their settings name another.
 */
export class TriadUnderTest implements AsyncDisposable {
  readonly directory: string;
  readonly basePort: number;
  /** The path of the `lic` command for the next start of a server. */
  lic = lic;
  /** Options and additional environment variables of `lic triad`. */
  #settings: readonly string[] = [];
  #env: NodeJS.ProcessEnv = {};
  #triad: ChildProcess | undefined;
  #placement: Placement = {};
  /** The servers that this process has started, by process id, each with a promise of its exit. */
  readonly #children = new Map<number, { readonly child: ChildProcess; readonly ended: Promise<unknown> }>();
  servers: readonly ReadyServer[] = [];
  vendorKey = '';
  /** The secret of a demo's administrator, and the length of its generated record. */
  token = '';
  records = 0;

  private constructor(directory: string, basePort: number) {
    this.directory = directory;
    this.basePort = basePort;
  }

  /**
   * Starts the servers with `lic triad`. With a `scheme`, clients and servers use only that scheme. `command`: see
   * {@link TriadUnderTest.lic}.
   */
  static async start(
    features: readonly object[],
    settings: readonly string[],
    scheme?: Scheme,
    env: NodeJS.ProcessEnv = {},
    command = lic,
  ): Promise<TriadUnderTest> {
    const triad = await TriadUnderTest.#withTerms(features);
    triad.#settings = settings.flatMap((setting) => ['--set', setting]);
    triad.#env = env;
    triad.lic = command;
    if (scheme !== undefined) triad.#useScheme(scheme);
    await triad.startAll();
    return triad;
  }

  /** Starts the servers with `lic triad --tls`, so that each listens on `tls` and `wss`. */
  static async startWithTls(features: readonly object[], settings: readonly string[]): Promise<TriadUnderTest> {
    const triad = await TriadUnderTest.#withTerms(features);
    triad.#settings = ['--tls', ...settings.flatMap((setting) => ['--set', setting])];
    await triad.startAll();
    return triad;
  }

  /** Starts `lic triad --demo`, and waits until its clients hold their seats. */
  static async startDemo(size: DemoSize, settings: readonly string[] = []): Promise<TriadUnderTest> {
    const triad = new TriadUnderTest(await mkdtemp(join(tmpdir(), 'lic-e2e-')), await freeBasePort());
    triad.#settings = ['--demo', size, ...settings.flatMap((setting) => ['--set', setting])];
    await triad.startAll();
    return triad;
  }

  /**
   * Starts each server with `lic serve`, so that it can have its own host, disk and command line. Waits until all take
   * part.
   */
  static async startServers({
    features,
    settings,
    scheme = 'tcp',
    hiddenScheme,
    advertise,
    vendorScheme,
    ...placement
  }: ServersOptions): Promise<TriadUnderTest> {
    const triad = await TriadUnderTest.#withTerms(features);
    triad.#placement = placement;
    try {
      await triad.#configure({ vendorScheme, features, settings, scheme, hiddenScheme, advertise });
      for (const name of triad.#names) triad.startServer(name, [], ['--new']);
      await triad.until('the triad has formed', ({ open, degraded }) => open && !degraded, formedMsMax);
      return triad;
    } catch (cause) {
      await using failed = triad;
      throw new Error(`the servers did not start:\n${await failed.logs()}`, { cause });
    }
  }

  /**
   * Starts the servers on the directory `triad` that a `lic triad` of any version has left in `directory`. Disposal
   * removes `directory`.
   */
  static async reopen(directory: string, scheme: Scheme): Promise<TriadUnderTest> {
    const triad = new TriadUnderTest(directory, await freeBasePort());
    triad.#useScheme(scheme);
    await triad.startAll();
    return triad;
  }

  static async #withTerms(features: readonly object[]): Promise<TriadUnderTest> {
    const triad = new TriadUnderTest(await mkdtemp(join(tmpdir(), 'lic-e2e-')), await freeBasePort());
    const servers = serverNames.map((name, index) => ({ rank: index + 1, name }));
    await writeFile(triad.#termsPath, JSON.stringify({ vendor: 'acme', licensee: 'Test', servers, features }));
    return triad;
  }

  get #names(): readonly string[] {
    return this.#placement.names ?? serverNames;
  }

  get #termsPath(): string {
    return join(this.directory, 'terms.json');
  }

  get triadPath(): string {
    return join(this.directory, 'triad');
  }

  /** Starts `lic triad` and awaits its ready line. */
  async startAll(): Promise<void> {
    const args = [
      'triad',
      ...(existsSync(this.#termsPath) ? ['--terms', this.#termsPath] : []),
      '--dir',
      this.triadPath,
      '--base-port',
      String(this.basePort),
      '--json',
      '--exit-with-parent',
      ...(this.#settings.includes('--tls') ? [] : await optionsWithoutTls(this.lic)),
      ...patientOptions,
      ...this.#settings,
    ];
    const env = { ...process.env, ...this.#env };
    const child = spawn(process.execPath, [this.lic, ...args], { env, stdio: 'pipe' });
    child.stderr.pipe(createWriteStream(join(this.directory, 'triad.log'), { flags: 'a' }));
    this.#triad = child;
    const lines = createInterface({ input: child.stdout });
    const started = Promise.race([once(lines, 'line'), once(child, 'exit').then(() => undefined)]);
    // A demo first generates its record, which can take ten minutes.
    const boundMs = this.#settings.includes('--demo') ? programMsMax : formedMsMax;
    const first = await fromChild(child, 'the ready line', started, boundMs);
    if (first === undefined) throw new Error(`lic triad ended before it served:\n${await this.logs()}`);
    const ready = JSON.parse(String(first[0])) as {
      readonly servers: readonly ReadyServer[];
      readonly vendorKey: string;
      readonly token?: string;
      readonly records?: number;
    };
    this.servers = ready.servers;
    this.vendorKey = ready.vendorKey;
    this.token = ready.token ?? '';
    this.records = ready.records ?? 0;
  }

  /** SIGINT to `lic triad`, as Ctrl-C sends it. Returns its exit code. */
  stopAll(): Promise<number | null> {
    return this.#endOf((child) => child.kill('SIGINT'));
  }

  /** Closes the standard input of `lic triad`, as the death of this process would. Returns its exit code. */
  abandon(): Promise<number | null> {
    return this.#endOf((child) => child.stdin?.end());
  }

  async #endOf(end: (child: ChildProcess) => void): Promise<number | null> {
    const child = this.#triad;
    if (child === undefined || child.exitCode !== null) return child?.exitCode ?? null;
    end(child);
    return exitCodeOf(child);
  }

  /** `kill -9`. */
  killServer(rank: number): void {
    process.kill(this.pidOf(rank), 'SIGKILL');
  }

  /** SIGSTOP: the process is paused, and its connections stay open. */
  pauseServer(rank: number): void {
    process.kill(this.pidOf(rank), 'SIGSTOP');
  }

  /** SIGCONT. */
  resumeServer(rank: number): void {
    process.kill(this.pidOf(rank), 'SIGCONT');
  }

  /** `kill -9` of all servers simultaneously. Waits until the servers and `lic triad` have exited. */
  async cutPower(): Promise<void> {
    await Promise.all([this.#endOf(() => {}), ...this.servers.map(({ rank }) => this.stopServer(rank, 'SIGKILL'))]);
  }

  /** Sends the signal if the server runs, and waits for its exit. */
  async stopServer(id: ServerId, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const pid = this.pidOf(id);
    if (this.isUp(id)) process.kill(pid, signal);
    const own = this.#children.get(pid);
    if (signal === 'SIGKILL' && own !== undefined) await fromChild(own.child, 'the exit', own.ended);
    await until(`server ${id} has ended`, async () => (this.isUp(id) ? undefined : true));
  }

  /**
   * Starts one server with `lic serve` and these flags. `under`: a command prefix, such as `env` or `strace` with its
   * options.
   */
  startServer(id: ServerId, under: readonly string[] = [], flags: readonly string[] = []): void {
    const { name, config } = this.#server(id);
    const program = this.#placement.commandOf?.(name) ?? [process.execPath, this.lic];
    const [command, ...args] = [...this.#enter(name), ...under, ...program, 'serve', '-c', config];
    // Linux shares CPUs by session, so each server has its own, as under `lic triad`. A lab's host starts one itself.
    const detached = this.#placement.lab === undefined;
    const child = spawn(command, [...args, '--exit-with-parent', ...flags], { detached });
    // This process writes the log, so that a file-size limit of the server does not cut it.
    for (const output of [child.stdout, child.stderr])
      output.on('data', (text: Buffer) => appendFileSync(this.#logPath(name), text));
    const pid = child.pid ?? Number.NaN;
    this.#children.set(pid, { child, ended: once(child, 'close') });
    this.servers = this.servers.map((one) => (one.name === name ? { ...one, pid } : one));
  }

  /** The id of a server's newest process. */
  pidOf(id: ServerId): number {
    return this.#server(id).pid;
  }

  /** Whether a server's process exists, paused or not. */
  isUp(id: ServerId): boolean {
    const child = this.#children.get(this.pidOf(id))?.child;
    return child === undefined ? isAlive(this.pidOf(id)) : child.exitCode === null && child.signalCode === null;
  }

  /** The data directory of a server. */
  dataOf(name: string): string {
    return this.#placement.dataOf?.(name) ?? join(this.triadPath, name, 'data');
  }

  /** Starts a `lic` command for these servers on a host of the lab. */
  run(host: string, ...args: readonly string[]): RunningProcess {
    const [command, ...rest] = [...this.#enter(host), ...licCommand, ...args, '--dir', this.triadPath];
    return new RunningProcess(command, ...rest);
  }

  addresses(scheme: Scheme, id?: ServerId): readonly string[] {
    const servers = id === undefined ? this.servers : [this.#server(id)];
    return servers.flatMap((server) => server.addresses.filter((address) => address.startsWith(`${scheme}:`)));
  }

  /** The triad's status report. A process of `lic status` is slow, so it is used only inside a network lab. */
  async status(): Promise<StatusReport> {
    const configPaths = this.servers.map(({ config }) => config);
    if (this.#placement.lab === undefined)
      return triadStatus(configPaths, join(this.triadPath, 'vendor', 'vendor.pub'));
    const asked = this.run(this.#server(3).name, 'status', '--json');
    await asked.ended();
    return JSON.parse(await asked.line('"quorum"')) as StatusReport;
  }

  /** Waits for a status that satisfies `holds`. */
  until(what: string, holds: (status: StatusReport) => boolean, boundMs?: number): Promise<StatusReport> {
    return until(what, () => this.status().then((status) => (holds(status) ? status : undefined)), { boundMs });
  }

  /**
   * Waits until all servers take part. Returns the leader's rank. Any server may win the first election, so a test that
   * relies on this rank sets `failback: sticky`.
   */
  healthyLeader(): Promise<number> {
    return until('all servers take part and one is the leader', async () => {
      const { degraded, inControl } = await this.status();
      return degraded || inControl === null ? undefined : inControl;
    });
  }

  /** Waits until all servers have applied the whole log, with the same state. Clients must be idle. */
  agreed(): Promise<StatusReport> {
    return this.until('all servers have the same state', ({ servers, stateHash }) =>
      servers.every((server) => server.stateHash === stateHash),
    );
  }

  /** The lines that a server has logged, over all its processes. */
  logOf(name: string): readonly string[] {
    return readFileSync(this.#logPath(name), { encoding: 'utf8', flag: 'a+' }).trimEnd().split('\n');
  }

  /** The last lines of all logs. */
  async logs(): Promise<string> {
    const paths = [join(this.directory, 'triad.log'), ...this.#names.map((name) => this.#logPath(name))];
    const texts = paths.map(async (path) => {
      const log = await readFile(path, 'utf8').catch(() => '(none)');
      return `--- ${path}\n${log.split('\n').slice(-15).join('\n')}`;
    });
    return (await Promise.all(texts)).join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.stopAll();
    } finally {
      for (const { child } of this.#children.values()) child.kill('SIGKILL');
      for (const { child, ended } of this.#children.values()) await fromChild(child, 'the exit', ended);
      await rm(this.directory, { recursive: true, force: true });
    }
  }

  /** Writes the directory that `lic triad` would, with the addresses and data directories of the placement. */
  async #configure(options: ServersOptions & { scheme: Scheme }): Promise<void> {
    const { features, settings, scheme, hiddenScheme, advertise, vendorScheme } = options;
    const servers = this.#names.map((name, at) => ({ rank: at + 1, name, address: this.#addressOf(scheme, at + 1) }));
    const licensed = await Promise.all(
      servers.map(async (server) => ({ ...server, address: (await advertise?.(server.address)) ?? server.address })),
    );
    this.vendorKey = await writeTriadLicense(this.triadPath, licensed, features, vendorScheme);
    const files = { license: 'license.json', vendorKey: '../vendor/vendor.pub', identity: 'identity.key' };
    const defaults = { allowShortLeases: true, logLevel: 'warn', profile: patientProfile };
    for (const { rank, name, address } of servers) {
      const config = join(this.triadPath, name, 'config.yaml');
      const listen = hiddenScheme === undefined ? [address] : [address, this.#addressOf(hiddenScheme, rank)];
      const keys = { ...files, data: this.dataOf(name), listen, ...defaults, ...settings };
      await writeFile(config, JSON.stringify(keys));
      this.servers = [...this.servers, { rank, name, pid: Number.NaN, addresses: listen, config }];
    }
  }

  #useScheme(scheme: Scheme): void {
    const servers = serverNames.map((name, index) => ({ name, addresses: [this.#addressOf(scheme, index + 1)] }));
    this.#settings = [...this.#settings, '--set', `servers=${JSON.stringify(servers)}`];
    if (scheme === 'tls' || scheme === 'wss') this.#settings = [...this.#settings, '--tls'];
  }

  #addressOf(scheme: Scheme, rank: number): string {
    const host = this.#placement.lab?.host(this.#names[rank - 1] ?? '').address ?? '127.0.0.1';
    return `${scheme}://${host}:${this.basePort + 10 * (rank - 1) + (scheme.startsWith('ws') ? 1 : 0)}`;
  }

  #enter(host: string): readonly string[] {
    return this.#placement.lab?.host(host).enter ?? [];
  }

  #logPath(name: string): string {
    return join(this.triadPath, name, 'server.log');
  }

  #server(id: ServerId): ReadyServer {
    const server = this.servers.find(({ rank, name }) => id === rank || id === name);
    if (server === undefined) throw new Error(`there is no server ${id}`);
    return server;
  }
}
