import { errorCode, type Timer } from '@lic/interfaces';
import type { Notice } from '@lic/protocol';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { quietRounds } from '../../cluster/replica/quiet-rounds.ts';
import { ProposalGate } from '../../edge/proposal-gate.ts';
import type { LossCheck, RecoveryCause } from '../../sessions/leadership-term.ts';
import { lacksRecord } from '../../usage/lacks-record.ts';
import type { UsageMark } from '../../usage/usage-mark.ts';
import type { UsageRecorder } from '../../usage/usage-recorder.ts';
import { type Position, witnessedPosition } from './position.ts';
import { PositionExchange, type PositionExchangeParts } from './position-exchange.ts';
import { RecoveryCover, type RecoveryCoverParts } from './recovery-cover.ts';
import { RollbackNotice, type RollbackNoticeParts } from './rollback-notice.ts';

/** How long grants wait for peers' answers, or for a disk that may hang, ms. A checkout waits for 10 s. */
const waitMsMax = 4_000;
/** How often a leader whose grants wait looks whether they still must, ms. */
const pollMs = 20;
/** The most positions that a server remembers. Each peer adds one in each term of this server. */
const positionsMax = 256;

/** A position that this server has learned of. It is `settled` if the log has it, or if a recovery has followed. */
interface Report {
  readonly position: Position;
  verdict: 'unchecked' | 'lost' | 'settled';
  /** Until when grants wait for its comparison with the usage files, monotonic ms. Undefined if they never wait for it. */
  urgentUntilMs?: number;
}

export type LostEntriesCheckParts = PositionExchangeParts &
  RecoveryCoverParts &
  RollbackNoticeParts &
  Pick<ServerContext, 'timing'> & {
    readonly usage: Pick<UsageRecorder, 'hashOf' | 'open'> | undefined;
    readonly status: Pick<ServerContext['status'], 'onChange' | 'isServing'>;
    /** The last record that the usage files had before this run, if the log continues them. Never rejects. */
    readonly lastOwnRecord: () => Promise<UsageMark | undefined>;
    /** Commits a recovery while this server serves sessions. */
    readonly recover: () => Promise<void>;
  };

/**
 * Finds out that the log is an older copy, and commits a recovery (guarantee M5 Recovery). Only committed records are
 * applied, written to the usage files, or signed in receipts. So a record from any of these that the log lacks is proof.
 */
export class LostEntriesCheck implements LossCheck {
  readonly #parts: LostEntriesCheckParts;
  readonly #exchange: PositionExchange;
  readonly #cover: RecoveryCover;
  readonly #notice: RollbackNotice;
  readonly #gate: ProposalGate;
  /** The reports by their hash, oldest first. */
  readonly #reports = new Map<string, Report>();
  readonly #startedMs: number;
  /** When this server first knew of a leader, monotonic ms. Its later terms are failovers, which wait for nothing. */
  #firstLeaderMs: number | undefined;
  /** Settles when this server's own files have been read. Undefined afterwards. */
  #reading: Promise<void> | undefined;
  #timer: Timer | undefined;
  #checking: Promise<void> | undefined;
  #isGateClosed = false;
  #isStopped = false;

