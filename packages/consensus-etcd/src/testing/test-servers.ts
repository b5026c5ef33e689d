import {
  type Consensus,
  type ConsensusContext,
  type ConsensusTiming,
  isLicError,
  sharedIncarnation,
} from '@lic/interfaces';
import { MemoryPeerHub } from '@lic/replication';
import { runtime } from '@lic/runtime';
import { sleep, until } from '@lic/support/waiting';
import { ListMachine } from '@lic/testkit';
import { etcd } from '../etcd.ts';
import type { EtcdOptions } from '../options.ts';
import { testLogger, testTiming } from './test-context.ts';

/** One engine with its state machine and its recorded events. */
export interface TestServer {
  readonly id: string;
  readonly consensus: Consensus<string>;
  readonly machine: ListMachine;
  readonly events: string[];
}

/** Engines of one triad in this process, on a real cluster. */
export class TestServers implements AsyncDisposable {
  readonly hub = new MemoryPeerHub({ schedule: (deliver) => void setImmediate(deliver) });
  readonly #options: EtcdOptions;
  readonly #timing: ConsensusTiming;
  #servers: TestServer[] = [];

  constructor(options: EtcdOptions, timing: ConsensusTiming = testTiming) {
    this.#options = options;
    this.#timing = timing;
  }

  /** The running servers. */
  get all(): readonly TestServer[] {
    return this.#servers;
  }

  async start(...ids: string[]): Promise<this> {
    for (const id of ids) {
      const context: ConsensusContext = {
        runtime,
        logger: testLogger(id),
        network: this.hub.join(id),
        self: { id, incarnation: sharedIncarnation },
        formation: {
          instance: 'test',
          members: ['a', 'b', 'c'].map((each) => ({ id: each, incarnation: sharedIncarnation })),
        },
        timing: this.#timing,
        rankOf: (member) => member.charCodeAt(0),
      };
      const consensus = etcd(this.#options).create<string>(context);
      const machine = new ListMachine();
      const events: string[] = [];
      consensus.on({
        onControlGained: (term) => events.push(`gained ${term}`),
        onControlLost: (term) => events.push(`lost ${term}`),
        onTransferring: (to) => events.push(`transferring ${to}`),
      });
      await consensus.start(machine);
      this.#servers.push({ id, consensus, machine, events });
    }
    return this;
  }

  /** The leader, once all know it. */
  async decided(): Promise<TestServer> {
    const leader = () => this.#servers.find(({ consensus }) => consensus.status().state === 'in-control');
    await until(
      'all servers know the leader',
      () => {
        const id = leader()?.id;
        return id !== undefined && this.#servers.every(({ consensus }) => consensus.status().leader === id);
      },
      { seen: () => this.#servers.map(({ consensus }) => consensus.status()) },
    );
    return leader()!;
  }

  /** Resolves once all state machines are the same and have `text`. */
  async agreeOn(text: string): Promise<void> {
    await until(
      `all have ${text}`,
      () => {
        const hashes = new Set(this.#servers.map(({ machine }) => machine.hash()));
        return hashes.size === 1 && this.#servers[0]!.machine.list.includes(text);
      },
      { seen: () => this.#servers.map(({ id, consensus }) => ({ id, ...consensus.status() })) },
    );
  }

  /** Stops the server gracefully. */
  async stop(server: TestServer): Promise<void> {
    this.#servers = this.#servers.filter((each) => each !== server);
    this.hub.kill(server.id);
    await server.consensus.stop();
  }

  /** Proposes to the leader until the command is certainly applied, as clients do: each text is one request. */
  async propose(text: string): Promise<string> {
    for (;;) {
      const leader = this.#servers.find(({ consensus }) => consensus.status().state === 'in-control');
      try {
        if (leader !== undefined) return (await leader.consensus.propose(Buffer.from(text))).result;
      } catch (error) {
        if (!isLicError(error) || !error.retryable) throw error;
      }
      await sleep(5);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#servers.map(({ consensus }) => consensus.stop()));
  }
}
