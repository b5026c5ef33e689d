import type { TransportFactory } from '@lic/interfaces';
import type { SeededRandom, VirtualWorld } from '@lic/runtime/internal/virtual';
import type { MemoryConnection, TransportCosts } from './memory-connection.ts';
import {
  breakLink,
  type MemoryLink,
  type MemoryListener,
  type MemoryProcess,
  type NetworkCore,
} from './memory-link.ts';
import { memoryTransport } from './memory-transport.ts';
import { type Item, Pipe, type PipeWorld } from './pipe.ts';
import type { TransportLimits } from './transport-limits.ts';

/** The range from which each item's random latency is picked. */
export interface Latency {
  readonly minMs: number;
  readonly maxMs: number;
}

/** How other hosts see the death of a process. */
export type SeenAs = 'reset' | 'orderly' | 'silence';

/** Options of {@link createMemoryNetwork}. */
export interface MemoryNetworkOptions {
  /** Provides time and randomness. The network has its own random stream, so that one seed gives one run. */
  readonly world: VirtualWorld;
  /** Between different hosts. Default 1 – 5 ms; on one host there is none. */
  readonly latency?: Latency;
  /** The address of this host as the other end of a connection sees it (IPv6 without brackets). Default: its name. */
  readonly addressOf?: (host: string) => string | undefined;
  /**
   * Called for each frame that arrives. `isLate`: it is the first frame of its connection to be overtaken by a frame of
   * a newer connection, between the same hosts and in the same direction.
   */
  readonly onArrival?: (from: string, to: string, isLate: boolean) => void;
}

/**
 * Hosts joined by links that may be slow, cut or lossy. Addresses are `mem://host:port`. Within a connection order is
 * kept, as TCP does; between connections it is not.
 */
export interface MemoryNetwork {
  /**
   * A transport of the process that runs on `host`, until `killHost` ends it. Defaults: {@link memoryLimits}, and no
   * costs. Costs are {@link VirtualRuntime.work} of the runtime that the transport is given.
   */
  transport(host: string, limits?: Partial<TransportLimits>, costs?: TransportCosts): TransportFactory;
  /** Sets the latency of one direction. Without `link`, sets the default. */
  setLatency(latency: Latency, link?: { readonly from: string; readonly to: string }): void;
  /** Sets the probability (0 – 1) that a frame resets its connection at both ends. Default 0. */
  setConnectionLoss(chance: number): void;
  /**
   * Holds all traffic from one host to the other; `*` means every host. Dials hang, and connections last until their
   * silence limit. Held frames arrive after `heal` if their connection is still open.
   */
  block(from: string, to: string): void;
  /** Blocks all traffic between the two groups. */
  partition(hosts: readonly string[], others: readonly string[]): void;
  /** Undoes `block(from, to)`; without arguments, every block. */
  heal(from?: string, to?: string): void;
  /** Lets dials from other hosts to this one hang, as a firewall does that passes only open connections. Returns its undo. */
  dropDials(host: string): () => void;
  /**
   * Stalls each connection from one host to the other at its first frame above `bytesMax`, as a path with too small an
   * MTU does. Returns its undo.
   */
  dropLargeFrames(from: string, to: string, bytesMax: number): () => void;
  /**
   * Makes all open connections between the two hosts half-open. Each end finds out only by its silence limit. With
   * `one-way`, frames from `other` still reach `host`.
   */
  halfOpen(host: string, other: string, ways?: 'both' | 'one-way'): void;
  /**
   * Delays frames from `from` to `to` by `byMs` on the connections that are open now. The returned function resets
   * these at `from` only. If `from` dials again immediately, its old frames arrive after the first frames of the new
   * connection.
   */
  lag(from: string, to: string, byMs: number): () => void;
  /** Resets every connection of the host, or of the two, at both ends simultaneously, also over blocked links. */
  resetAll(host: string, other?: string): void;
  /**
   * Kills the process on `host`: its callbacks are no longer called, and dials to it are refused. The others see its
   * connections end after the latency: as `reset` (default), as `orderly` (an operating system that closes a killed
   * process's sockets), or as `silence` (power loss). `transport(host)` starts the next process.
   */
  killHost(host: string, options?: { readonly seenAs?: SeenAs }): void;
  /** How many connections are open, of one host or of all. */
  connectionCount(host?: string): number;
}

