import { type Connection, silentLogger, type TransportFactory } from '@lic/interfaces';
import { createMemoryNetwork, type MemoryNetwork, type VirtualWorld } from '@lic/testkit';

/**
 * What a computer's network does with a new connection. A hotel's gateway accepts it, and then either answers with its
 * login page or stays silent.
 */
export type Uplink = 'working' | 'dead' | 'loginPage' | 'silentGateway';

/** The certificate of the hosting process. The team's own servers need none on virtual time. */
export const hostedCertificateSha256 = 'c'.repeat(64);
export const hostedDomain = 'seats.acme.test';
export const hostingHost = 'hosting';

const gatewayCertificateSha256 = 'e'.repeat(64);
const detours = { dead: 'mem://nowhere:1', loginPage: 'mem://gateway:1', silentGateway: 'mem://gateway:2' } as const;

/** The memory network, with addresses of the scheme `tls`, and with the networks that a laptop meets. */
export class Internet {
  /** Its transports are those of servers. */
  readonly network: MemoryNetwork;
  readonly #memory: MemoryNetwork;
  readonly #world: VirtualWorld;
  /** The hosts that programs have connected to. */
  readonly #dialled = new Set<string>();

  constructor(world: VirtualWorld) {
    this.#world = world;
    this.#memory = createMemoryNetwork({ world, latency: { minMs: 2, maxMs: 20 } });
    this.#memory.block('*', 'nowhere');
    this.network = { ...this.#memory, transport: (host) => this.transport(host, () => 'working') };
  }

  async startGateway(): Promise<void> {
    const context = { runtime: this.#world.runtime('gateway'), logger: silentLogger };
    const transport = this.#memory.transport('gateway')(context);
    const showLoginPage = (connection: Connection): void =>
      connection.onFrame(() => {
        connection.send('HTTP/1.1 302 Found');
        connection.close();
      });
    await transport.listen(detours.loginPage, { onConnection: showLoginPage });
    await transport.listen(detours.silentGateway, { onConnection: (connection) => connection.onFrame(() => {}) });
  }

  /** The transport of the process on `host`. */
  transport(host: string, uplink: () => Uplink): TransportFactory {
    return (context) => {
      const memory = this.#memory.transport(host)(context);
      return {
        schemes: ['tls'],
        listen: (address, options) => memory.listen(inMemory(address), options),
        dial: async (address, options) => {
          const { target, certificateSha256 } = routeOf(address, uplink());
          this.#dialled.add(new URL(target).hostname);
          const connection = await memory.dial(target, options);
          return Object.assign(connection, { remote: { address, ...(certificateSha256 && { certificateSha256 }) } });
        },
      };
    };
  }

  /** Makes the open connections of a process silent, without a FIN or a reset. */
  silence(host: string): void {
    for (const other of this.#dialled) this.#memory.halfOpen(host, other);
  }
}

const inMemory = (address: string): string => address.replace('tls:', 'mem:');

function routeOf(address: string, uplink: Uplink): { target: string; certificateSha256?: string } {
  if (uplink !== 'working') return { target: detours[uplink], certificateSha256: gatewayCertificateSha256 };
  if (!address.includes(hostedDomain)) return { target: inMemory(address) };
  return { target: `mem://${hostingHost}:443`, certificateSha256: hostedCertificateSha256 };
}
