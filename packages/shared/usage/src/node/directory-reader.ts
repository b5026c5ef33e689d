import { parseUsageLine } from '@lic/core/internal';
import type { Usage } from '@lic/protocol/api';
import { queryLimits } from '@lic/protocol/internal';
import type { UserEvent } from '@lic/protocol/internal/api';
import { curveOf, curvesOf, stepsOver } from '../figures/curves.ts';
import { rowsOf } from '../figures/rows.ts';
import { figuresOf, namedFeatures, needsSeries } from '../figures/usage-figures.ts';
import { spanOf } from '../figures/zone.ts';
import { FewerSeatsByPool } from '../queries/fewer-seats.ts';
import { SummaryPages } from '../queries/summary-pages.ts';
import { TablePages } from '../queries/table-pages.ts';
import type { RecordContext, SummaryQuery, UsageReader } from '../queries/usage-reader.ts';
import { type AdminAction, adminActionOf } from '../records/admin-actions.ts';
import type { UnchainedRecord } from '../records/mask.ts';
import type { TimeSpan } from '../records/selection.ts';
import { advise } from '../renewal/advise.ts';
import { pricedPast } from '../renewal/priced-past.ts';
import { statementFigures } from '../statement/statement-figures.ts';
import { type PlacedRecord, Timeline } from '../time/timeline.ts';
import { type PolicyTerms, termsIn } from '../tracking/policy-history.ts';
import { initialState, recordsOf } from '../tracking/tracker-state.ts';
import { type ChainEnds, FileChain } from './file-chain.ts';
import { linesOfPaths } from './record-files.ts';
import { recordedUsers } from './recorded-users.ts';
import { always, type Parts, visitLines } from './summary.ts';
import { type CacheOptions, SummaryCache } from './summary-cache.ts';
import { tally, tallyOfFeatures } from './tally.ts';

/** A tally with these parts only follows the record. */
const nothing: Parts = { people: false, series: false, scope: new Set() };

/** The records that a replay needs. */
export interface ReplayQuery extends RecordContext {
  readonly span: TimeSpan;
  /** Leaves out most records about other features. The name of a pool selects all features that it serves. */
  readonly features?: readonly string[] | undefined;
  /** Called after each file, with the part that is done, from 0 to 1. */
  readonly onProgress?: (done: number) => void;
  /** Ends the replay, which then rejects with its reason. */
  readonly signal?: AbortSignal;
}

/** A {@link UsageReader} that has all methods. */
export interface DirectoryReader extends Required<Omit<UsageReader, 'estimate'>> {
  summary(query: SummaryQuery): Promise<Usage>;
  /**
   * Visits the records of a time in order, without reading the files before it. First come the license, the policy, the
   * grants and the waits that were active at the start of its first file, then that file's earlier records. Dates
   * that a reset of license time has undone are corrected.
   */
  replay(query: ReplayQuery, visit: (record: UnchainedRecord) => void): Promise<void>;
}

/**
 * Answers queries from the usage record in a directory, in this process. It keeps a summary of each finished file in
 * the subdirectory `summaries`, if this process's user owns the directory. `statement` and `check` verify hashes;
 * `checkUsage` of `@lic/core` verifies hashes and signatures.
 */