/** The defaults of a memory transport. */
export const memoryLimits: TransportLimits = {
  frameBytesMax: 16 * 1024 * 1024,
  highWaterBytes: 256 * 1024,
  lowWaterBytes: 64 * 1024,
  sendBufferBytesMax: 32 * 1024 * 1024,
  connectionsMax: 10_000,
  dialMsMax: 5_000,
  lingerMsMax: 1_000,
  // Longer than the heartbeat interval at the default lease, so that clients need no extra probes.
  pingAfterMs: 20_000,
  silenceMsMax: 60_000,
};

const noCosts: TransportCosts = { acceptMs: 0, frameMs: 0, kibibyteMs: 0 };

/** Makes a network on virtual time, and with it the transports of its hosts. */
export function createMemoryNetwork(options: MemoryNetworkOptions): MemoryNetwork {
  const { world } = options;
  const random: SeededRandom = world.random.fork('memory network');
  const links = new Set<MemoryLink>();
  const blocks = new Set<string>();
  const filters = new Set<PipeWorld['isBlocked']>();
  const latencies = new Map<string, Latency>();
  const processes = new Map<string, MemoryProcess>();
  const listeners = new Map<string, MemoryListener>();
  let latency = options.latency ?? { minMs: 1, maxMs: 5 };
  let lossChance = 0;
  let lastPort = 40_000;
  let linksOpened = 0;
  const newestArrived = new Map<string, number>();
  const { onArrival } = options;
  const countArrivals = (
    tell: (isLate: boolean) => void,
    { way, link }: { way: string; link: number },
  ): (() => void) => {
    let wasLate = false;
    return () => {
      const newest = newestArrived.get(way) ?? 0;
      if (link > newest) newestArrived.set(way, link);
      const isLate = link < newest && !wasLate;
      wasLate ||= isLate;
      tell(isLate);
    };
  };
  const arrived = (from: string, to: string, link: number): (() => void) | undefined =>
    onArrival && countArrivals((isLate) => onArrival(from, to, isLate), { way: arrow(from, to), link });

  const hasBlock = (from: string, to: string): boolean =>
    blocks.size > 0 && (blocks.has(arrow(from, to)) || blocks.has(arrow(from, '*')) || blocks.has(arrow('*', to)));
  const isFiltered = (from: string, to: string, item: Item): boolean =>
    filters.size > 0 && [...filters].some((filter) => filter(from, to, item));

  const pipeWorld: PipeWorld = {
    get nowMs() {
      return world.nowMs;
    },
    random,
    schedule: (delayMs, run) => world.schedule(delayMs, run),
    isBlocked: (from, to, item) => hasBlock(from, to) || isFiltered(from, to, item),
    latencyMs(from, to) {
      if (from === to) return 0;
      const { minMs, maxMs } = latencies.get(arrow(from, to)) ?? latency;
      return minMs + random.float() * (maxMs - minMs);
    },
  };
  const core: NetworkCore = {
    listeners,
    freePort: () => ++lastPort,
    seenAs(host) {
      const address = options.addressOf?.(host) ?? host;
      return address.includes(':') ? `[${address}]` : address;
    },
    openLink(dialer, acceptor) {
      const number = ++linksOpened;
      const up = new Pipe(pipeWorld, dialer, acceptor, arrived(dialer, acceptor, number));
      const down = new Pipe(pipeWorld, acceptor, dialer, arrived(acceptor, dialer, number));
      const link: MemoryLink = {
        hosts: [dialer, acceptor],
        up,
        down,
        isDialing: true,
        isGivenUp: false,
        dialed: undefined,
        accepted: undefined,
      };
      links.add(link);
      return link;
    },
    release(link) {
      if (!link.isDialing && link.dialed === undefined && link.accepted === undefined) links.delete(link);
    },
    takesConnection: () => lossChance > 0 && random.chance(lossChance),
  };

  const updatePipes = (): void => {
    for (const { up, down } of links) {
      up.update();
      down.update();
    }
  };
  const addFilter = (filter: PipeWorld['isBlocked']): (() => void) => {
    filters.add(filter);
    return () => {
      filters.delete(filter);
      updatePipes();
    };
  };
  const linksOf = (host: string, other?: string): MemoryLink[] =>
    [...links].filter(
      ({ hosts: [dialer, acceptor] }) =>
        (dialer === host && (other ?? acceptor) === acceptor) || (acceptor === host && (other ?? dialer) === dialer),
    );

  return {
    transport:
      (host, limits, costs = noCosts) =>
      (context) => {
        const process = processes.get(host) ?? { host, isAlive: true };
        processes.set(host, process);
        return memoryTransport({ core, process, context, limits: { ...memoryLimits, ...limits }, costs });
      },
    setLatency(value, link) {
      if (link === undefined) latency = value;
      else latencies.set(arrow(link.from, link.to), value);
    },
    setConnectionLoss(chance) {
      lossChance = chance;
    },
    block(from, to) {
      blocks.add(arrow(from, to));
      updatePipes();
    },
    partition(hosts, others) {
      for (const host of hosts)
        for (const other of others) {
          blocks.add(arrow(host, other));
          blocks.add(arrow(other, host));
        }
      updatePipes();
    },
    heal(from, to) {
      if (from === undefined || to === undefined) blocks.clear();
      else blocks.delete(arrow(from, to));
      updatePipes();
    },
    dropDials: (host) => addFilter((from, to, item) => item.kind === 'open' && to === host && from !== host),
    dropLargeFrames: (sender, receiver, bytesMax) =>
      addFilter(
        (from, to, item) => from === sender && to === receiver && item.kind === 'frame' && item.byteCount > bytesMax,
      ),
    halfOpen(host, other, ways = 'both') {
      for (const { up, down } of linksOf(host, other))
        for (const pipe of [up, down]) if (ways === 'both' || pipe.from === host) pipe.cut();
    },
    lag(from, to, byMs) {
      const lagged = linksOf(from, to).map((link) => ({ link, out: link.hosts[0] === from ? link.up : link.down }));
      for (const { out } of lagged) out.lag(byMs);
      return () => {
        for (const { link, out } of lagged) {
          const isDialer = out === link.up;
          const end = isDialer ? link.dialed : link.accepted;
          if (end === undefined) continue;
          (isDialer ? link.down : link.up).cut();
          end.receive({ kind: 'reset' });
          out.push({ kind: 'reset' });
        }
      };
    },
    resetAll(host, other) {
      for (const link of linksOf(host, other)) breakLink(link);
    },
    killHost(host, { seenAs = 'reset' } = {}) {
      const process = processes.get(host);
      if (process !== undefined) process.isAlive = false;
      processes.delete(host);
      for (const [address, listener] of listeners) if (listener.host === host) listeners.delete(address);
      for (const link of linksOf(host)) {
        if (link.hosts[0] === host) die(link.dialed, link.up, link.down, seenAs);
        if (link.hosts[1] === host) die(link.accepted, link.down, link.up, seenAs);
        if (link.hosts[1] === host && link.isQueued === true) link.down.push({ kind: 'reset' });
      }
    },
    connectionCount: (host) => (host === undefined ? links.size : linksOf(host).length),
  };
}

/** Removes the end that belongs to a killed process. */
function die(end: MemoryConnection | undefined, out: Pipe, into: Pipe, seenAs: SeenAs): void {
  if (seenAs === 'silence') {
    into.cut();
    out.cut();
  } else if (end !== undefined) {
    into.cut();
    if (seenAs === 'reset') out.dropTail();
    out.push({ kind: seenAs === 'reset' ? 'reset' : 'end' });
  }
  end?.vanish();
}

function arrow(from: string, to: string): string {
  return `${from}>${to}`;
}
