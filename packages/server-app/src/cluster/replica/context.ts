import type { Ledger, LedgerResult } from '@lic/core';
import type {
  DirectoryViews,
  DryRunViews,
  HoldingViews,
  OpeningViews,
  PersonalKeySteps,
  PoolViews,
  QueueViews,
  SettingsViews,
} from '@lic/core/internal/ledger';
import type { Consensus, ConsensusTiming, Logger, PeerId, Runtime } from '@lic/interfaces';
import type { AdminHooks } from '../../options/admin-hooks.ts';
import type { ServerOptions } from '../../options/server-options.ts';
import type { TriadClock } from '../clock/triad-clock.ts';
import type { LicenseService } from '../license/license-service.ts';
import type { SignerGuard } from '../license/signer-guard.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { RecordComparisons } from '../peers/record-comparisons.ts';
import type { RivalSightings } from '../peers/rival-sightings.ts';
import type { TriadPeers } from '../peers/triad-peers.ts';
import type { PeerRoster } from '../roster/peer-roster.ts';
import type { ServerAddresses } from '../roster/server-addresses.ts';
import type { Departures } from './departures.ts';
import type { LogRules } from './log-rules.ts';
import type { Propose } from './propose.ts';
import type { RuleChanges } from './rule-changes.ts';
import type { ServerFacts } from './server-facts.ts';
import type { ServerStatus } from './server-status.ts';
import type { TimeKeeper } from './time-keeper.ts';

/**
 * The dependencies that the components of a server share. Each component declares those that it uses with a `Pick`,
 * and is passed the whole context: `new Component({ ownPart, ...context })`.
 *
 * Spread the context last, and give no part the name of a member: the compiler then reports such a clash. Also, on
 * Node 20 each object that starts with a spread can get its own hidden class, and a hosting process has thousands of
 * servers. The spread copies the members, so none may be a getter or be assigned later.
 */
export interface ServerContext {
  /**
   * The server's options. Some are getters, since the configuration may be reloaded: read each option when it is
   * needed.
   */
  readonly options: ServerOptions;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly timing: ConsensusTiming;
  readonly self: PeerId;
  /** A random id of this run of the server. It distinguishes two processes with one identity. */
  readonly bootId: string;
  readonly logRules: LogRules;
  readonly adminHooks: AdminHooks;
  /** The key under which a client's address counts in the limits of one address. */
  readonly limitKeyOf: (address: string) => string;
  readonly ledger: Ledger &
    DirectoryViews &
    DryRunViews &
    HoldingViews &
    OpeningViews &
    PersonalKeySteps &
    PoolViews &
    QueueViews &
    SettingsViews;
  readonly license: LicenseService;
  readonly signerGuard: SignerGuard;
  readonly serverAddresses: ServerAddresses;
  readonly roster: PeerRoster;
  readonly peers: TriadPeers;
  readonly calls: PeerCalls;
  readonly sightings: RivalSightings;
  readonly departures: Departures;
  readonly comparisons: RecordComparisons;
  /** The clock that the servers agree on. Commands are stamped with it. */
  readonly clock: TriadClock;
  readonly status: ServerStatus;
  /** The facts that this server reports to the others. */
  readonly facts: () => Promise<ServerFacts>;
  /** Whether clients wait for the server to read their messages, or many clients reconnect after a failover. */
  readonly isOverloaded: () => boolean;
}

/** The additional context of a server that has joined its triad. */
export interface MemberContext extends ServerContext {
  readonly consensus: Consensus<LedgerResult>;
  readonly propose: Propose;
  readonly timeKeeper: TimeKeeper;
  /**
   * Whether nothing may be granted: the states of servers differ (guarantee M7 States that differ),
   * or this instance yields to a rival and the log has no `yield` command yet.
   */
  readonly isHalted: () => boolean;
  readonly ruleChanges: Pick<RuleChanges, 'areInFlight'>;
}
