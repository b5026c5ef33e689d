import { oldestReleaseFor } from '@lic/core/internal/ledger';
import type { ConsensusStatus, ConsensusTiming, PeerId } from '@lic/interfaces';
import type { SharedWork } from '@lic/overload';
import { type Notice, notice, type StatusReport } from '@lic/protocol';
import {
  type ControlChange,
  nextSteps,
  noticeAt,
  noticeLine,
  type TriadSituation,
  withRollbackLimit,
  withServerNotices,
} from '@lic/protocol/internal';
import { generations } from '../../cluster/peers/supported-releases.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { type HashNote, newestCommonIndex } from '../../cluster/replica/ledger-state-machine.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';
import type { ServerStatus } from '../../cluster/replica/server-status.ts';
import type { PeerRoster } from '../../cluster/roster/peer-roster.ts';
import type { AdminHooks } from '../../options/admin-hooks.ts';
import { withAcknowledgements } from './acknowledgements.ts';
import { frequentElectionNotices } from './frequent-elections.ts';
import { heldUpgradeNotices } from './held-upgrade.ts';
import { pathsOf, withMtuAdvice } from './path-notices.ts';
import { pendingSettingNotices } from './pending-settings.ts';
import { KeptRevision } from './policy-revision.ts';
import { redundancyOf } from './redundancy.ts';
import { RenderedReport } from './rendered-report.ts';
import { grantsInReport, type ReportGrantsParts } from './report-grants.ts';
import { type KnownServer, noticesOfServer } from './report-notices.ts';
import { licenseTimeOf, parseReport, poolsInReport, underOneLicense } from './report-pools.ts';
import { ReportWork } from './report-work.ts';
import { ServerSurvey, type ServerSurveyParts, serverWaitMs } from './server-survey.ts';
import { noticesOfTerms, type TermNoticesParts } from './term-notices.ts';
import { type TriadSituationParts, triadSituationOf } from './triad-situation.ts';

export interface StatusServiceParts
  extends Pick<ServerContext, 'runtime' | 'logger' | 'ledger' | 'sightings'>,
    Pick<ServerSurveyParts, 'calls' | 'timing' | 'facts' | 'addresses' | 'relayed'>,
    Pick<ReportGrantsParts, 'relayedBy' | 'freeInMs'>,
    Pick<TermNoticesParts, 'adviceFor'>,
    Pick<TriadSituationParts, 'logRules'> {
  readonly peers: ServerSurveyParts['peers'] & TriadSituationParts['peers'];
  readonly clock: ServerSurveyParts['clock'] & Pick<ServerContext['clock'], 'stampMs'>;
  readonly status: Pick<ServerStatus, 'view' | 'onChange' | 'consensus'>;
  readonly roster: Pick<PeerRoster, 'servers' | 'memberOf' | 'voters'>;
  /** See `LeadershipTerm.openFeatures`. */
  readonly openFeatures?: () => readonly string[];
  /** The advice that depends on where the log is stored. Absent if the reader does not run that log. */
  readonly adviceOnLog?: ServerContext['logRules']['adviceOn'] | undefined;
  /** Whether everybody sees who holds seats. */
  readonly areNamesPublic?: boolean | undefined;
  /** Throws if callers may not be given this report. */
  readonly checkReport?: ((report: StatusReport) => void) | undefined;
  readonly nextQuerySlice?: AdminHooks['nextQuerySlice'];
  /** Since when and why this server is the leader. */
  readonly control: () => StatusReport['control'];
  readonly controlChanges?: () => ControlChange[];
  /** The components' notices about the triad as a whole. */
  readonly notices: () => readonly Notice[];
}

/**
 * How long the leader may take for its report, ms. It may have to finish another report first, and its pools take longer
 * with larger licenses.
 */
function leaderWaitMs(timing: ConsensusTiming, licenseTexts: readonly string[]): number {
  const licenseChars = licenseTexts.reduce((sum, { length }) => sum + length, 0);
  return 2 * serverWaitMs(timing) + 500 + 200 * Math.floor(licenseChars / 100_000);
}

/** What a report is made from, besides the ledger. */
interface Occasion {
  /** The leader has passed a read barrier. */
  readonly isFresh: boolean;
  /** The status of consensus before the survey. */
  readonly before: ConsensusStatus | undefined;
  readonly survey: Awaited<ReturnType<ServerSurvey['take']>>;
}

