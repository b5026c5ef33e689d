// The defaults that `createServer` and the configuration of `lic serve` share.
import type { ConsensusTiming } from '@lic/interfaces';
import type { LedgerSettings } from './ledger/commands/commands.ts';

/** The timing for servers in one network: the profile `lan` (guarantee F3 Detecting a loss). */
export const defaultTiming: ConsensusTiming = { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 };

/** The timings that the key `profile` names. */
export const timingProfiles = {
  lan: defaultTiming,
  wan: {
    roundMs: 400,
    electionTimeoutMinMs: 1_000,
    electionTimeoutMaxMs: 4_000,
    heartbeat: { intervalMs: 100, timeoutMs: 500 },
  },
} as const satisfies Record<string, ConsensusTiming>;

/** Without `borrowMarginMs`, the ledger uses `ledgerLimits.borrowMarginMs`. */
export const defaultSettings: LedgerSettings = {
  leaseMs: 60_000,
  drift: 0.2,
  marginMs: 1_000,
  allowShortLeases: false,
};
