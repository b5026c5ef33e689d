import type { LedgerResult, PriceList } from '@lic/core';
import { parseUsageLine } from '@lic/core/internal';
import { foldCase } from '@lic/core/internal/policy';
import { errorMessage, isLicError, LicError } from '@lic/interfaces';
import { inSlices } from '@lic/overload';
import type { Query } from '@lic/protocol';
import type { ActPage, Estimate, History, TablePage, Usage, UsageCurve, UserHistory } from '@lic/protocol/api';
import { queryLimits } from '@lic/protocol/internal';
import {
  adminActionOf,
  type InForce,
  type RecordContext,
  type RecordedUsers,
  TablePages,
  type UsageReader,
} from '@lic/usage';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { UsageRecorder } from '../../usage/usage-recorder.ts';
import { activeMembers } from '../directory/group-update.ts';
import { filterInSteps, mapInSteps } from '../paging/search.ts';
import { kept } from './kept.ts';

/** Eight hours. */
const history = { steps: 96, stepMs: 5 * 60_000 } as const;
/** Actions that can be searched. `lic report --acts` lists all. */
export const actionsMax = 10_000;
/** How long results are cached, ms. Anybody may ask for the history. */
const keptMs = { history: 60_000, pools: 500, acts: 10 * 60_000, users: 10 * 60_000 } as const;
/** The pause between the start of the server or of a file, and summing up the finished files, ms. */
const prepareAfterMs = 60_000;
/** How far back the search for users looks. */
const usersMs = 92 * 86_400_000;
/** Further users are found once the record is read again. */
const appliedUsersMax = 10_000;

export interface RecordQueriesParts extends Pick<ServerContext, 'runtime' | 'logger' | 'options' | 'ledger' | 'clock'> {
  readonly usage: Pick<UsageRecorder, 'keep'> | undefined;
}

/** The users of the record that a search looks at. */
export interface SearchedUsers {
  readonly names: readonly string[];
  /** Why some may be missing. */
  readonly warning?: string;
}

/** Answers queries from the usage record. */
export class RecordQueries {
  readonly #parts: RecordQueriesParts;
  readonly #pools;
  #peaks;
  readonly #storedUsers;
  /** Who was granted something since the record's users were last read. */
  readonly #appliedUsers = new Set<string>();
  #storedActions;
  /** Actions that this server has applied, so that a new action shows without reading the files again. */
  readonly #appliedActions: ActPage['rows'] = [];
  #isFirstResult = true;
  #isPreparing = false;