export function directoryReader(folder: string, options: CacheOptions = {}): DirectoryReader {
  const open = ({ inForce }: RecordContext) => SummaryCache.open(folder, options, inForce);
  const tables = new TablePages((query) => reader.summary(query));
  const pages = new SummaryPages((query) => reader.summary({ ...query, isWhole: true }));
  const reader: DirectoryReader = {
    async summary(query) {
      if (query.isWhole !== true) return pages.page(query);
      const { nowMs, fewer, user, feature, features, inForce } = query;
      const cache = await open(query);
      const span = spanOf(query);
      const named = namedFeatures(query);
      const parts = { span, nowMs, user, feature, features, people: true, series: needsSeries(query) };
      const counted = await (named ? tallyOfFeatures(cache, { features: named, inForce }, parts) : tally(cache, parts));
      const isUpToDate = counted.recorded !== undefined && counted.recorded.toMs < span.toMs;
      const terms = isUpToDate ? termsIn(counted.state) : await newestTerms(cache, query);
      const figures = figuresOf(counted, span, query, terms);
      if (query.check === 'chain') figures.isChainBroken = await isChainBroken(cache);
      if (fewer !== undefined) {
        const pools = new FewerSeatsByPool(span, fewer);
        const listed = figures.pools.map((pool) => pool.feature);
        await replay(cache, { span, features: listed }, (record) => pools.take(record));
        pools.addTo(figures, terms.userKey);
      }
      const past = pricedPast(counted.totals, terms, query);
      return (query.user ?? query.group) === undefined ? advise(figures, past) : figures;
    },

    table: (query) => tables.page(query),

    async curve(query) {
      const { fromMs, toMs } = spanOf(query);
      const { nowMs, feature, inForce } = query;
      const cache = await open(query);
      const firstMs = cache.firstDayMs;
      const steps = stepsOver({ fromMs: Math.max(fromMs, firstMs), toMs: Math.min(toMs, nowMs + 1) }, query.steps);
      const parts = { span: steps, nowMs, bucketMs: steps.bucketMs, people: false, series: true };
      const counted = await tallyOfFeatures(cache, { features: new Set([feature]), inForce }, parts);
      return curvesOf(counted, feature, steps);
    },

    async history(query) {
      const { fromMs, stepMs, nowMs } = query;
      const steps = { fromMs, toMs: nowMs + 1, stepMs, bucketMs: stepMs };
      const counted = await tally(await open(query), {
        span: steps,
        nowMs,
        bucketMs: stepMs,
        people: false,
        series: true,
      });
      return rowsOf(counted)
        .filter(({ kind, totals }) => kind !== 'covered' && kind !== 'metered' && totals.peak > 0)
        .map((row) => ({ feature: row.id.feature, version: row.id.version, peaks: curveOf(row, steps).peak }));
    },

    async userHistory(query) {
      const { user, feature, kind, nowMs, offset = 0, limit = queryLimits.rowsDefault } = query;
      let [rows, total] = [[] as UserEvent[], 0];
      const newest = () =>
        rows.toSorted((a, b) => (a.at < b.at ? -1 : Number(a.at > b.at))).slice(-(offset + limit + 1));
      const add = (event: UserEvent): void => {
        if ((feature ?? event.feature) !== event.feature || (kind ?? event.kind) !== event.kind) return;
        total++;
        if (rows.push(event) > 2 * (offset + limit) + queryLimits.rowsMax) rows = newest();
      };
      const cache = await open(query);
      const { userKey } = await newestTerms(cache, query);
      const key = userKey(user);
      const isUser = (name: string): boolean => userKey(name) === key;
      await tally(cache, {
        ...{ span: spanOf(query), nowMs, isUser, people: false, series: false },
        onEvent: (name, event) => isUser(name) && add(event),
        onSummary: async (summary) => (await summary.eventsOf(user, isUser)).forEach(add),
      });
      return {
        rows: newest()
          .reverse()
          .slice(offset, offset + limit),
        total,
      };
    },

    users: async (query) => recordedUsers(await open(query), query),

    async acts(query) {
      let actions: readonly AdminAction[] = [];
      for await (const { path, summary } of (await open(query)).walk()) {
        const later = (await summary?.actions()) ?? (await actionsIn(path));
        if (later.length > 0) actions = [...actions, ...later].slice(-query.countMax);
      }
      return [...actions];
    },

    statement: (query) => statementFigures(() => linesOfPaths([folder], options), query),

    async prepare(query) {
      await tally(await open(query), { span: always, nowMs: 0, ...nothing });
    },

    replay: async (query, visit) => replay(await open(query), query, visit),
  };
  return reader;
}

