import type { LedgerResult } from '@lic/core';
import { hasPermission, licenseFileText, summarizeLicenses } from '@lic/core/internal';
import { tooManyRequests } from '@lic/interfaces/internal';
import { type Clock, type Concurrency, ConcurrencyLimiter, LowPriorityScheduler, limits } from '@lic/overload';
import type { QueryRequest } from '@lic/protocol';
import type { Caller, Licenses } from '@lic/protocol/api';
import { describeActions, type LicenseFiles, type VerbResult } from '@lic/protocol/internal/api';
import { wantedBy } from '../../cluster/members/wanted-settings.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { mayHaveSeenRestore } from '../../cluster/replica/seen-restore.ts';
import { inQuerySlices } from '../../options/query-slices.ts';
import type { Administrators } from '../access/administrators.ts';
import { search } from '../paging/search.ts';
import type { LogLoss } from '../recovery/log-loss.ts';
import { lossLines, lossSentence } from '../recovery/log-loss-text.ts';
import type { AdminOutcome } from '../verbs/verbs.ts';
import { groupPage } from './group-page.ts';
import { type LeaderActivityParts, leaderActivity } from './leader-activity.ts';
import { policySeats } from './policy-seats.ts';
import { poolPage } from './pool-page.ts';
import { publicAnswer } from './public-answers.ts';
import { RecentDenials } from './recent-denials.ts';
import { actionsMax, RecordQueries, type RecordQueriesParts } from './record-queries.ts';
import { rulePage } from './rule-page.ts';
import { grantPage, queuePage } from './seat-pages.ts';
import { type StatementParts, Statements } from './statements.ts';
import { userPage } from './user-page.ts';

/** Admits and runs one kind of query. The key is the administrator, or else the client's address. */
type Lane = <Result>(key: string, query: () => Promise<Result>) => Promise<Result>;

function laneOf(clock: Clock, concurrency: Concurrency, share: number): Lane {
  const limiter = new ConcurrencyLimiter(concurrency, tooManyRequests);
  const scheduler = new LowPriorityScheduler(clock, share);
  return (key, query) => limiter.admit(key, () => scheduler.run(key, query));
}

type LaneName = 'ledger' | 'history' | 'detail' | 'estimate' | 'record' | 'site';

/** The lanes of the queries that read the usage record, or wait for other triads. */
const slowLanes: { readonly [Verb in QueryRequest['verb']]?: LaneName } = {
  usageSummary: 'record',
  usageTable: 'record',
  statement: 'record',
  acts: 'record',
  usageCurve: 'detail',
  userHistory: 'detail',
  usageEstimate: 'estimate',
  history: 'history',
  site: 'site',
};

const needsRecordedUsers = (query: QueryRequest, { role }: Caller): boolean =>
  query.verb === 'users' && query.user === undefined && hasPermission(role, 'read');

export interface QueryServiceParts
  extends RecordQueriesParts,
    StatementParts,
    LeaderActivityParts,
    Pick<ServerContext, 'roster' | 'limitKeyOf' | 'logRules' | 'status'> {
  readonly administrators: Pick<Administrators, 'find'>;
  /** What a recovery would lose of a damaged log. */
  readonly logLoss?: () => Promise<LogLoss | undefined> | undefined;
}

/** Answers the read-only admin requests, from what this server has applied. */
export class QueryService {
  readonly #parts: QueryServiceParts;
  readonly #denials: RecentDenials;
  readonly #record: RecordQueries;
  readonly #statements: Statements;
  /** Searches don't wait while the usage record is read, and histories, curves and estimates don't wait for a summary. */
  readonly #lanes: Readonly<Record<LaneName, Lane>>;
  readonly #activity: ReturnType<typeof leaderActivity>;
  #licenses: Licenses & { readonly hash: string | null } = { hash: null, licenses: [] };

