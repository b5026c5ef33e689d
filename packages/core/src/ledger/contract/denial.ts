import type { DenialCode, DenialCodeEntry } from './denial-codes.ts';
import type { HolderView } from './views.ts';

/** The cause of a denial: a field of the license, a line of the policy, or a limit or state of the servers. */
export interface DenialRule {
  readonly source: DenialCodeEntry['source'];
  /** The location of the rule, such as `features[compare].count`, `line 12`, or the name of a limit. */
  readonly where: string;
  /** The text of the rule. */
  readonly text: string;
}

/** A checkout that was not granted: a value, never an exception. */
export interface Denial {
  readonly code: DenialCode;
  readonly feature: string;
  /** One human-readable sentence: what was denied, why, and what can be done. */
  readonly message: string;
  readonly requested: number;
  /** The rule that decided; absent before ledger version 5. */
  readonly rule?: DenialRule;
  /**
   * License time at which more seats become available, UTC milliseconds: lingering ends, a borrow expires, or a
   * licensed period begins. In a stored denial it is not checked yet: see `Ledger.shownDenial`.
   */
  readonly earliestMs?: number;
  /** The pool's seats, if there is a pool. */
  readonly count?: number;
  /** Seats allowed above the count. */
  readonly overdraft?: number;
  readonly inUse?: number;
  readonly queued?: number;
  /**
   * The holders of the seats: at most `denialHoldersMax`, the oldest grants first. Named users (`NOT_NAMED`) have an
   * empty host.
   */
  readonly holders?: readonly {
    readonly user: string;
    readonly host: string;
    readonly count: number;
    readonly sinceMs: number;
  }[];
  /** Milliseconds until checkouts open (`NOT_OPEN_YET`). */
  readonly leftMs?: number;
  /** The versions that are licensed (`VERSION_NOT_LICENSED`). */
  readonly versions?: readonly string[];
  /** Releases from this time on are not covered by maintenance, UTC milliseconds (`RELEASE_NOT_COVERED`). */
  readonly supportedUntilMs?: number;
}

/** A denied request. `version` is the requested one. */
export interface DeniedRequest extends HolderView {
  readonly code: DenialCode;
  readonly feature: string;
  readonly version?: string;
  readonly count: number;
}
