import type { LedgerSettings } from '@lic/core';
import { changedSettingsVersion } from '@lic/core/internal/ledger';
import { errorMessage } from '@lic/interfaces';
import { PeriodicTask } from '@lic/runtime/internal/async';
import type { MemberContext } from '../replica/context.ts';
import { factsTimeoutMs, serverFactsSchema } from '../replica/server-facts.ts';
import { agreedChanges, pendingKeys, type WantedSettings, wantedBy } from './wanted-settings.ts';

type SettingsUpdaterParts = Pick<
  MemberContext,
  'runtime' | 'logger' | 'options' | 'ledger' | 'propose' | 'calls' | 'self' | 'timing' | 'consensus' | 'roster'
>;

/** How often the leader compares its wanted settings with the log's, in rounds. */
const everyRounds = 20;

/**
 * While this server is the leader, writes the settings that all servers want to the log, and retires the earlier ones
 * once nothing is held under them (guarantee L1 Lease). A server that does not answer is waited for.
 */
export class SettingsUpdater extends PeriodicTask {
  readonly #parts: SettingsUpdaterParts;
  #isUpdating = false;
  /** The latest term in which this server has led, and since when, monotonic ms. */
  #leading: { readonly term: number; readonly sinceMs: number } | undefined;

  constructor(parts: SettingsUpdaterParts) {
    super(parts.runtime, everyRounds * parts.timing.roundMs);
    this.#parts = parts;
  }

  protected run(): number {
    if (!this.#isUpdating) void this.#update();
    return everyRounds * this.#parts.timing.roundMs;
  }

  async #update(): Promise<void> {
    const { consensus, ledger, logger, options, propose } = this.#parts;
    const { settings, ledgerVersion } = ledger.summary();
    if (settings === null || ledgerVersion < changedSettingsVersion || consensus.status().state !== 'in-control')
      return;
    this.#isUpdating = true;
    try {
      if (this.#hasLedForLongestHold() && ledger.canRetireSettings()) await propose({ kind: 'retireSettings' });
      if (pendingKeys(settings, [wantedBy(options)]).length > 0) await this.#configure(await this.#askOthers());
    } catch (error) {
      logger.debug('could not update the settings yet', { reason: errorMessage(error) });
    }
    this.#isUpdating = false;
  }

  /**
   * Until then, clients may hold seats that the log has lost. A recovery may be committed well after a leader's start, as
   * with `lic recover --rolled-back`, and its wait has to cover the earlier settings.
   */
  #hasLedForLongestHold(): boolean {
    const { consensus, ledger, runtime } = this.#parts;
    const { term } = consensus.status();
    if (this.#leading?.term !== term) this.#leading = { term, sinceMs: runtime.monotonic() };
    return runtime.monotonic() - this.#leading.sinceMs >= ledger.longestHoldMs();
  }

  /** Throws if a server does not answer. */
  #askOthers(): Promise<readonly (WantedSettings | undefined)[]> {
    const { calls, roster, self, timing } = this.#parts;
    const others = roster.servers.filter(({ id }) => id !== self);
    return Promise.all(
      others.map(async ({ id }) => {
        const facts = await calls.call(id, 'status.facts', null, factsTimeoutMs(timing));
        return serverFactsSchema.parse(facts).wantedSettings;
      }),
    );
  }

  async #configure(others: readonly (WantedSettings | undefined)[]): Promise<void> {
    const { ledger, logger, options, propose } = this.#parts;
    const active: LedgerSettings = ledger.summary().settings ?? options.settings;
    const changes = agreedChanges(active, wantedBy(options) ?? {}, others);
    if (changes === undefined) return;
    const { reply } = await propose({ kind: 'configure', settings: { ...active, ...changes } });
    if (reply.kind === 'ok') logger.info('the settings in the log were changed', { ...changes });
  }
}
