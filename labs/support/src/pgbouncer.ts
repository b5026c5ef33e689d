import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chown, writeFile } from 'node:fs/promises';
import { exitCodeOf } from './children.ts';
import { asDaemon } from './daemon.ts';
import { freeBasePort } from './free-ports.ts';
import { account, PostgresServer, postgresPassword } from './postgres.ts';
import { TemporaryDirectory } from './temporary-directory.ts';
import { until } from './waiting.ts';

const program = '/usr/sbin/pgbouncer';

/** The reason for skipping tests that need PgBouncer; undefined if it is installed. */
export const whyNoPgBouncer: string | undefined = existsSync(program) ? undefined : "needs Debian's pgbouncer";

/** A PgBouncer in transaction mode on a loopback port, as many providers put before a database. */
export class PgBouncer implements AsyncDisposable {
  readonly #directory: TemporaryDirectory;
  readonly #port: number;
  /** Its console speaks PostgreSQL's protocol. */
  readonly #console: PostgresServer;
  #child: ChildProcess | undefined;

  private constructor(directory: TemporaryDirectory, port: number) {
    this.#directory = directory;
    this.#port = port;
    this.#console = new PostgresServer(port, directory.path);
  }

  static async start(server: PostgresServer): Promise<PgBouncer> {
    const pooler = new PgBouncer(await TemporaryDirectory.make(), await freeBasePort());
    await pooler.#start(server).catch(async (error: unknown) => {
      await pooler[Symbol.asyncDispose]();
      throw error;
    });
    return pooler;
  }

  url(database: string): string {
    return `postgres://lic:${postgresPassword}@127.0.0.1:${this.#port}/${database}`;
  }

  /** Sends further transactions to another server. The clients' connections stay open, so they notice nothing. */
  async switchTo(server: PostgresServer): Promise<void> {
    await this.#configure(server);
    await this.#console.sql('reload', 'pgbouncer');
    await this.#console.sql('wait_close', 'pgbouncer');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child?.kill('SIGKILL');
    if (this.#child !== undefined) await exitCodeOf(this.#child);
    await this.#directory[Symbol.asyncDispose]();
  }

  async #start(server: PostgresServer): Promise<void> {
    const { uid = -1, gid = -1 } = account();
    await chown(this.#directory.path, uid, gid);
    await writeFile(this.#directory.at('users.txt'), `"lic" "${postgresPassword}"\n"postgres" ""\n`);
    await this.#configure(server);
    const [command, ...args] = asDaemon([program, this.#directory.at('pgbouncer.ini')]);
    this.#child = spawn(command, args, { ...account(), cwd: '/', stdio: 'ignore' });
    await until('PgBouncer answers', () => this.#console.sql('show version', 'pgbouncer'));
  }

  #configure(server: PostgresServer): Promise<void> {
    const lines = [
      '[databases]',
      `* = host=127.0.0.1 port=${server.port}`,
      '[pgbouncer]',
      'listen_addr = 127.0.0.1',
      `listen_port = ${this.#port}`,
      'unix_socket_dir =',
      'pool_mode = transaction',
      // Each transaction gets another session, so that a test can't pass by the luck of getting the same one.
      'server_round_robin = 1',
      'server_login_retry = 1',
      'auth_type = trust',
      `auth_file = ${this.#directory.at('users.txt')}`,
      'admin_users = postgres',
    ];
    return writeFile(this.#directory.at('pgbouncer.ini'), `${lines.join('\n')}\n`);
  }
}
