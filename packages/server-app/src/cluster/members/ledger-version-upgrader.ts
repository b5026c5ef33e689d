import type { LedgerResult } from '@lic/core';
import { type Consensus, errorMessage, type PeerId } from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';
import { PeriodicTask } from '@lic/runtime/internal/async';
import type { MemberContext } from '../replica/context.ts';
import { factsTimeoutMs, type ServerFacts, serverFactsSchema } from '../replica/server-facts.ts';
import type { PeerRoster } from '../roster/peer-roster.ts';
import { allowedVersion, supportedVersion, type UpgradeHoldParts } from './upgrade-hold.ts';

export interface LedgerVersionUpgraderParts
  extends Pick<MemberContext, 'runtime' | 'logger' | 'propose' | 'calls' | 'self' | 'timing'>,
    UpgradeHoldParts {
  readonly consensus: Pick<Consensus<LedgerResult>, 'status'>;
  readonly roster: Pick<PeerRoster, 'servers' | 'links'>;
  /**
   * How long a server that does not answer is waited for, ms. If it comes back later, it is fenced until it is updated.
   */
  readonly absentMsMax: number;
}

/** How often the others are asked while this server knows a higher version than the active one, in rounds. */
const everyRounds = 20;

type Servers = readonly { readonly id: PeerId }[];

/** The facts of another server, or else for how long it has not answered. */
interface Answer {
  readonly facts: ServerFacts | undefined;
  readonly absentMs: number;
}

/** The highest ledger version that another server has reported; undefined if it has reported none. */
type VersionOf = (facts: ServerFacts) => number | undefined;
const allowedBy: VersionOf = ({ ledgerVersionMax }) => ledgerVersionMax;
const supportedBy: VersionOf = ({ upgradeHold, ledgerVersionMax }) => upgradeHold?.supportedVersion ?? ledgerVersionMax;

/**
 * Raises the active ledger version to the highest that all servers know, while this server is the leader
 * (guarantee M8 Ledger versions). A server that can't be reached, or does not announce a version,
 * is waited for: otherwise it could not apply further entries. So is a server that holds the upgrade.
 */
export class LedgerVersionUpgrader extends PeriodicTask {
  readonly #parts: LedgerVersionUpgraderParts;
  /** Since when each unresponsive server has not answered, monotonic ms. */
  readonly #unresponsiveSinceMs = new Map<PeerId, number>();
  #formingFacts: readonly ServerFacts[] = [];

  constructor(parts: LedgerVersionUpgraderParts) {
    super(parts.runtime, everyRounds * parts.timing.roundMs);
    this.#parts = parts;
  }

  /** The facts with which the other servers last answered `supportedByAll`. */
  get formingFacts(): readonly ServerFacts[] {
    return this.#formingFacts;
  }

  /**
   * The version for a new triad: the highest that all servers support, even if they hold upgrades. Null if a server
   * does not report its version. Servers that have not answered for `absentMsMax` are left out.
   */
  async supportedByAll(absentMsMax: number): Promise<number | null> {
    const { roster, options } = this.#parts;
    const answers = await this.#ask([...roster.servers, ...roster.links]);
    this.#formingFacts = answers.flatMap(({ facts }) => facts ?? []);
    // Without an answer, the triad would start at an old version, and the hold would keep it there.
    const isHeld = options.holdUpgrade === true || answers.some(({ facts }) => facts?.upgradeHold !== undefined);
    return this.#lowestOf(answers, supportedBy, isHeld ? 0 : absentMsMax);
  }

  /**
   * Raises the version to the highest that the servers with data of this instance know, without waiting for servers
   * that belong to another one.
   */
  async raiseAmongMembers(): Promise<void> {
    const members = this.#parts.consensus
      .status()
      .members.filter(({ voter, incarnation }) => voter || incarnation !== absentIncarnation);
    await this.#raiseAmong(members);
  }

  /** Asks the other servers for their facts. */
  #ask(servers: Servers): Promise<readonly Answer[]> {
    const { calls, runtime, self, timing } = this.#parts;
    const others = [...new Set(servers.map(({ id }) => id))].filter((id) => id !== self);
    return Promise.all(
      others.map(async (id): Promise<Answer> => {
        try {
          const facts = serverFactsSchema.parse(await calls.call(id, 'status.facts', null, factsTimeoutMs(timing)));
          this.#unresponsiveSinceMs.delete(id);
          return { facts, absentMs: 0 };
        } catch {
          const nowMs = runtime.monotonic();
          const sinceMs = this.#unresponsiveSinceMs.get(id) ?? nowMs;
          this.#unresponsiveSinceMs.set(id, sinceMs);
          return { facts: undefined, absentMs: nowMs - sinceMs };
        }
      }),
    );
  }

  /** The lowest version of this server and the others. Null if a server that still counts has reported none. */
  #lowestOf(answers: readonly Answer[], versionOf: VersionOf, absentMsMax: number): number | null {
    let lowest = supportedVersion(this.#parts.options);
    for (const { facts, absentMs } of answers) {
      if (facts === undefined && absentMs >= absentMsMax) continue;
      const version = facts && versionOf(facts);
      if (version === undefined) return null;
      lowest = Math.min(lowest, version);
    }
    return lowest;
  }

  protected run(): number {
    void this.#tryToRaise();
    return everyRounds * this.#parts.timing.roundMs;
  }

  async #tryToRaise(): Promise<void> {
    const { logger, options, roster } = this.#parts;
    try {
      if (!this.#mayRaiseTo(supportedVersion(options))) {
        // While this server does not ask the others, it can't see an absent one return.
        this.#unresponsiveSinceMs.clear();
        return;
      }
      await this.#raiseAmong([...roster.servers, ...roster.links]);
    } catch (error) {
      logger.debug('could not upgrade the ledger version yet', { reason: errorMessage(error) });
    }
  }

  async #raiseAmong(servers: Servers): Promise<void> {
    const { absentMsMax, propose, logger } = this.#parts;
    const ledgerVersion = this.#lowestOf(await this.#ask(servers), allowedBy, absentMsMax);
    if (ledgerVersion === null || !this.#mayRaiseTo(ledgerVersion)) return;
    const { reply } = await propose({ kind: 'raiseVersion', ledgerVersion });
    if (reply.kind === 'ok') logger.info('upgraded the ledger version', { ledgerVersion });
  }

  #mayRaiseTo(version: number): boolean {
    const { consensus, ledger } = this.#parts;
    const { licenseHash, ledgerVersion } = ledger.summary();
    const isAllowed = ledgerVersion < version && version <= allowedVersion(this.#parts);
    return isAllowed && licenseHash !== null && consensus.status().state === 'in-control';
  }
}