  constructor(parts: LostEntriesCheckParts) {
    this.#parts = parts;
    this.#startedMs = parts.runtime.monotonic();
    this.#cover = new RecoveryCover(parts);
    this.#notice = new RollbackNotice(parts);
    this.#gate = new ProposalGate(() => parts.status.view().term);
    this.#exchange = new PositionExchange(parts, {
      all: async () => {
        await this.#reading;
        return this.#open().map(({ position }) => position);
      },
      onAnswered: (position) => void this.#add(position),
      // A standby may only be behind, but a fenced server has a reason.
      onAnnounced: (position) => this.#expect(position, position.witness === undefined ? waitMsMax : 0),
    });
    parts.status.onChange(() => {
      if (parts.status.view().leader !== null) this.#firstLeaderMs ??= parts.runtime.monotonic();
      if (this.#exchange.isFenced) this.#run();
    });
  }

  start(): void {
    this.#reading = this.#readOwnFiles().then(() => {
      this.#reading = undefined;
    });
    this.#run();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** A client has shown an authentic receipt for this record. */
  shown(mark: UsageMark): void {
    this.#expect(witnessedPosition('client', mark), waitMsMax);
  }

  async beforeServing(): Promise<boolean> {
    const { runtime, ledger, logRules } = this.#parts;
    const untilMs = (this.#firstLeaderMs ?? runtime.monotonic()) + waitMsMax;
    await this.#waitWhile(() => this.#isAwaitingEvidence() && runtime.monotonic() < untilMs);
    // This server may have been cut off during a restore. It asks again, but a failover does not wait for that.
    if (logRules.canLoseEntriesUnnoticed) this.#exchange.forgetAnswers();
    this.#runLater();
    // An older position is compared in the background, because that needs the disk.
    const { records } = ledger.usage();
    const isLost = await this.#findLoss(this.#open().filter(({ position }) => position.records >= records));
    this.#guardGrants();
    return isLost;
  }

  beforeProposing(): Promise<void> | undefined {
    return this.#gate.wait();
  }

  recovered(cause: RecoveryCause): void {
    const lost = [...this.#reports.values()].filter(({ verdict }) => verdict === 'lost');
    for (const report of lost) report.verdict = 'settled';
    const positions = lost.map(({ position }) => position);
    this.#cover.recovered(positions);
    const proof = positions.findLast(({ witness }) => witness !== undefined);
    if (cause === 'rollback' && proof !== undefined)
      this.#notice.keep(proof, this.#parts.ledger.summary().recoveryStampMs ?? 0);
  }

  notices(): readonly Notice[] {
    return this.#notice.notices();
  }

  async #readOwnFiles(): Promise<void> {
    const [mark, kept] = await Promise.all([this.#parts.lastOwnRecord(), this.#notice.read(), this.#cover.read()]);
    if (mark !== undefined) this.#expect(witnessedPosition('usage', mark), 0);
    if (kept !== undefined) this.#expect(kept, 0);
  }

  #isAwaitingEvidence(): boolean {
    const { runtime, peers, logRules } = this.#parts;
    // One server is enough for a shared log, so those that remember more may not be linked yet.
    const awaitsAll = logRules.canLoseEntriesUnnoticed && runtime.monotonic() < this.#startedMs + waitMsMax;
    const isAnswerMissing = this.#exchange.unanswered.some((peer) => awaitsAll || peers.isUp(peer));
    const isUnchecked = this.#open().some(({ verdict }) => verdict === 'unchecked');
    return this.#reading !== undefined || isAnswerMissing || isUnchecked;
  }

  #run(): void {
    if (this.#isStopped) return;
    this.#exchange.ask();
    const { records } = this.#parts.ledger.usage();
    // Only the leader can tell a loss from a standby's lag.
    const doubtful = this.#open().filter(({ position, verdict }) => verdict === 'lost' || position.records > records);
    this.#exchange.announce(doubtful.map(({ position }) => position));
    void this.#check();
    this.#runLater();
  }

  /** No timer runs while there is nothing to do: a hosting process has thousands of servers. */
  #runLater(): void {
    const { runtime, timing } = this.#parts;
    const exchange = this.#exchange;
    if (this.#isStopped || (this.#open().length === 0 && exchange.unanswered.length === 0 && !exchange.isFenced))
      return;
    const run = (): void => {
      this.#timer = undefined;
      this.#run();
    };
    const rounds = runtime.monotonic() < this.#startedMs + waitMsMax ? 1 : quietRounds;
    this.#timer ??= runtime.setTimer(rounds * timing.roundMs, run, { keepAlive: false });
  }

  /** Grants wait until the position is compared with the log. If that needs the disk, they wait for `diskMsMax`. */
  #expect(position: Position, diskMsMax: number): void {
    const report = this.#add(position);
    if (report !== undefined) report.urgentUntilMs ??= this.#parts.runtime.monotonic() + diskMsMax;
    this.#guardGrants();
  }

  /** Returns the position's report, which may be known already. The log's own end needs none. */
  #add(position: Position): Report | undefined {
    if (position.records === 0 || position.hash === this.#parts.ledger.usage().hash) return undefined;
    const report = this.#reports.get(position.hash) ?? { position, verdict: 'unchecked' };
    this.#reports.set(position.hash, report);
    const [oldest = position.hash] = this.#reports.keys();
    if (this.#reports.size > positionsMax) this.#reports.delete(oldest);
    this.#runLater();
    return report;
  }

  /** Whether a loss is proved, or an urgent position has not been compared with the log yet. */
  get #isInDoubt(): boolean {
    const { runtime, ledger } = this.#parts;
    return this.#open().some(({ position, verdict, urgentUntilMs }) => {
      if (verdict === 'lost') return true;
      if (urgentUntilMs === undefined) return false;
      return position.records >= ledger.usage().records || runtime.monotonic() < urgentUntilMs;
    });
  }

  /** Delays the sessions' proposals while this server leads and its log is in doubt. */
  #guardGrants(): void {
    const { status } = this.#parts;
    const mustWait = (): boolean => !this.#isStopped && this.#isInDoubt && status.view().state === 'in-control';
    if (this.#isGateClosed || !mustWait()) return;
    this.#isGateClosed = true;
    const untilSettled = (): Promise<void> => this.#waitWhile(mustWait);
    void this.#gate.closedDuring(untilSettled).then(() => {
      this.#isGateClosed = false;
      // Another position may have arrived while the gate opened.
      this.#guardGrants();
    });
  }

  /** Resolves as soon as a comparison has ended the need to wait, so that an intact log costs no timer. */
  async #waitWhile(mustWait: () => boolean): Promise<void> {
    const { runtime, usage } = this.#parts;
    const compare = async (): Promise<void> => {
      await this.#reading;
      await this.#check();
      if (!mustWait() || this.#open().every(({ verdict }) => verdict !== 'unchecked')) return;
      // An older record can be compared only once the replayed lines are in the files.
      await usage?.open().catch(() => {});
      await this.#check();
    };
    while (mustWait() && !this.#isStopped)
      await new Promise<void>((resolve) => {
        const poll = runtime.setTimer(pollMs, resolve);
        void compare().then(() => {
          if (mustWait()) return;
          poll.cancel();
          resolve();
        });
      });
  }

  /** Checks the reports in the background. A leader also recovers on proof that comes after its first grant. */
  #check(): Promise<void> | undefined {
    const { status, logger, recover } = this.#parts;
    if (this.#checking !== undefined || this.#open().length === 0) return this.#checking;
    this.#checking = this.#findLoss(this.#open())
      .then((isLost) => (isLost && status.isServing ? recover() : undefined))
      .catch((error: unknown) =>
        logger.debug('the log could not be checked for lost entries', { code: errorCode(error) }),
      )
      .finally(() => {
        this.#checking = undefined;
      });
    return this.#checking;
  }

  /** Compares these reports with the log, and returns whether any loss is proved that no recovery covers. */
  async #findLoss(reports: readonly Report[]): Promise<boolean> {
    for (const report of reports.filter(({ verdict }) => verdict === 'unchecked')) {
      const { position } = report;
      const isLost = await lacksRecord(position, this.#parts);
      // The ledger may have applied a recovery meanwhile.
      if (isLost === undefined || report.verdict !== 'unchecked' || this.#cover.covers(position)) continue;
      report.verdict = isLost ? 'lost' : 'settled';
      if (!isLost) continue;
      this.#parts.logger.error('the log is an older copy: it lacks a record that was committed', position);
      this.#notice.keep(position);
      this.#guardGrants();
    }
    return this.#open().some(({ verdict }) => verdict === 'lost');
  }

  /** The reports that still matter. */
  #open(): Report[] {
    return [...this.#reports.values()].filter(
      ({ position, verdict }) => verdict !== 'settled' && !this.#cover.covers(position),
    );
  }
}
