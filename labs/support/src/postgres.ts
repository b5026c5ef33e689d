import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { appendFile, chown, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execFileAsync, execFileSync, exitCodeOf } from './children.ts';
import { asDaemon } from './daemon.ts';
import { freeBasePort } from './free-ports.ts';
import { writeLdapCertificates } from './ldap-certificates.ts';
import { TemporaryDirectory } from './temporary-directory.ts';
import { until } from './waiting.ts';

const home = '/usr/lib/postgresql';
const programs = (existsSync(home) ? readdirSync(home) : [])
  .filter((version) => Number(version) >= 15)
  .map((version) => join(home, version, 'bin'))
  .find((directory) => existsSync(join(directory, 'initdb')));

/** The reason for skipping tests that need PostgreSQL; undefined if it is installed. */
export const whyNoPostgres: string | undefined = programs === undefined ? "needs Debian's postgresql" : undefined;

/** The password of `lic`, an ordinary role that owns each database. */
export const postgresPassword = 'open-sesame';

/** The manual's `synchronous_standby_names` for three nodes. */
export const quorumOfStandbys = 'ANY 1 (*)';

/** The manual's query for how much of the write-ahead log a standby has. */
export const selectReceived = 'select greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())';

/** The user for PostgreSQL and PgBouncer, which refuse to run as root. */
export function account(): { uid?: number; gid?: number } {
  const id = (flag: string): number => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }));
  return process.getuid?.() === 0 ? { uid: id('-u'), gid: id('-g') } : {};
}

/** One server of a {@link PostgresCluster}. It listens only on a loopback port. */
export class PostgresServer {
  readonly port: number;
  /** The data directory. */
  readonly path: string;
  /** The directory of PostgreSQL's programs. */
  readonly programs: string;
  readonly #options = { ...account(), cwd: '/', env: { LC_ALL: 'C' } };
  #child: ChildProcess | undefined;
  #log = '';

  constructor(port: number, path: string, directory = programs ?? home) {
    this.programs = directory;
    this.port = port;
    this.path = path;
  }