  constructor(parts: RecordQueriesParts) {
    const { runtime, ledger } = parts;
    this.#parts = parts;
    this.#pools = kept(runtime, keptMs.pools, () =>
      inSlices(
        runtime,
        filterInSteps(ledger.walkPools(), ({ metered }) => !metered),
      ),
    );
    this.#storedUsers = kept(runtime, keptMs.users, () => this.#readUsers());
    this.#peaks = this.#keptPeaks();
    this.#storedActions = this.#keptActions();
  }

  #keptPeaks() {
    return kept(this.#parts.runtime, keptMs.history, () => this.#readPeaks());
  }

  #keptActions() {
    return kept(this.#parts.runtime, keptMs.acts, async () =>
      (await this.reader()).acts({ countMax: actionsMax, ...(await this.#context()) }),
    );
  }

  applied({ events, lines }: LedgerResult): void {
    if (this.#isFirstResult || lines.some(({ file }) => file !== undefined)) this.#prepareSoon();
    for (const event of events) {
      if (this.#appliedUsers.size === appliedUsersMax) break;
      if (event.kind === 'granted' || event.kind === 'borrowed') this.#appliedUsers.add(event.grant.user);
      else if (event.kind === 'consumed') this.#appliedUsers.add(event.user);
    }
    if (events.some(({ kind }) => kind === 'timeReset')) {
      // They have dates of the wrong time.
      this.#peaks = this.#keptPeaks();
      this.#storedActions = this.#keptActions();
      this.#appliedActions.length = 0;
    }
    if (!events.some(({ kind }) => kind === 'act')) return;
    for (const record of lines.map(({ line }) => parseUsageLine(line))) {
      const action = record && adminActionOf(record);
      if (action && this.#appliedActions.push(action) > actionsMax) this.#appliedActions.shift();
    }
  }

  async summary({ verb: _verb, ...query }: Query<'usageSummary'>): Promise<Usage> {
    return (await this.reader()).summary({ ...query, ...(await this.#context()), prices: this.#prices() });
  }

  async table({ verb: _verb, ...query }: Query<'usageTable'>): Promise<TablePage> {
    const reader = await this.reader();
    const asked = { ...query, ...(await this.#context()), prices: this.#prices() };
    return reader.table?.(asked) ?? new TablePages((whole) => reader.summary(whole)).page(asked);
  }

  async estimate({ verb: _verb, ...query }: Query<'usageEstimate'>): Promise<Estimate> {
    return (await this.reader()).estimate?.({ ...query, ...(await this.#context()) }) ?? unsupported('estimates');
  }

  /** The time, and what is active, since retention may have deleted the records that say so. */
  async #context(): Promise<RecordContext & { readonly nowMs: number }> {
    const { runtime, ledger, clock } = this.#parts;
    const members = await inSlices(runtime, this.#members());
    const owners = await inSlices(
      runtime,
      filterInSteps(ledger.namedSeats(), ({ isFree }) => !isFree),
    );
    return {
      nowMs: clock.stampMs(),
      inForce: { licenses: ledger.licenseTexts(), policy: ledger.policy()?.text, owners, members },
    };
  }

  /** The lists may be long, so a query carries them only if retention deletes records. */
  *#members(): Generator<void, InForce['members']> {
    const { ledger, options } = this.#parts;
    const groups = new Set(ledger.directoryLinks().map(([, directory]) => directory));
    if (groups.size === 0 || options.usage?.keepDays === undefined) return undefined;
    const lists: [string, string[]][] = [];
    for (const group of groups)
      lists.push([group, yield* mapInSteps(activeMembers(ledger.directoryGroup(group)), foldCase)]);
    return lists;
  }

  /** Sums up finished files before anybody asks. That also removes the names of the files that retention has deleted. */
  #prepareSoon(): void {
    const { runtime, options, logger } = this.#parts;
    this.#isFirstResult = false;
    if (this.#isPreparing || options.usage?.reader?.prepare === undefined) return;
    this.#isPreparing = true;
    const prepare = async (): Promise<void> => {
      this.#isPreparing = false;
      try {
        await (await this.reader()).prepare?.(await this.#context());
      } catch (error) {
        logger.warn('could not summarize the usage record', { why: errorMessage(error) });
      }
    };
    runtime.setTimer(prepareAfterMs, () => void prepare(), { keepAlive: false });
  }

  /** The ledger has the prices even if the file with the policy's record was deleted. */
  #prices(): PriceList | undefined {
    return this.#parts.ledger.policy()?.document.prices;
  }

  async curve({ verb: _verb, ...query }: Query<'usageCurve'>): Promise<UsageCurve> {
    return (await this.reader()).curve?.({ ...query, ...(await this.#context()) }) ?? unsupported('curves');
  }

  async userHistory({ verb: _verb, ...query }: Query<'userHistory'>): Promise<UserHistory> {
    return (
      (await this.reader()).userHistory?.({ ...query, ...(await this.#context()) }) ?? unsupported('user histories')
    );
  }

  /** Newest first. */
  async acts(): Promise<ActPage['rows']> {
    const all = [...(await this.#storedActions()), ...this.#appliedActions];
    return [...new Map(all.map((action) => [action.n, action])).values()]
      .sort((a, b) => b.n - a.n)
      .slice(0, actionsMax);
  }

  async history(query: Query<'history'>): Promise<History> {
    const { fromMs, byPool } = await this.#peaks();
    const all = await this.#pools();
    const wanted = new Set(query.feature ?? all.slice(0, queryLimits.historiesMax).map(({ feature }) => feature));
    const pools = all
      .filter(({ feature }) => wanted.has(feature))
      .map(({ feature, version, inUse }) => {
        const peaks = byPool.get(keyOf({ feature, version })) ?? steady(0);
        return { feature, version, peaks: peaks.with(-1, Math.max(inUse, peaks.at(-1) ?? 0)) };
      });
    const leftOut = query.feature === undefined &&
      pools.length < all.length && { poolsLeftOut: all.length - pools.length };
    return { from: new Date(fromMs).toISOString(), stepMs: history.stepMs, pools, ...leftOut };
  }

  /** Who has used or was denied a feature lately. Without a usage record, those whom this server has seen. */
  async users({ q = '' }: Query<'users'>): Promise<SearchedUsers> {
    const words = q.toLowerCase().match(/\S+/g);
    try {
      const all = await this.#storedUsers();
      // A name that did not fit is still found by a word in it.
      const found = all.isCut && words !== null ? await this.#usersWith(words) : undefined;
      const names = all.names.concat(found?.names ?? [], [...this.#appliedUsers]);
      if (!(found ?? all).isCut) return { names };
      return { names, warning: 'The usage record has too many users to list them all. Search for a name.' };
    } catch (error) {
      const names = [...this.#appliedUsers];
      if (isLicError(error, 'NO_USAGE_RECORD')) return { names };
      return { names, warning: `The users of the usage record were not searched. ${errorMessage(error)}` };
    }
  }

  async #readUsers(): Promise<RecordedUsers> {
    const applied = [...this.#appliedUsers];
    const users = await this.#usersWith(undefined);
    for (const user of applied) this.#appliedUsers.delete(user);
    return users;
  }

  async #usersWith(words: readonly string[] | undefined): Promise<RecordedUsers> {
    const reader = await this.reader();
    const { nowMs, inForce } = await this.#context();
    return reader.users?.({ inForce, fromMs: nowMs - usersMs, words }) ?? unsupported('searches for users');
  }

  async #readPeaks() {
    const { clock } = this.#parts;
    const { steps, stepMs } = history;
    const nowMs = clock.stampMs();
    const fromMs = (Math.floor(nowMs / stepMs) - steps + 1) * stepMs;
    // A pool without records in this time has had the same use throughout.
    const used = (await this.#pools()).filter(({ inUse }) => inUse > 0);
    const byPool = new Map(used.map((pool) => [keyOf(pool), steady(pool.inUse)]));
    for (const pool of await (await this.reader()).history({ ...(await this.#context()), fromMs, stepMs, nowMs }))
      byPool.set(keyOf(pool), pool.peaks);
    return { fromMs, byPool };
  }

  /** Resolves once the files have all records. */
  async reader(): Promise<UsageReader> {
    const { options, usage } = this.#parts;
    const reader = options.usage?.reader;
    if (reader === undefined)
      throw new LicError('NO_USAGE_RECORD', 'Cannot generate the report, because this server keeps no usage record.');
    await usage?.keep();
    return reader;
  }
}

function unsupported(what: string): never {
  throw new LicError('NO_USAGE_RECORD', `The usage reader configured for this server does not support ${what}.`);
}

const keyOf = ({ feature, version }: { readonly feature: string; readonly version: string }) => `${feature} ${version}`;
const steady = (inUse: number): number[] => Array<number>(history.steps).fill(inUse);
