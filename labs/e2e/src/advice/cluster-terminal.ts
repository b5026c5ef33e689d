import { readFile } from 'node:fs/promises';
import { lic, type Printed } from '@lic/command/src/testing/lic.ts';
import { type Connection, type Frame, type Listener, silentLogger, type Transport } from '@lic/interfaces';
import { decodeServerMessage } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { type Cluster, type ClusterServer, vendor } from '@lic/simulator';
import { freeBasePort } from '@lic/support/free-ports';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { tcp } from '@lic/transport-tcp';
import { expect } from 'vitest';
import type { Terminal } from './follow.ts';

/** How much virtual time passes between two probes, and how often a condition is probed. */
const probeEveryMs = 2_000;
const probesMax = 30;
/** The longest wait for an answer, in virtual time. */
const answerMsMax = 15_000;

/**
 * Runs the real `lic` command, in this process, against the simulator's cluster. Each server has a port on loopback that
 * forwards frames to the simulated network. During a command, virtual time passes only while an answer is awaited.
 */
export class ClusterTerminal implements Terminal, AsyncDisposable {
  readonly #cluster: Cluster;
  readonly #network: Transport;
  readonly #listeners = new Map<ClusterServer, Listener>();
  /** The first of some ports that refuse connections. They stand for stopped servers: an open port means running. */
  #closedPort = 0;
  readonly #awaitingAnswer = new Set<Connection>();
  #passingTime: Promise<unknown> = Promise.resolve();
  #secret: string;

  private constructor(cluster: Cluster, secret: string) {
    this.#cluster = cluster;
    this.#secret = secret;
    const context = { runtime: cluster.world.runtime('terminal'), logger: silentLogger };
    this.#network = cluster.network.transport('terminal')(context);
  }

  /** A workstation that knows all servers, and has an administrator's secret. The cluster must have a leader. */
  static async ofAdministrator(cluster: Cluster): Promise<ClusterTerminal> {
    const terminal = await ClusterTerminal.withToken(cluster, await cluster.leader(), cluster.servers);
    await using directory = await TemporaryDirectory.make();
    const added = await terminal.lic('admin', 'add', 'ann', '--role', 'admin', '--out', directory.at('secret'));
    expect(added.code, added.stderr).toBe(0);
    terminal.#secret = await readFile(directory.at('secret'), 'utf8');
    await cluster.run(probeEveryMs);
    return terminal;
  }

  /** A terminal on a server's machine, with its admin token. By default it knows only that server's address. */
  static async withToken(
    cluster: Cluster,
    server: ClusterServer,
    known: readonly ClusterServer[] = [server],
  ): Promise<ClusterTerminal> {
    const terminal = new ClusterTerminal(cluster, server.adminToken);
    const transport = tcp()({ runtime, logger: silentLogger });
    for (const one of known) {
      const onConnection = (connection: Connection): void => terminal.#forward(connection, one.address);
      terminal.#listeners.set(one, await transport.listen('tcp://127.0.0.1:0', { onConnection }));
    }
    terminal.#closedPort = await freeBasePort();
    return terminal;
  }

  async lic(...args: readonly string[]): Promise<Printed> {
    const before = process.env;
    process.env = {
      ...before,
      LIC_SERVERS: [...this.#listeners]
        .map(([server, { address }], at) => (server.isUp ? address : `tcp://127.0.0.1:${this.#closedPort + at}`))
        .join(),
      LIC_VENDOR_KEY: vendor.publicKey,
      LIC_ADMIN_TOKEN: this.#secret,
    };
    try {
      return await lic(...args);
    } finally {
      process.env = before;
      await this.#passingTime;
    }
  }

  async until<Value>(what: string, probe: () => Promise<Value | undefined>): Promise<Value> {
    for (let probes = 0; probes < probesMax; probes++) {
      await this.#cluster.run(probeEveryMs);
      const value = await probe();
      if (value !== undefined) return value;
    }
    throw new Error(`waited in vain for ${what}:\n${(await this.lic('status')).stdout}`);
  }

  /** Waits until `lic status` prints this. */
  async untilStatus(text: RegExp): Promise<void> {
    await this.until(String(text), async () => text.test((await this.lic('status')).stdout) || undefined);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#listeners.values()].map((listener) => listener.close()));
  }

  #forward(outer: Connection, address: string): void {
    const dialled = this.#network.dial(address).then(
      (inner) => {
        inner.onFrame((frame) => {
          if (isAnswer(frame)) this.#awaitingAnswer.delete(outer);
          outer.send(frame);
        });
        inner.onClose(end);
        return inner;
      },
      () => end(),
    );
    const end = (): undefined => {
      this.#awaitingAnswer.delete(outer);
      outer.close();
    };
    outer.onFrame((frame) => {
      void dialled.then((inner) => inner?.send(frame) ?? end());
      this.#awaitingAnswer.add(outer);
      const limits = { forMs: answerMsMax, until: () => this.#awaitingAnswer.size === 0 };
      this.#passingTime = this.#passingTime.then(() => this.#cluster.world.run(limits));
    });
    outer.onClose(() => {
      this.#awaitingAnswer.delete(outer);
      void dialled.then((inner) => inner?.close());
    });
  }
}

function isAnswer(frame: Frame): boolean {
  const message = decodeServerMessage(String(frame));
  return message.t === 'welcome' || 'id' in message;
}
