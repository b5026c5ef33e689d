import type { Ledger, LedgerResult } from '@lic/core';
import { absentIncarnation, type Consensus, errorMessage, type PeerId } from '@lic/interfaces';
import { PeriodicTask } from '@lic/runtime/internal/async';
import type { MemberContext } from '../replica/context.ts';
import { factsTimeoutMs, serverFactsSchema } from '../replica/server-facts.ts';
import type { PeerRoster } from '../roster/peer-roster.ts';

export interface LedgerVersionUpgraderParts
  extends Pick<MemberContext, 'runtime' | 'logger' | 'propose' | 'calls' | 'self' | 'timing'> {
  readonly ledger: Pick<Ledger, 'summary'>;
  readonly consensus: Pick<Consensus<LedgerResult>, 'status'>;
  readonly roster: Pick<PeerRoster, 'servers' | 'links'>;
  /** The highest ledger version that this server knows. */
  readonly versionMax: number;
  /**
   * How long a server that does not answer is waited for, ms. If it comes back later, it is fenced until it is updated.
   */
  readonly absentMsMax: number;
}

/** How often the others are asked while this server knows a higher version than the one in force, in rounds. */
const everyRounds = 20;

/**
 * Raises the ledger version in force to the highest that all servers know, while this server is the leader
 * (guarantee M8 Ledger versions). A server that can't be reached, or does not announce a version,
 * is waited for: otherwise it could not apply further entries.
 */
export class LedgerVersionUpgrader extends PeriodicTask {
  readonly #parts: LedgerVersionUpgraderParts;
  /** Since when each unresponsive server has not answered, monotonic ms. */
  readonly #unresponsiveSinceMs = new Map<PeerId, number>();

  constructor(parts: LedgerVersionUpgraderParts) {
    super(parts.runtime, everyRounds * parts.timing.roundMs);
    this.#parts = parts;
  }

  /**
   * The highest version that all servers know; null if a server does not report its version. Servers that have not
   * answered for `absentMsMax` are left out.
   */
  knownByAll(absentMsMax = this.#parts.absentMsMax): Promise<number | null> {
    const { servers, links } = this.#parts.roster;
    return this.#knownBy([...servers, ...links], absentMsMax);
  }

  /**
   * Raises the version to the highest that the servers with data of this instance know, without waiting for servers
   * that belong to another one.
   */
  async raiseAmongMembers(): Promise<void> {
    const { consensus, absentMsMax } = this.#parts;
    const members = consensus
      .status()
      .members.filter(({ voter, incarnation }) => voter || incarnation !== absentIncarnation);
    const known = await this.#knownBy(members, absentMsMax);
    if (known !== null && this.#mayRaiseTo(known)) await this.#raiseTo(known);
  }

  async #knownBy(servers: readonly { readonly id: PeerId }[], absentMsMax: number): Promise<number | null> {
    const { calls, runtime, self, versionMax } = this.#parts;
    const others = [...new Set(servers.map(({ id }) => id))].filter((id) => id !== self);
    const answers = await Promise.all(
      others.map(async (id) => {
        try {
          const facts = serverFactsSchema.parse(
            await calls.call(id, 'status.facts', null, factsTimeoutMs(this.#parts.timing)),
          );
          this.#unresponsiveSinceMs.delete(id);
          return facts.ledgerVersionMax ?? null;
        } catch {
          const nowMs = runtime.monotonic();
          const sinceMs = this.#unresponsiveSinceMs.get(id) ?? nowMs;
          this.#unresponsiveSinceMs.set(id, sinceMs);
          return nowMs - sinceMs >= absentMsMax ? versionMax : null;
        }
      }),
    );
    return answers.reduce((least, max) => (least === null || max === null ? null : Math.min(least, max)), versionMax);
  }

  protected run(): number {
    void this.#tryToRaise();
    return everyRounds * this.#parts.timing.roundMs;
  }

  async #tryToRaise(): Promise<void> {
    const { logger, versionMax } = this.#parts;
    try {
      if (this.#mayRaiseTo(versionMax)) {
        const known = await this.knownByAll();
        if (known !== null && this.#mayRaiseTo(known)) await this.#raiseTo(known);
      }
    } catch (error) {
      logger.debug('could not upgrade the ledger version yet', { reason: errorMessage(error) });
    }
  }

  #mayRaiseTo(version: number): boolean {
    const { consensus, ledger } = this.#parts;
    const { licenseHash, ledgerVersion } = ledger.summary();
    return licenseHash !== null && ledgerVersion < version && consensus.status().state === 'in-control';
  }

  async #raiseTo(ledgerVersion: number): Promise<void> {
    const { reply } = await this.#parts.propose({ kind: 'raiseVersion', ledgerVersion });
    if (reply.kind === 'ok') this.#parts.logger.info('upgraded the ledger version', { ledgerVersion });
  }
}
