import { readFile } from 'node:fs/promises';
import { spawnSync } from './children.ts';
import { freeBasePort } from './free-ports.ts';
import { askHttp } from './http-client.ts';
import { startProxy, withValues } from './proxy-programs.ts';
import { inRepository } from './repository.ts';
import type { TemporaryDirectory } from './temporary-directory.ts';

/** The reason for skipping tests that need HAProxy; undefined if it is installed. */
export const whyNoHaproxy: string | undefined =
  spawnSync('which', ['haproxy']).status === 0 ? undefined : "needs Debian's haproxy";

/** The ports of a hosting process on 127.0.0.1. */
export interface Backend {
  readonly port: number;
  readonly httpPort: number;
}

/** `hash` spreads the customers. `standby` sends all to the first process, and to the next only while that is down. */
export type Balancing = 'hash' | 'standby';

/** What HAProxy's statistics say about one process. */
export interface BackendState {
  readonly isUp: boolean;
  readonly connections: number;
}

/** What the manual adds to the first and to each further `server` line for a standby. */
export const standbyOptions = { first: 'on-marked-up shutdown-backup-sessions', further: 'backup' } as const;

const shippedServers = '  server seats1 10.0.0.11:7443 port 7444\n  server seats2 10.0.0.12:7443 port 7444\n';

/** A real HAProxy with the shipped configuration for hosting processes. Only its addresses differ. */
export class HostingBalancer implements AsyncDisposable {
  /** The port for clients on 127.0.0.1. The next one has the statistics. */
  readonly port: number;
  readonly #directory: TemporaryDirectory;
  readonly #config: string;
  #proxy: AsyncDisposable | undefined;

  private constructor(port: number, directory: TemporaryDirectory, config: string) {
    this.port = port;
    this.#directory = directory;
    this.#config = config;
  }

  /** Prepares a balancer, which {@link start} starts. */
  static async make(
    directory: TemporaryDirectory,
    backends: readonly Backend[],
    balancing: Balancing,
  ): Promise<HostingBalancer> {
    const port = await freeBasePort();
    const config = withValues(await readFile(inRepository('packaging/hosting/haproxy.cfg'), 'utf8'), {
      'bind :443': `bind 127.0.0.1:${port}`,
      [shippedServers]: backends.map((backend, index) => serverLine(backend, index, balancing)).join(''),
    });
    const statistics = `listen stats\n  mode http\n  bind 127.0.0.1:${port + 1}\n  stats uri /\n`;
    return new HostingBalancer(port, directory, config + statistics);
  }

  get isRunning(): boolean {
    return this.#proxy !== undefined;
  }

  /** Starts HAProxy, also after {@link kill}. Balancers that share a directory must start one after the other. */
  async start(): Promise<void> {
    this.#proxy = await startProxy('haproxy', { directory: this.#directory, config: this.#config, port: this.port });
  }

  /** Sends SIGKILL, and waits for the exit. */
  async kill(): Promise<void> {
    const proxy = this.#proxy;
    this.#proxy = undefined;
    await proxy?.[Symbol.asyncDispose]();
  }

  /** The state of each process, in their order. */
  async backends(): Promise<BackendState[]> {
    const { body } = await askHttp(`http://127.0.0.1:${this.port + 1}/;csv`);
    const [header, ...rows] = String(body)
      .split('\n')
      .map((line) => line.split(','));
    if (header === undefined) throw new Error('HAProxy has sent no statistics.');
    return rows
      .filter((row) => row[header.indexOf('svname')]?.startsWith('seats'))
      .map((row) => ({
        // "UP 1/2" is a process whose last check has failed.
        isUp: row[header.indexOf('status')] === 'UP',
        connections: Number(row[header.indexOf('scur')]),
      }));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill();
  }
}

function serverLine({ port, httpPort }: Backend, index: number, balancing: Balancing): string {
  const line = `  server seats${index + 1} 127.0.0.1:${port} port ${httpPort}`;
  if (balancing === 'hash') return `${line}\n`;
  return `${line} ${index === 0 ? standbyOptions.first : standbyOptions.further}\n`;
}
