import type { Certificate } from '@lic/common/src/keys/certificate.ts';
import { raft } from '@lic/consensus';
import { ed25519Scheme, type Ledger } from '@lic/core';
import { LicError, silentLogger } from '@lic/interfaces';
import { anyOrigin } from '@lic/protocol/internal/api';
import { createMemoryLogStore, MemoryDisk } from '@lic/replication/internal/in-memory';
import { sleep } from '@lic/runtime/internal/async';
import { createServer, type Server, type ServerOptions } from '@lic/server-app';
import { tcp } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
import { unfakedRuntime as runtime } from './unfaked-runtime.ts';

/** The server's name in its license. */
export const serverName = 'test';

/** The server's timing. It is short, because a single server has no peer to wait for. */
const timing = { roundMs: 20, electionTimeoutMinMs: 60, electionTimeoutMaxMs: 120 };
const settings = { leaseMs: 60_000, drift: 0.2, marginMs: 1_000, allowShortLeases: true };
const startMsMax = 30_000;
const pollMs = 2;

type Credentials = Pick<ServerOptions, 'identity' | 'vendorKey' | 'adminToken' | 'readLicense'>;

/** A single server whose in-memory disk and ports outlive it, so that it can be killed and restarted. */
export class MemoryServer {
  /** The listening addresses. The first start fills in their ports. */
  readonly #addresses = ['tcp', 'ws', 'tls', 'wss'].map((scheme) => `${scheme}://127.0.0.1:0`);
  readonly #credentials: Credentials;
  readonly #certificate: Certificate;
  readonly #disk = new MemoryDisk();
  #server: Server | undefined;
  #isNew = true;

  constructor(credentials: Credentials, certificate: Certificate) {
    this.#credentials = credentials;
    this.#certificate = certificate;
  }

  /** Returns the server's address with this scheme, as a list. */
  addresses(scheme: 'tcp' | 'ws' | 'tls' | 'wss'): readonly string[] {
    return this.#addresses.filter((address) => address.startsWith(`${scheme}:`));
  }

  /** Returns the server's ledger. Throws `NO_SERVER` unless the server runs. */
  ledger(): Ledger {
    if (this.#server !== undefined) return this.#server.inspect().ledger;
    throw new LicError('NO_SERVER', 'The test server is not running. After kill(), call restart() first.');
  }

  /** Resolves once the server grants seats. */
  async start(): Promise<void> {
    const server = createServer({
      ...this.#credentials,
      runtime,
      logger: silentLogger,
      transports: [tcp, ws].map((make) => make({ tls: { listen: this.#certificate } })),
      consensus: raft(),
      store: createMemoryLogStore(this.#disk),
      scheme: ed25519Scheme,
      listen: [...this.#addresses],
      servers: [{ name: serverName, addresses: this.#addresses }],
      // A product's tests serve their pages from any origin, and this server's license is worthless.
      origins: [anyOrigin],
      isNew: this.#isNew,
      timing,
      settings,
    });
    try {
      await server.start();
      this.#addresses.splice(0, Infinity, ...server.addresses);
      await server.joined;
      await untilOpen(server);
    } catch (error) {
      await server.stop({ handover: false });
      throw error;
    }
    this.#server = server;
    this.#isNew = false;
  }

  async kill(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    await server?.stop({ handover: false });
  }
}

async function untilOpen(server: Server): Promise<void> {
  const untilMs = runtime.monotonic() + startMsMax;
  for (;;) {
    const { state, ledger } = server.inspect();
    if (state === 'in-control' && ledger.summary().isOpen) return;
    if (runtime.monotonic() > untilMs)
      throw new LicError('TIMEOUT', `The test server is still ${state} after ${startMsMax / 1000} s.`);
    await sleep(runtime, pollMs);
  }
}
