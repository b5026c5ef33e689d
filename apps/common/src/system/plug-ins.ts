// The plug-ins of this process. Only its program can pass them: if a configuration or a variable could name code, an
// administrator could change the count of seats.
import type { SharedConsensus, TransportFactory } from '@lic/interfaces';

/** Plug-ins that have passed their checks. */
export interface CheckedPlugIns {
  readonly transports: readonly TransportFactory[];
  /** Creates each engine from its settings, by `consensus.kind`. */
  readonly engines: Readonly<
    Record<string, (settings: Readonly<Record<string, unknown>>) => SharedConsensus | Promise<SharedConsensus>>
  >;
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