/** What has been read from the ledger for a report. */
interface LedgerFacts {
  readonly termNotices: readonly Notice[];
  /** License time. */
  readonly timeMs: number;
  readonly openFeatures: number;
}

/**
 * Makes the reports of `lic status`. The leader makes them behind a read barrier, whichever server is asked. Without a
 * leader, reports are stale.
 */
export class StatusService {
  readonly #parts: StatusServiceParts;
  readonly #policyRevision = new KeptRevision();
  readonly #survey: ServerSurvey;
  readonly #work: ReportWork;
  readonly #reports: SharedWork<RenderedReport>;
  readonly #ownReports: SharedWork<StatusReport>;
  #isLeaderKnown = false;
  #hasKnownLeader = false;
  /** When the applied state was last known to be up to date, wall time. */
  #freshMs: number;
  #loggedDifferenceIndex = 0;
  /** Belongs to the last request for the leader's report. Only one runs at a time. */
  #onStatusChange: (() => void) | undefined;

  constructor(parts: StatusServiceParts) {
    this.#parts = parts;
    this.#survey = new ServerSurvey(parts);
    this.#freshMs = parts.runtime.now();
    const { runtime } = parts;
    parts.status.onChange(() => {
      this.#noteLeader();
      this.#onStatusChange?.();
    });
    this.#work = new ReportWork(runtime, parts.nextQuerySlice);
    this.#reports = this.#work.shared(
      async () => new RenderedReport(await this.#report(), this.#work, parts.areNamesPublic),
    );
    this.#ownReports = this.#work.shared(() => this.#own());
    parts.calls.handle('status.facts', () => parts.facts());
    parts.calls.handle('status.report', async () => await this.#ownReports.next());
  }

  /**
   * While the leader is known, the applied state is up to date. When the leader is lost, the state was up to date until
   * shortly before.
   */
  #noteLeader(): void {
    const { runtime, status, timing } = this.#parts;
    const { state } = status.view();
    const isKnown = state === 'standby' || state === 'in-control';
    // A loss is noticed by the election timeout; consensus was asked up to a round before, and the last answer took a
    // round.
    const ageMsMax = timing.electionTimeoutMaxMs + 2 * timing.roundMs;
    if (this.#isLeaderKnown && !isKnown) this.#freshMs = Math.max(this.#freshMs, runtime.now() - ageMsMax);
    this.#isLeaderKnown = isKnown;
    this.#hasKnownLeader ||= isKnown;
  }

  /** `isFull`: users and hosts are not masked. Throws only what `checkReport` throws. */
  async report(isFull: boolean): Promise<StatusReport> {
    const report = await this.#forCaller();
    return isFull ? report.full : report.masked();
  }

  /** The same report as JSON, which is encoded once for all who share the report. */
  async reportText(isFull: boolean): Promise<string> {
    const report = await this.#forCaller();
    return isFull ? report.fullText() : report.maskedText();
  }

  /** A report for its notices. The leader leaves out pools and grants, which take long with many features. */
  async brief(): Promise<StatusReport> {
    return this.#parts.status.view().state === 'in-control' ? this.#own(false) : (await this.#reports.next()).full;
  }

  /** What this server knows about the triad now. Undefined where `nextSteps` does not apply. */
  async situation(): Promise<TriadSituation | undefined> {
    return triadSituationOf(this.#parts, await this.#survey.take());
  }

  async #forCaller(): Promise<RenderedReport> {
    const report = await this.#reports.next();
    this.#parts.checkReport?.(report.full);
    return report;
  }

  async #report(): Promise<StatusReport> {
    const { status, peers } = this.#parts;
    const { state, leader } = status.view();
    if (state === 'in-control') return this.#ownReports.next();
    if (leader === null || leader === peers.self) return this.#build(false);
    const report = await this.#reportOf(leader);
    if (report !== undefined) return withRollbackLimit(report, generations.oldestRelease);
    return status.view().leader === leader ? this.#build(false) : this.#report();
  }

