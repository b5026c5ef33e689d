import type { SharedConsensus, TransportFactory } from '@lic/interfaces';

/**
 * Creates a consensus engine from the keys of `consensus` in a server's configuration, except `kind`. The message of an
 * error that it throws is shown as `CONFIG_INVALID`. It should not connect yet, since `lic serve --check` calls it too.
 */
export type EngineFactory = (settings: Readonly<Record<string, unknown>>) => SharedConsensus | Promise<SharedConsensus>;

/** What a custom build adds to the `lic` command. */
export interface PlugIns {
  /** Transports for schemes other than `tcp`, `tls`, `ws` and `wss`. Servers listen and commands connect with them. */
  readonly transports?: readonly TransportFactory[];
  /** Engines with a shared log, by the `consensus.kind` that selects each. `raft` and `etcd` are taken. */
  readonly engines?: Readonly<Record<string, EngineFactory>>;
}
