import { LicError, type PeerId } from '@lic/interfaces';
import type { Message } from '../core/messages.ts';
import { decodeMessage, encodeMessage } from '../wire/codec.ts';
import { CoreHarness } from './core-harness.ts';
import type { CoreHarnessOptions, RestartOptions } from './core-harness-options.ts';
import { harnessMember } from './harness-entries.ts';
import { defaultMembers } from './harness-state.ts';
import { transitText } from './message-text.ts';

/** A message between two servers of a {@link CoreNetwork}. */
export interface InTransit {
  readonly from: PeerId;
  readonly to: PeerId;
  readonly message: Message;
}

/** Selects messages that match all given fields. */
export interface MessageFilter {
  readonly from?: PeerId;
  readonly to?: PeerId;
  readonly type?: Message['type'];
}

/** Options of a {@link CoreNetwork}, for all servers unless `servers` overrides them. */
export interface CoreNetworkOptions extends Omit<CoreHarnessOptions, 'id' | 'incarnation' | 'now' | 'trace'> {
  /** The servers to start, with their own options. Default: all `members`. */
  readonly servers?: Readonly<Record<PeerId, Omit<CoreHarnessOptions, 'now' | 'trace'>>>;
  /** Called with a line for everything that happens. */
  readonly trace?: (line: string) => void;
}

/** Limit of {@link CoreNetwork.stabilize}, in case servers exchange messages for ever. */
const stabilizeRoundsMax = 1_000;

/**
 * Several cores and the messages between them. Messages are delivered and time passes only on request, in any order. Each server has its own clock, which is
 * ahead if only that server was advanced.
 *
 * ```ts
 * const net = new CoreNetwork({ members: ['a', 'b', 'c'] });
 * net.at('a').campaign();
 * net.stabilize();
 * net.leader?.propose('x');
 * net.partition(['a'], ['b', 'c']);
 * ```
 */
export class CoreNetwork {
  readonly options: CoreNetworkOptions;
  readonly #servers = new Map<PeerId, CoreHarness>();
  /** Crashed servers, in their last state. */
  readonly #down = new Map<PeerId, CoreHarness>();
  readonly #cut = new Set<string>();
  #transit: InTransit[] = [];
  /** Time that has passed for all servers. Milliseconds. */
  now = 0;

  constructor(options: CoreNetworkOptions = {}) {
    this.options = options;
    const { servers } = options;
    const ids = servers === undefined ? (options.members ?? defaultMembers) : Object.keys(servers);
    for (const each of ids) {
      const { id } = harnessMember(each);
      this.start(id, servers?.[id]);
    }
  }

  /** The running servers, by name. */
  get servers(): ReadonlyMap<PeerId, CoreHarness> {
    return this.#servers;
  }

