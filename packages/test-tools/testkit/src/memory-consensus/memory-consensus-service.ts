import type { Runtime, SharedConsensus } from '@lic/interfaces';
import { HostConnections } from './host-connections.ts';
import { MemoryConsensus, type MemoryConsensusLimits, type ServiceLink } from './memory-consensus.ts';
import { SharedLog } from './shared-log.ts';

/** Options of {@link createMemoryConsensusService}. */
export interface MemoryConsensusServiceOptions extends Partial<MemoryConsensusLimits> {
  /** The service's own runtime. While it is paused, the service keeps its data and does not respond. */
  readonly runtime: Runtime;
  /** One-way latency between a server and the service. Default 1. */
  readonly latencyMs?: number;
}

/** An in-memory counterpart of etcd: a service that holds the shared log and outlives the servers. */
export interface MemoryConsensusService {
  /** Returns the engine for a server. `host` is any name, and identifies it for `cutOff`. */
  engine(host: string): SharedConsensus;
  /** Silently drops messages from the service to `host`. With `everything` (the default), drops both directions. */
  cutOff(host: string, from?: 'everything' | 'answers'): void;
  /** Undoes {@link MemoryConsensusService.cutOff}. */
  heal(host: string): void;
  /** Holds back the requests that `host` sends from now on. */
  holdRequests(host: string): void;
  /** Sends the held requests of `host` on, and stops holding. */
  releaseRequests(host: string): void;
  /**
   * Resets the connection of `host` in place of its next request (`beforeCall`) or of the next answer (`afterCall`). All
   * its calls in flight fail. Resolves when that has happened.
   */
  breakConnection(host: string, when: 'beforeCall' | 'afterCall'): Promise<void>;
  /** Shuts the service down: calls in flight fail, and so do new ones. */
  stop(): void;
  /** Like {@link MemoryConsensusService.stop}, but the service loses what it has not saved: the servers' reports. */
  crash(): void;
  /** Starts the service again after `stop` or `crash`. */
  start(): void;
  /**
   * Copies the service's data. The returned function restores that copy, any number of times. A running engine that has
   * seen newer data is then `fenced`.
   */
  backUp(): () => void;
}

/** The service as the suite's world sees it. */
interface CountingService extends MemoryConsensusService {
  /** How many engines and joins of `host` have connected, and not disconnected. A killed process never disconnects. */
  countConnections(host: string): number;
}

/** Wraps an engine's link to the service. `resets` counts how often the engine's host has lost its connection. */
export type LinkWrapper = (link: ServiceLink, resets: () => number, runtime: Runtime) => ServiceLink;

/** How long a failed call takes, ms. Above 0, so that time passes for an engine that retries immediately. */
const failureMs = 1;

/** How long `join` waits before it tries again, ms. */
const joinAgainMs = 200;

/**
 * Creates a shared service with an empty log. The engines on it are the executable reference of the `Consensus`
 * contract: small, and written for correctness rather than speed. They run on any {@link Runtime}, virtual or real.
 */
export function createMemoryConsensusService(options: MemoryConsensusServiceOptions): MemoryConsensusService {
  return serve(new SharedLog(), options);
}

/** Creates a service around `log`. `wrapLink` wraps each engine's connection to it. */
export function serve(
  log: SharedLog,
  options: MemoryConsensusServiceOptions,
  wrapLink: LinkWrapper = (link) => link,
): CountingService {
  const { runtime, latencyMs = 1, inFlightBytesMax = 16 * 1024 * 1024, snapshotEntries = 1_000 } = options;
  const cuts = new Map<string, 'everything' | 'answers'>();
  const heldRequests = new Map<string, (() => void)[]>();
  const listeners = new Map<ServiceLink, () => void>();
  const hostsByOpenLink = new Map<ServiceLink, string>();
  const connections = new HostConnections();

  const toService = (host: string, arrive: () => void): void => {
    const held = heldRequests.get(host);
    if (held !== undefined) {
      held.push(arrive);
      return;
    }
    runtime.setTimer(latencyMs, () => {
      if (cuts.get(host) !== 'everything') arrive();
    });
  };
  /** Delivery runs on the client's runtime: later if the process is paused, never if it is dead. */
  const toClient = (host: string, client: Runtime, arrive: () => void): void => {
    runtime.setTimer(latencyMs, () => {
      if (!cuts.has(host)) client.setTimer(0, arrive);
    });
  };

  const connect = (host: string, client: Runtime): ServiceLink => {
    const link: ServiceLink = {
      ask: (deed, limitMs) =>
        new Promise((resolve) => {
          const limit = client.setTimer(limitMs, () => {
            call.end();
            resolve(undefined);
          });
          const call = connections.begin(host, () => {
            limit.cancel();
            client.setTimer(failureMs, () => resolve(undefined));
          });
          toService(host, () => {
            if (!call.passes('beforeCall')) return;
            const changesBefore = log.changes;
            const answer = deed(log, runtime.monotonic());
            if (log.changes > changesBefore) for (const [other, tell] of listeners) if (other !== link) tell();
            if (!call.passes('afterCall')) return;
            toClient(host, client, () => {
              call.end();
              limit.cancel();
              resolve(answer);
            });
          });
        }),
      onChange(listener) {
        listeners.set(link, () => toClient(host, client, listener));
      },
      close() {
        listeners.delete(link);
        hostsByOpenLink.delete(link);
      },
    };
    hostsByOpenLink.set(link, host);
    return link;
  };

  return {
    engine: (host) => ({
      async join({ runtime: client, proposal, signal, onWaiting }) {
        for (;;) {
          signal.throwIfAborted();
          const againMs = client.monotonic() + joinAgainMs;
          const link = connect(host, client);
          const record = await link.ask((shared) => shared.found(proposal), joinAgainMs);
          link.close();
          if (record !== undefined) return record;
          onWaiting('the shared service does not answer');
          const leftMs = againMs - client.monotonic();
          if (leftMs >= 1) await new Promise<void>((resolve) => client.setTimer(leftMs, resolve));
        }
      },
      create: (context) =>
        new MemoryConsensus(
          context,
          wrapLink(connect(host, context.runtime), () => connections.resets(host), context.runtime),
          { inFlightBytesMax, snapshotEntries },
        ),
    }),
    cutOff: (host, from = 'everything') => void cuts.set(host, from),
    heal: (host) => void cuts.delete(host),
    holdRequests: (host) => void heldRequests.set(host, heldRequests.get(host) ?? []),
    releaseRequests(host) {
      const held = heldRequests.get(host) ?? [];
      heldRequests.delete(host);
      for (const arrive of held) toService(host, arrive);
    },
    breakConnection: (host, when) => connections.breakAt(host, when),
    countConnections: (host) => [...hostsByOpenLink.values()].filter((each) => each === host).length,
    stop: () => connections.refuse(),
    crash() {
      connections.refuse();
      log.crash();
    },
    start: () => connections.accept(),
    backUp: () => log.backUp(),
  };
}
