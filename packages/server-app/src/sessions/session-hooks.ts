import type { DenialCode } from '@lic/core';
import type { LeaseExtender } from './holds/lease-extender.ts';
import type { KeyRules, LicenseSource } from './requests/request-hooks.ts';

/** The steps of serving sessions that depend on who runs the server. */
export interface SessionHooks {
  readonly keys: KeyRules;
  readonly licenseSource?: LicenseSource;
  /** Keeps a server that could sleep awake, until the returned function is called. */
  readonly stayAwake?: (() => () => void) | undefined;
  /** The longest time without a command in the log, ms. */
  readonly logIdleMsMax: number;
  /** The denials that say when the seat of any silent holder is free. Each of them scans all sessions. */
  readonly denialsWithSilentHolders: readonly DenialCode[];
  /** The lower bound of the time that all clients need to reconnect, ms. */
  readonly returnMsMin: () => number;
  /** When the extension of leases is checked: from the start of a term on, or before an answer that renews a lease. */
  readonly leaseChecks: {
    atStart?(leases: LeaseExtender): void;
    beforeAnswer?(leases: LeaseExtender, session: string): void;
  };
}