/** Follows the policies up to the end of the record. Its newest file is read only if that may change the figures. */
async function newestTerms(
  cache: SummaryCache,
  query: Pick<SummaryQuery, 'prices' | 'policy' | 'inForce'>,
): Promise<PolicyTerms> {
  let state = initialState;
  for await (const { summary, opening } of cache.walk()) if (summary === undefined) state = await opening();
  const terms = termsIn(state);
  const { prices, policy = query.inForce?.policy ?? state.policy } = query;
  if (policy === state.policy && prices === undefined && terms.history.length === 0) return terms;
  if (state.last !== undefined && !(await hasPolicy(cache.files.at(-1)!.path))) return terms;
  const afterAll = { fromMs: Number.MAX_SAFE_INTEGER, toMs: Number.POSITIVE_INFINITY };
  return termsIn((await tally(cache, { span: afterAll, nowMs: 0, ...nothing })).state);
}

async function hasPolicy(path: string): Promise<boolean> {
  let isFound = false;
  await visitLines(path, (texts) => {
    isFound = texts.some((text) => text.includes('"kind":"policy"'));
    return !isFound;
  });
  return isFound;
}

/** Finished files were checked when they were summed up, so only the newest one is read. */
async function isChainBroken(cache: SummaryCache): Promise<boolean> {
  let last: string | undefined;
  for await (const { path, summary } of cache.walk()) {
    const ends = summary === undefined ? await chainEndsOf(path) : summary.facts.chain;
    if (ends === undefined) continue;
    if (ends === null || ends.after !== (last ?? ends.after)) return true;
    last = ends.last;
  }
  return false;
}

async function chainEndsOf(path: string): Promise<ChainEnds | undefined> {
  const chain = new FileChain();
  await visitLines(path, (texts) => {
    for (const text of texts) chain.take(text);
    return chain.ends !== null;
  });
  return chain.ends;
}

async function actionsIn(path: string): Promise<readonly AdminAction[]> {
  const actions: AdminAction[] = [];
  await visitLines(path, (texts) => {
    for (const text of texts) {
      const record = text.includes('"kind":"act"') ? parseUsageLine(text) : undefined;
      const action = record && adminActionOf(record);
      if (action !== undefined) actions.push(action);
    }
    return true;
  });
  return actions;
}

async function replay(cache: SummaryCache, query: ReplayQuery, visit: (record: PlacedRecord) => void) {
  const { span, features, onProgress, signal } = query;
  const names = new Set(features);
  const isWanted = (text: string): boolean => {
    const named = features === undefined ? [] : [...text.matchAll(/"feature":"([^"]*)"/g)];
    return named.length === 0 || named.some(([, name = '']) => names.has(name));
  };
  const count = cache.files.findLastIndex(({ day = '' }) => !(Date.parse(day) >= span.toMs)) + 1;
  let timeline: Timeline | undefined;
  let isPast = false;
  let startAt: number | undefined;
  let at = -1;
  for await (const { path, summary, opening, shifts } of cache.walk()) {
    at++;
    if ((summary?.facts.span?.toMs ?? span.fromMs) < span.fromMs) continue;
    if (timeline === undefined) {
      const state = await opening();
      for (const record of recordsOf(state)) visit(record);
      timeline = new Timeline(shifts, state.last);
    } else timeline.follow(shifts);
    startAt ??= at;
    await visitLines(path, (texts) =>
      texts.every((text) => {
        const line = isWanted(text) ? parseUsageLine(text) : undefined;
        const record = line && timeline?.place(line);
        if (record === undefined) return true;
        isPast = Date.parse(record.at) >= span.toMs;
        // An outage may reach back into the time.
        if (!isPast || record.lostMs !== undefined) visit(record);
        return !isPast;
      }),
    );
    signal?.throwIfAborted();
    if (at < count) onProgress?.((at + 1 - startAt) / (count - startAt));
    if (isPast || (summary?.facts.span?.toMs ?? span.fromMs) >= span.toMs) break;
  }
}