  /** Returns a running server. Throws `HARNESS_STATE` if it is down. */
  at(id: PeerId): CoreHarness {
    const server = this.#servers.get(id);
    if (server === undefined) {
      const up = [...this.#servers.keys()].join(', ');
      throw new LicError(
        'HARNESS_STATE',
        `Server ${id} is not running in this network. Running servers: ${up || 'none'}.`,
      );
    }
    return server;
  }

  /** The leader of the highest term that has one. */
  get leader(): CoreHarness | undefined {
    const leaders = [...this.#servers.values()].filter((server) => server.isLeader);
    return leaders.sort((a, b) => b.state.term - a.state.term)[0];
  }

  /** The messages in flight, oldest first. */
  get messages(): readonly InTransit[] {
    this.#collect();
    return this.#transit;
  }

  /** Starts a server. Replaces one with the same name. */
  start(id: PeerId, options: Omit<CoreHarnessOptions, 'now' | 'trace'> = {}): CoreHarness {
    const { servers: _, trace, ...common } = this.options;
    const given = { snapshots: 'auto' as const, ...common, ...options };
    return this.#add(new CoreHarness({ ...given, id, now: this.now, ...this.#tracing(id, trace) }));
  }

  /** Adds an existing harness to the network. */
  put(server: CoreHarness): CoreHarness {
    return this.#add(server);
  }

  /** Cuts a server's power: only its disk remains. Messages that it has sent are still delivered. */
  crash(id: PeerId): void {
    this.#collect();
    this.#down.set(id, this.at(id));
    this.#servers.delete(id);
    this.options.trace?.(`${id} crashed`);
  }

  /** Restarts a server from its disk. A running one crashes first. */
  restart(id: PeerId, options: RestartOptions = {}): CoreHarness {
    if (this.#servers.has(id)) this.crash(id);
    const before = this.#down.get(id);
    if (before === undefined) throw new LicError('HARNESS_STATE', `Server ${id} has never been part of this network.`);
    this.options.trace?.(`${id} restarted`);
    return this.#add(before.restart({ now: Math.max(this.now, before.now), ...options }));
  }

  pending(which: MessageFilter = {}): InTransit[] {
    return this.messages.filter((each) => fits(each, which));
  }

  /**
   * Delivers the messages that are in flight now, oldest first, but not the replies to them. Messages over a cut link,
   * or to a crashed server, are lost. Returns how many were selected.
   */
  deliver(which: MessageFilter | InTransit = {}, most = Number.POSITIVE_INFINITY): number {
    const wanted = 'message' in which ? [which] : this.pending(which).slice(0, most);
    for (const each of wanted) this.#arrive(each);
    this.#collect();
    return wanted.length;
  }

  /** Drops messages. Returns how many. */
  drop(which: MessageFilter | InTransit = {}, most = Number.POSITIVE_INFINITY): number {
    const wanted = 'message' in which ? [which] : this.pending(which).slice(0, most);
    for (const each of wanted) this.#remove(each, 'lost');
    return wanted.length;
  }

  /** Duplicates messages. */
  duplicate(which: MessageFilter = {}): void {
    this.#transit.push(...this.pending(which).map((each) => ({ ...each })));
  }

  /** Reorders the messages in flight: reversed, or by `order`. */
  reorder(order: (messages: InTransit[]) => InTransit[] = (messages) => messages.reverse()): void {
    this.#transit = order([...this.messages]);
  }

  /** Partitions the network. Only servers of one group reach each other; a server in no group reaches nobody. */
  partition(...groups: readonly (readonly PeerId[])[]): void {
    this.heal();
    const ids = [...this.#servers.keys(), ...this.#down.keys()];
    for (const from of ids) {
      for (const to of ids) {
        if (!groups.some((group) => group.includes(from) && group.includes(to))) this.cut(from, to);
      }
    }
  }

  /** Cuts the link from `from` to `to`, in this direction only. */
  cut(from: PeerId, to: PeerId): void {
    this.#cut.add(`${from}>${to}`);
  }

  /** Cuts all links of a server. */
  isolate(id: PeerId): void {
    for (const other of [...this.#servers.keys(), ...this.#down.keys()]) {
      this.cut(id, other);
      this.cut(other, id);
    }
  }

  /** Restores all links. */
  heal(): void {
    this.#cut.clear();
  }

  /**
   * Delivers all messages and finishes all writes until there are none left; with `ids`, only those of these servers.
   * No time passes.
   */
  stabilize(...ids: readonly PeerId[]): void {
    const takesPart = (id: PeerId) => ids.length === 0 || ids.includes(id);
    for (let round = 0; round < stabilizeRoundsMax; round += 1) {
      let moved = 0;
      for (const server of this.#servers.values()) {
        if (server.write === null || !takesPart(server.id)) continue;
        server.finishWrite();
        moved += 1;
      }
      for (const each of this.pending().filter(({ from, to }) => takesPart(from) && takesPart(to))) {
        this.#arrive(each);
        moved += 1;
      }
      if (moved === 0) return;
    }
    const last = this.#transit.slice(0, 5).map(transitText).join('; ');
    throw new LicError(
      'HARNESS_STATE',
      `The servers did not stabilize in ${stabilizeRoundsMax} rounds. Messages still in flight: ${last}.`,
    );
  }

  /** Advances time for all servers. Delivers nothing. */
  advance(byMs: number): void {
    this.now += byMs;
    for (const server of this.#servers.values()) server.advance(byMs);
    this.#collect();
  }

  /** Advances time, and delivers everything after each tick of any server. */
  run(forMs: number): void {
    const end = this.now + forMs;
    this.stabilize();
    while (this.now < end) {
      const soonest = Math.min(...[...this.#servers.values()].map((server) => server.core.wakeAt() - server.now));
      this.advance(Math.min(end - this.now, Math.max(soonest, 1)));
      this.stabilize();
    }
  }

  /** Returns a copy in the same state, to try an alternative. */
  fork(): CoreNetwork {
    const copy = new CoreNetwork({ ...this.options, servers: {} });
    copy.now = this.now;
    for (const [id, server] of this.#servers) copy.#servers.set(id, server.fork());
    for (const [id, server] of this.#down) copy.#down.set(id, server.fork());
    for (const cut of this.#cut) copy.#cut.add(cut);
    copy.#transit = [...this.messages];
    for (const server of copy.#servers.values()) server.takeAll();
    return copy;
  }

  /** One line for each server. */
  describe(): string[] {
    return [...this.#servers.values()].map((server) => `${server.id}: ${server.describe()}`);
  }

  #tracing(id: PeerId, trace: ((line: string) => void) | undefined): Pick<CoreHarnessOptions, 'trace'> {
    return trace === undefined ? {} : { trace: (line) => trace(`${id} ${line}`) };
  }

  #add(server: CoreHarness): CoreHarness {
    this.#down.delete(server.id);
    this.#servers.set(server.id, server);
    return server;
  }

  #collect(): void {
    for (const server of this.#servers.values()) {
      for (const { to, message } of server.takeAll()) {
        // Encoded and decoded, as on a real link, so that cores share no objects.
        this.#transit.push({ from: server.id, to, message: decodeMessage(encodeMessage(message)) });
      }
    }
  }

  #remove(each: InTransit, what: string): void {
    const at = this.#transit.indexOf(each);
    if (at < 0) throw new LicError('HARNESS_STATE', `The message ${transitText(each)} is not in flight.`);
    this.#transit.splice(at, 1);
    this.options.trace?.(`${transitText(each)} (${what})`);
  }

  #arrive(each: InTransit): void {
    const { from, to, message } = each;
    const server = this.#servers.get(to);
    if (server === undefined || this.#cut.has(`${from}>${to}`)) {
      this.#remove(each, 'lost');
      return;
    }
    this.#remove(each, 'delivered');
    server.deliver(from, message);
  }
}

function fits({ from, to, message }: InTransit, which: MessageFilter): boolean {
  return (
    (which.from === undefined || which.from === from) &&
    (which.to === undefined || which.to === to) &&
    (which.type === undefined || which.type === message.type)
  );
}