  /**
   * Undefined if the leader does not answer, or can't be understood. A leader that is deposed gets only one more round,
   * because a borrow waits for the report.
   */
  #reportOf(leader: PeerId): Promise<StatusReport | undefined> {
    const { runtime, status, calls, timing, ledger } = this.#parts;
    return new Promise((resolve) => {
      const giveUp = (): void => resolve(undefined);
      this.#onStatusChange = () => {
        if (status.view().leader === leader) return;
        this.#onStatusChange = undefined;
        runtime.setTimer(timing.roundMs, giveUp, { keepAlive: false });
      };
      calls
        .call(leader, 'status.report', null, leaderWaitMs(timing, ledger.licenseTexts()))
        .then((answer) => this.#work.run(parseReport(answer)))
        .then(resolve, giveUp);
    });
  }

  async #own(hasSeats = true): Promise<StatusReport> {
    const { consensus } = this.#parts.status;
    const isFresh =
      consensus !== undefined &&
      (await consensus.readBarrier().then(
        () => true,
        () => false,
      ));
    if (isFresh) this.#freshMs = this.#parts.runtime.now();
    return this.#build(isFresh, hasSeats);
  }

  async #build(isFresh: boolean, hasSeats = true): Promise<StatusReport> {
    const before = this.#parts.status.consensus?.status();
    const survey = await this.#survey.take();
    await this.#parts.nextQuerySlice?.();
    return this.#work.run(
      underOneLicense(this.#parts.ledger, () => this.#compose({ isFresh, before, survey }, hasSeats)),
    );
  }

  /** Commands may be applied between the steps. A report with few pools reads the ledger in a single step. */
  *#compose(occasion: Occasion, hasSeats: boolean): Generator<void, StatusReport> {
    const { ledger, clock } = this.#parts;
    const termNotices = yield* noticesOfTerms(this.#parts, licenseTimeOf(ledger, clock));
    const timeMs = licenseTimeOf(ledger, clock);
    const openFeatures = new Set(this.#parts.openFeatures?.());
    const report = this.#withoutSeats(occasion, { termNotices, timeMs, openFeatures: openFeatures.size });
    if (!hasSeats) return report;
    return { ...report, ...grantsInReport(this.#parts), ...(yield* poolsInReport(ledger, timeMs, openFeatures)) };
  }

  #withoutSeats(
    { isFresh, before, survey }: Occasion,
    { termNotices, timeMs, openFeatures }: LedgerFacts,
  ): StatusReport {
    const { ledger, status, roster } = this.#parts;
    const { gathered, rows, lost } = survey;
    const paths = pathsOf(roster.servers, gathered);
    const redundancy = redundancyOf({
      roster,
      gathered,
      paths,
      timing: this.#parts.timing,
      leaderIndex: isFresh ? (before?.appliedIndex ?? 0) : 0,
      // The answers took a round trip, in which a new leader has heard from its standbys.
      followers: isFresh ? (status.consensus?.status().peers ?? []) : [],
      isLogShared: before?.localLog === undefined,
    });
    const { servers } = roster;
    const { term, leader } = status.view();
    const summary = ledger.summary();
    const history = survey.history?.notice;
    const isSplit = survey.history !== undefined;
    // States of two histories differ, of course.
    const common = isSplit ? undefined : compareHashes([...gathered.values()]);
    if (common?.isSame === false) this.#noteDifference(common.index);
    const inControl = isFresh ? servers.find((endpoint) => endpoint.id === leader) : undefined;
    const nameOf = (id: PeerId | undefined): string | undefined => servers.find((one) => one.id === id)?.name;
    // Until it finds a leader, a restarted server has the time of its snapshot. Borrowers check their clocks against the report.
    const presentMs = isFresh || this.#hasKnownLeader ? timeMs : Math.max(timeMs, this.#parts.runtime.now());
    const control = isFresh ? this.#parts.control() : undefined;
    const oldestRelease = isFresh ? oldestReleaseFor(summary.ledgerVersion) : undefined;
    const controlChanges = this.#parts.controlChanges?.() ?? [];
    // Nothing listens at a replaced machine's address, of course, and the notice about that address has the edit to make.
    const isOutdated = ({ code }: Notice, name: string): boolean =>
      code === 'ADDRESS_UNREACHABLE' &&
      [...gathered.values()].some(({ noticeDetails }) =>
        noticeDetails.some(({ id }) => id === `ADDRESS_OUTDATED/${name}`),
      );
    const notices = [
      ...(common?.isSame === false ? [notice('STATE_DIFFERS', differenceText(common.index))] : []),
      ...(history === undefined ? [] : [history]),
      ...termNotices,
      ...(isFresh ? heldUpgradeNotices(summary.ledgerVersion, [...gathered.values()]) : []),
      ...(isFresh
        ? pendingSettingNotices(
            summary,
            servers.map(({ id, name }) => ({ name, facts: gathered.get(id) })),
          )
        : []),
      ...this.#parts.notices(),
      ...redundancy.notices,
      ...this.#electionNotices(controlChanges, gathered),
      ...servers.flatMap(({ id, name }) => {
        const known = gathered.get(id);
        const own = known === undefined ? [] : noticesOfServer(known, isFresh ? summary.licenseHash : null);
        return own.filter((one) => !isOutdated(one, name)).map((one) => noticeAt(name, one));
      }),
      // The newer data is still there, and one notice about histories says how to choose it.
    ].filter(({ code }) => !(code === 'ROLLED_BACK' && isSplit) && !(code === 'NOT_FOLLOWING' && history));
    const states = { quorum: isFresh, servers: rows };
    const situation = triadSituationOf(this.#parts, survey);
    const steps = situation === undefined ? [] : nextSteps(situation);
    const all = withServerNotices(states, [...lost, ...notices], steps);
    const details = withMtuAdvice(all, paths).map((one) => ({
      ...one,
      advice: this.#parts.adviceOnLog?.(one, states) ?? one.advice,
    }));
    // The public report finds the details of a sentence by its words.
    const adviceById = new Map(details.map(({ id, advice }) => [id, advice]));
    return {
      quorum: isFresh,
      stale: !isFresh,
      ...(isFresh ? {} : { asOf: new Date(this.#freshMs).toISOString() }),
      degraded: redundancy.isDegraded || common?.isSame === false || history !== undefined,
      inControl: inControl?.rank ?? null,
      ...(control && { control }),
      ...(controlChanges.length > 0 && { controlChanges }),
      term,
      ...(isFresh && summary.ledgerVersion > 0 && { ledgerVersion: summary.ledgerVersion }),
      ...(oldestRelease !== undefined && { oldestRelease }),
      licenseHash: summary.licenseHash,
      licenseTime: summary.licenseHash === null ? null : new Date(presentMs).toISOString(),
      policyRevision: this.#policyRevision.of(ledger.policy()?.text),
      open: summary.isOpen && !summary.isYielding,
      ...(openFeatures > 0 && { openFeatures }),
      ...(summary.isYielding && { yieldsTo: summary.rivals.flatMap(({ server }) => nameOf(server) ?? []) }),
      stateHash: common?.hash ?? null,
      hashIndex: common?.index ?? null,
      servers: rows,
      pools: [],
      grants: [],
      grantsCut: summary.grants > 0,
      sessions: summary.sessions,
      notices: notices.map((one) => noticeLine({ ...one, advice: adviceById.get(one.id) ?? one.advice })),
      noticeDetails: withAcknowledgements(details, ledger.acknowledgements()),
      ...(steps.length > 0 && { nextSteps: steps }),
    };
  }

  #electionNotices(changes: readonly ControlChange[], gathered: ReadonlyMap<PeerId, KnownServer>): readonly Notice[] {
    const { runtime, roster, status, timing } = this.#parts;
    const servers = new Map<string, KnownServer>();
    for (const { id, name } of roster.servers) {
      const known = gathered.get(id);
      if (known !== undefined) servers.set(name, known);
    }
    const isLogShared = status.consensus?.status().localLog === undefined;
    return frequentElectionNotices({ changes, nowMs: runtime.now(), timing, servers, isLogShared });
  }

  /** Logs a difference once for each index, in case the status is not watched. */
  #noteDifference(index: number): void {
    if (index === this.#loggedDifferenceIndex) return;
    this.#loggedDifferenceIndex = index;
    this.#parts.logger.error(differenceText(index), { index });
  }
}

function hashAt(facts: ServerFacts, index: number): string | undefined {
  return index === facts.lastApplied ? facts.stateHash : facts.hashNotes.find((note) => note.index === index)?.hash;
}

/** The hash at the newest index that all servers have, and whether it is the same everywhere (I9). */
function compareHashes(all: readonly ServerFacts[]): (HashNote & { readonly isSame: boolean }) | undefined {
  const index = newestCommonIndex(
    all.map((facts) => [...facts.hashNotes, { index: facts.lastApplied, hash: facts.stateHash }]),
  );
  const [hash, ...others] = index === undefined ? [] : all.map((facts) => hashAt(facts, index));
  if (index === undefined || hash === undefined) return undefined;
  return { index, hash, isSame: others.every((other) => other === hash) };
}

function differenceText(index: number): string {
  return `STATE HASH DIFFERS among servers at log index ${index}.`;
}