  constructor(parts: QueryServiceParts) {
    const { runtime, ledger } = parts;
    this.#parts = parts;
    this.#denials = new RecentDenials(ledger);
    this.#record = new RecordQueries(parts);
    this.#statements = new Statements(parts, () => this.#record.reader());
    this.#activity = leaderActivity(parts);
    const surveys = new ConcurrencyLimiter(limits.queries.searches, tooManyRequests);
    this.#lanes = {
      // Callers share a survey, and its time is spent waiting.
      site: (key, query) => surveys.admit(key, query),
      ledger: laneOf(runtime, limits.queries.searches, limits.lowPriority.searchShare),
      history: laneOf(runtime, limits.queries.searches, limits.lowPriority.historyShare),
      detail: laneOf(runtime, limits.queries.usage, limits.lowPriority.usageShare),
      estimate: laneOf(runtime, limits.queries.usage, limits.lowPriority.usageShare),
      record: laneOf(runtime, limits.queries.usage, limits.lowPriority.usageShare),
    };
  }

  applied(result: LedgerResult): void {
    this.#denials.applied(result);
    this.#record.applied(result);
  }

  /** `by`: as `Administrators.check` gives it; undefined for an anonymous caller. */
  callerOf(by: string | undefined): Caller {
    const { administrators, options, adminHooks, roster, self } = this.#parts;
    const { name = null, role = null } = (by === undefined ? undefined : administrators.find(by)) ?? {};
    const seesNames = hasPermission(role, 'seeNames') || options.areNamesPublic === true;
    const { signIn } = options;
    const offered = signIn && { signIn: { provider: signIn.provider.name, loginRedirect: signIn.loginRedirect } };
    return { name, role, seesNames, server: roster.nameOf(self), ...offered, ...adminHooks.callerDetails() };
  }

  /** The caller's permission must have been checked. Rejects with `BUSY` if too many queries wait. */
  async run(query: QueryRequest, address: string, by: string | undefined): Promise<AdminOutcome> {
    const key = by ?? this.#parts.limitKeyOf(address);
    const caller = this.callerOf(by);
    const lane = this.#lanes[slowLanes[query.verb] ?? (needsRecordedUsers(query, caller) ? 'history' : 'ledger')];
    const result = await lane(key, () => this.#answer(query, caller, address));
    const shown = caller.role === null ? publicAnswer(query.verb, result, caller.seesNames) : result;
    return { message: `Answered by ${caller.server}.`, result: shown };
  }

  async #answer(query: QueryRequest, caller: Caller, address: string): Promise<AdminOutcome['result']> {
    const { adminHooks, ledger } = this.#parts;
    await adminHooks.nextQuerySlice?.();
    const sliced = <Page>(work: Iterator<void, Page>) =>
      inQuerySlices(this.#parts, work, limits.lowPriority.searchSliceMsMax);
    switch (query.verb) {
      case 'me':
        return caller.role === 'helpdesk' ? { ...caller, role: null, laterRole: caller.role } : caller;
      case 'site':
        return this.#parts.options.site?.() ?? { triads: [] };
      case 'licenses':
        return this.#licensesInForce();
      case 'licenseFiles':
        return this.#licenseFiles();
      case 'recoveryPreview':
        return this.#recoveryPreview();
      case 'pools':
        return sliced(poolPage(this.#parts, query));
      case 'grants':
        return sliced(grantPage({ ledger, activity: await this.#activity() }, query, caller));
      case 'queue':
        return sliced(queuePage(ledger, query, caller));
      case 'denials':
        return sliced(this.#denials.page(query, caller));
      case 'users': {
        const found = needsRecordedUsers(query, caller) ? await this.#record.users(query) : undefined;
        const recorded = found?.names ?? [];
        const page = await sliced(userPage({ ledger, denied: this.#denials.newestFirst(), recorded }, query, caller));
        return found?.warning === undefined ? page : { ...page, warning: found.warning };
      }
      case 'policySeats':
        return sliced(policySeats(ledger, query, { address, seesNames: caller.seesNames }));
      case 'history':
        return this.#record.history(query);
      case 'usageSummary':
        return this.#record.summary(query);
      case 'usageCurve':
        return this.#record.curve(query);
      case 'usageTable':
        return this.#record.table(query);
      case 'usageEstimate':
        return this.#record.estimate(query);
      case 'userHistory':
        return this.#record.userHistory(query);
      case 'statement':
        return this.#statements.of(query.month);
      case 'groups':
        return sliced(groupPage(ledger, query));
      case 'rules':
        return sliced(rulePage(ledger, query));
      case 'acts': {
        const actions = await this.#record.acts();
        const { rows, total } = await sliced(
          search(describeActions(actions), query, {
            textOf: ({ by, verb, about, text }) => `${by} ${verb} ${about} ${text}`,
          }),
        );
        return { rows, total, ...(actions.length === actionsMax && { isCut: true }) };
      }
    }
  }

  async #recoveryPreview(): Promise<VerbResult<'recoveryPreview'>> {
    const found = await this.#parts.logLoss?.();
    const loss = found && {
      keptIndex: found.keptIndex,
      lastIndex: found.lastIndex,
      summary: lossSentence(found),
      lines: lossLines(found),
    };
    const { ledger, logRules, status } = this.#parts;
    const { isLogShared } = logRules;
    const { lastIndex = 0, appliedIndex = 0 } = status.consensus?.status() ?? {};
    const facts = { isLogShared, unappliedEntries: Math.max(0, lastIndex - appliedIndex), loss: loss ?? null };
    // Such a server continues from the restored log, which it has not read yet.
    const willReread = isLogShared && mayHaveSeenRestore(status.view());
    if (willReread || ledger.summary().licenseHash === null) return facts;
    return { ...facts, opening: ledger.openingTimesAfterRecovery(wantedBy(this.#parts.options)) };
  }

  #licenseFiles(): LicenseFiles {
    const texts = this.#parts.ledger.licenseTexts();
    return { files: this.#licensesInForce().licenses.map(({ id }, at) => ({ id, text: licenseFileText(texts[at]!) })) };
  }

  /** Each license is read once, since a large one takes long. */
  #licensesInForce(): Licenses {
    const { ledger, license } = this.#parts;
    const hash = ledger.summary().licenseHash;
    if (hash !== this.#licenses.hash) {
      const files = ledger.licenseTexts().map((text) => license.readLicense(text));
      this.#licenses = { hash, licenses: summarizeLicenses(files) };
    }
    return { licenses: this.#licenses.licenses };
  }
}
