import type { Consensus, ConsensusTiming, PeerId, SharedJoin } from '@lic/interfaces';
import type { CapabilityManifest } from '../suite/manifest.ts';

/**
 * - `isShared`: the log is in a shared service (`SharedConsensus`), not on the servers' disks (`ConsensusFactory`).
 *   Needs {@link ConsensusServer.join}.
 * - `canCutOff`: a server can be cut off. Needs {@link ConsensusServer.cutOff}.
 * - `canPause`: a process can be paused. Needs {@link ConsensusServer.pause}.
 */
export type ConsensusCapability = 'isShared' | 'canCutOff' | 'canPause';

/** Declares each {@link ConsensusCapability} of an engine and its world, and those that are false unless named. */
export type ConsensusCapabilities = CapabilityManifest<ConsensusCapability> & {
  /** A server's requests can be delayed. Needs {@link ConsensusServer.holdRequests}. */
  readonly canDelay?: boolean;
  /** The shared service can be restored from an older copy. Needs {@link ConsensusWorld.backUp}. */
  readonly canRestore?: boolean;
  /** A server's live connections can be broken. Needs {@link ConsensusServer.breakConnection}. */
  readonly canBreak?: boolean;
  /**
   * The shared service can be stopped, and started again after any time. Needs {@link ConsensusWorld.stopStore} and
   * {@link ConsensusWorld.startStore}.
   */
  readonly canRestart?: boolean;
  /** The shared service can crash. Needs {@link ConsensusWorld.crashStore} and {@link ConsensusWorld.startStore}. */
  readonly canCrash?: boolean;
  /** A server's wall clock can be moved. Needs {@link ConsensusServer.stepWall}. */
  readonly canStepWall?: boolean;
  /** A server's open connections can be counted. Needs {@link ConsensusServer.countConnections}. */
  readonly canCountConnections?: boolean;
};

/** One server in a {@link ConsensusWorld}. */
export interface ConsensusServer {
  readonly id: PeerId;
  /** Creates a process on this server's disk and returns its engine, not started. Called only while no process runs. */
  boot(): Promise<Consensus<string>>;
  /** Kills the process. Its unsynced writes are lost, and none of its messages is delivered any more. */
  kill(): Promise<void>;
  /**
   * Capability `canCutOff`: silently drops messages from the other servers and the shared service to this server. With
   * `everything`, drops its outgoing messages too.
   */
  cutOff?(from: 'everything' | 'answers'): void;
  /** Capability `canCutOff`: undoes `cutOff`. */
  heal?(): void;
  /** Capability `canPause`: pauses the process (SIGSTOP). Its clocks keep running, and incoming messages are queued. */
  pause?(): void;
  /** Capability `canPause`: resumes the process, which then handles the queued messages. */
  resume?(): void;
  /**
   * Capability `canDelay`: holds back all that this server sends from now on, to the shared service or, without one, to
   * the other servers. The process keeps running, and still receives messages.
   */
  holdRequests?(): void;
  /**
   * Capability `canDelay`: sends the held requests on in order, also those that the server no longer waits for, and
   * stops holding. A `holdRequests` right after this call holds only later requests.
   */
  releaseRequests?(): void;
  /**
   * Capability `canBreak`: resets this server's connections to the shared service or, without one, to the other servers.
   * With `beforeCall`, that happens when it next sends a request, which is lost. With `afterCall`, it happens in place of
   * the next answer, so the request has taken effect. New connections work. Resolves once the connections are broken.
   */
  breakConnection?(when: 'beforeCall' | 'afterCall'): Promise<void>;
  /**
   * Capability `canStepWall`: moves this server's wall clock, `Runtime.now`, by `byMs`, which may be negative. Steps add
   * up, and also apply to the server's later processes. The monotonic clock and the timers are not affected.
   */
  stepWall?(byMs: number): void;
  /**
   * Capability `canCountConnections`: how many connections this server has open to the shared service, including those
   * of `join`. Without a shared service, its open log store counts as one.
   */
  countConnections?(): number | Promise<number>;
  /** Capability `isShared`: `SharedConsensus.join` of this server, with its own runtime and logger. */
  join?(join: Pick<SharedJoin, 'proposal' | 'signal' | 'onWaiting'>): Promise<Uint8Array>;
}

/** The environment of one test: three servers that have formed a triad. None runs yet. */
export interface ConsensusWorld {
  /** In order of rank. */
  readonly servers: readonly ConsensusServer[];
  /** The engines' timeouts. Long enough that a busy machine causes no election. */
  readonly timing: ConsensusTiming;
  /**
   * A server that lacks at least this many entries is brought up to date by a snapshot. Small: the suite proposes twice
   * as many.
   */
  readonly snapshotEntries: number;
  /** The engines' limit above which proposals fail with `BUSY`: from 1 MiB to a few MiB. */
  readonly inFlightBytesMax: number;
  /**
   * Capability `canRestart`: how long one case keeps the shared service down. It must exceed every lease, expiry and
   * retry budget of the engine. Default 35 000.
   */
  readonly longOutageMs?: number;
  /** Advances time until `promise` settles, and settles like it. Rejects after a timeout. */
  run<Value>(promise: Promise<Value>): Promise<Value>;
  /** Advances time until `condition` holds. Rejects after a timeout. */
  until(condition: () => boolean): Promise<void>;
  /** Advances time by `ms`. */
  pass(ms: number): Promise<void>;
  /**
   * Capability `canRestore`: copies the data of the shared service. The returned function replaces the service's data
   * with that copy, while the servers keep running.
   */
  backUp?(): Promise<() => Promise<void>>;
  /**
   * Capability `canRestart`: shuts the shared service down in an orderly way. Its connections end, and new ones are
   * refused. Clocks keep running, so whatever expires in the service has expired after a long stop.
   */
  stopStore?(): Promise<void>;
  /** Capability `canCrash`: like `stopStore`, but kills the service, which loses all that it has not saved to disk. */
  crashStore?(): Promise<void>;
  /** Capabilities `canRestart` and `canCrash`: starts the service on its old data. Resolves once it accepts requests. */
  startStore?(): Promise<void>;
  dispose?(): Promise<void>;
}

/** A world typed with all optional methods. Cases call only those that the capabilities declare. */
export interface CapableWorld extends ConsensusWorld {
  readonly servers: readonly Required<ConsensusServer>[];
  backUp(): Promise<() => Promise<void>>;
  stopStore(): Promise<void>;
  crashStore(): Promise<void>;
  startStore(): Promise<void>;
}