  /** Whether the server was started, and not killed since. */
  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  /** Runs a client such as `pg_dump` against this server, as the superuser, and resolves to its output. */
  run(program: string, ...args: readonly string[]): Promise<string> {
    return this.runLocally(program, ...this.#login, ...args);
  }

  /** Runs a program of PostgreSQL as the owner of the server's files. */
  async runLocally(program: string, ...args: readonly string[]): Promise<string> {
    return (await execFileAsync(join(this.programs, program), args, this.#options)).stdout.trim();
  }

  /** Runs SQL as the superuser, and resolves to its rows as lines. */
  sql(text: string, database = 'postgres'): Promise<string> {
    return this.run('psql', '-XAtq', '-v', 'ON_ERROR_STOP=1', '-d', database, '-c', text);
  }

  /** Runs SQL as the superuser, and blocks this process meanwhile. */
  sqlSync(text: string): void {
    execFileSync(join(this.programs, 'psql'), [...this.#login, '-X', '-c', text], this.#options);
  }

  /** Starts the server, also after {@link stop} or {@link kill}. */
  async start(): Promise<void> {
    // At SIGQUIT the server also ends its backends, and frees its shared memory.
    const server = [join(this.programs, 'postgres'), '-D', this.path, '-p', String(this.port)];
    const [command, ...args] = asDaemon(server, 'SIGQUIT');
    this.#child = spawn(command, args, { ...this.#options, stdio: ['ignore', 'ignore', 'pipe'] });
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      this.#log = `${this.#log}${chunk.toString()}`.slice(-4000);
    });
    await until('PostgreSQL answers', () => this.sql('select 1'), { seen: () => this.#log });
  }

  /** Stops all of the server's processes, whose connections stay open. */
  freeze(): void {
    this.#signal('SIGSTOP');
  }

  /** Continues after {@link freeze}. */
  thaw(): void {
    this.#signal('SIGCONT');
  }

  /** Shuts the server down in an orderly way, without waiting for its clients. */
  async stop(): Promise<void> {
    const child = this.#child;
    child?.kill('SIGINT');
    if (child !== undefined) await exitCodeOf(child);
    this.#child = undefined;
  }

  /** Kills all of the server's processes simultaneously. */
  async kill(): Promise<void> {
    const child = this.#child;
    this.freeze();
    this.#signal('SIGKILL');
    this.#child = undefined;
    if (child !== undefined) await exitCodeOf(child);
    // A killed server leaves its segment of shared memory behind. The lock file has its id.
    const lock = join(this.path, 'postmaster.pid');
    const segment =
      child && existsSync(lock) ? readFileSync(lock, 'utf8').split('\n')[6]?.trim().split(/\s+/)[1] : undefined;
    if (segment !== undefined) await execFileAsync('ipcrm', ['-m', segment]).catch(() => {});
  }

  /** Changes a setting that needs no restart. */
  async configure(name: string, value: string): Promise<void> {
    await this.sql(`alter system set ${name} = '${value}'`);
    await this.sql('select pg_reload_conf()');
  }

  /** Replaces the data of this stopped server by a copy of the primary's, and starts it as a standby. */
  async startAsStandbyOf(primary: PostgresServer): Promise<void> {
    await rm(this.path, { recursive: true, force: true });
    await primary.run('pg_basebackup', '-D', this.path, '--write-recovery-conf', '--checkpoint=fast', '--no-sync');
    await this.start();
  }

  /** Makes a standby the primary, which has no standby of its own. */
  async promote(): Promise<void> {
    await this.sql('select pg_promote()');
  }

  get #login(): string[] {
    return ['-h', '127.0.0.1', '-p', String(this.port), '-U', 'postgres'];
  }

  /** Each backend has a process group of its own, so each gets the signal. */
  #signal(signal: NodeJS.Signals): void {
    const child = this.#child;
    if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
    child.kill('SIGSTOP');
    const backends = readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8').match(/\d+/g) ?? [];
    for (const pid of backends) process.kill(Number(pid), signal);
    child.kill(signal);
  }
}

/** Options of {@link PostgresCluster.start}. */
export interface PostgresOptions {
  /** Lines for `postgresql.conf`. Without them, `fsync` is off: a killed process loses nothing by that. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Whether the server offers TLS, with a certificate for 127.0.0.1 that `ca.pem` in the directory has signed. */
  readonly hasTls?: boolean;
  /** The directory of another version's programs. Default: Debian's. */
  readonly programs?: string;
}

/** A throw-away PostgreSQL cluster. */
export class PostgresCluster implements AsyncDisposable {
  /** The server that was the primary at the start. */
  readonly primary: PostgresServer;
  readonly directory: TemporaryDirectory;
  readonly #servers: PostgresServer[];
  #currentPrimary: PostgresServer;
  #databases = 0;

  private constructor(directory: TemporaryDirectory, port: number, options: PostgresOptions) {
    this.directory = directory;
    this.primary = new PostgresServer(port, directory.at('primary'), options.programs);
    this.#servers = [this.primary];
    this.#currentPrimary = this.primary;
  }

  static async start(options: PostgresOptions = {}): Promise<PostgresCluster> {
    const cluster = new PostgresCluster(await TemporaryDirectory.make(), await freeBasePort(), options);
    await cluster.#initialize(options).catch(async (error: unknown) => {
      await cluster[Symbol.asyncDispose]();
      throw error;
    });
    return cluster;
  }

  /** The primary after the last {@link failOver}. */
  get currentPrimary(): PostgresServer {
    return this.#currentPrimary;
  }

  /** All servers but the {@link currentPrimary}, also those that were killed. */
  get standbys(): readonly PostgresServer[] {
    return this.#servers.filter((server) => server !== this.#currentPrimary);
  }

  /** The URL of a database, with all servers so far. */
  url(database: string): string {
    return `postgres://lic:${postgresPassword}@${this.#servers.map(({ port }) => `127.0.0.1:${port}`).join()}/${database}`;
  }

  /** Creates an empty database, and resolves to its {@link url}. */
  async createDatabase(name = `office${++this.#databases}`): Promise<string> {
    await this.primary.sql(`create database ${name} owner lic`);
    return this.url(name);
  }

  /** Adds the standby. If it is synchronous, the primary from then on answers a commit only when the standby has it. */
  async addStandby({ isSynchronous = true } = {}): Promise<PostgresServer> {
    const standby = new PostgresServer(this.primary.port + 1, this.directory.at('standby'), this.primary.programs);
    this.#servers.push(standby);
    await standby.startAsStandbyOf(this.primary);
    if (isSynchronous) await this.primary.configure('synchronous_standby_names', '*');
    const state = isSynchronous ? 'sync' : 'async';
    await until(
      `the stand-by is ${state}`,
      async () => (await this.primary.sql('select sync_state from pg_stat_replication')) === state,
    );
    return standby;
  }

  /** Adds two standbys. Whichever server is the primary from then on answers a commit when one of the others has it. */
  async addQuorum(): Promise<void> {
    const { primary, directory } = this;
    // The copies inherit both settings. The second lets a standby catch up after it was down.
    await primary.configure('synchronous_standby_names', quorumOfStandbys);
    await primary.configure('wal_keep_size', '256MB');
    for (const offset of [10, 20]) {
      const standby = new PostgresServer(primary.port + offset, directory.at(`standby${offset}`), primary.programs);
      this.#servers.push(standby);
      await standby.startAsStandbyOf(primary);
    }
    await this.untilReplicated();
  }

  /** Waits until all standbys of {@link addQuorum} that run have caught up with the primary. */
  async untilReplicated(): Promise<void> {
    const expected = this.standbys.filter(({ isRunning }) => isRunning).length;
    const query = "select count(*) from pg_stat_replication where state = 'streaming' and sync_state = 'quorum'";
    await until(`${expected} stand-bys stream`, async () => Number(await this.#currentPrimary.sql(query)) === expected);
  }

  /** After the primary was killed: promotes the standby that is furthest ahead, and lets the other follow it. */
  async failOver(): Promise<void> {
    const candidates = await Promise.all(
      this.standbys.map(async (server) => {
        // A receiver may still be writing what the primary sent last.
        const receivers = "select count(*) from pg_stat_wal_receiver where status = 'streaming'";
        await until('the stand-by has lost its primary', async () => (await server.sql(receivers)) === '0');
        return { server, bytes: Number(await server.sql(`${selectReceived} - '0/0'`)) };
      }),
    );
    const [furthest, ...others] = candidates.sort((one, other) => other.bytes - one.bytes);
    if (furthest === undefined) throw new Error('The cluster has no stand-by.');
    await furthest.server.promote();
    this.#currentPrimary = furthest.server;
    for (const { server } of others)
      await server.configure('primary_conninfo', `host=127.0.0.1 port=${furthest.server.port} user=postgres`);
    await this.untilReplicated();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.kill()));
    await this.directory[Symbol.asyncDispose]();
  }

  async #initialize({ settings, hasTls = false }: PostgresOptions): Promise<void> {
    const [{ primary, directory }, { uid = -1, gid = -1 }] = [this, account()];
    if (hasTls) await writeLdapCertificates(directory.path);
    for (const name of hasTls ? ['.', 'key.pem'] : ['.']) await chown(directory.at(name), uid, gid);
    await primary.runLocally(
      'initdb',
      '-D',
      primary.path,
      '-U',
      'postgres',
      '-E',
      'UTF8',
      '--auth=trust',
      '--no-sync',
      '--wal-segsize=1',
    );
    const all = {
      listen_addresses: '127.0.0.1',
      unix_socket_directories: '',
      dynamic_shared_memory_type: 'mmap',
      fsync: 'off',
      ...(hasTls && {
        ssl: 'on',
        ssl_cert_file: directory.at('cert.pem'),
        ssl_key_file: directory.at('key.pem'),
        ssl_ca_file: directory.at('ca.pem'),
      }),
      ...settings,
    };
    const lines = Object.entries(all).map(([name, value]) => `${name} = '${value}'\n`);
    await appendFile(join(primary.path, 'postgresql.conf'), lines.join(''));
    const rules = [
      'all postgres 127.0.0.1/32 trust',
      'replication postgres 127.0.0.1/32 trust',
      'all all 127.0.0.1/32 scram-sha-256',
    ];
    await writeFile(join(primary.path, 'pg_hba.conf'), rules.map((rule) => `host ${rule}\n`).join(''));
    await primary.start();
    await primary.sql(`create role lic login password '${postgresPassword}'`);
  }
}
