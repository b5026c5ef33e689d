// The plug-ins of this process. Only its program can pass them: if a configuration or a variable could name code, an
// administrator could change the count of seats.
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

/** Plug-ins that have passed their checks. */
export interface CheckedPlugIns extends Required<PlugIns> {
  /** The schemes that the transports serve. */
  readonly schemes: readonly string[];
}

const none: CheckedPlugIns = { transports: [], engines: {}, schemes: [] };
let installed: CheckedPlugIns | undefined;

/** Sets the plug-ins, before a command runs. The stock command has none. */
export function installPlugIns(checked: CheckedPlugIns | undefined): void {
  installed = checked;
}

export function plugIns(): CheckedPlugIns {
  return installed ?? none;
}

/** Whether a vendor's program has started this command, through `main`. */
export function isCustomBuild(): boolean {
  return installed !== undefined;
}
