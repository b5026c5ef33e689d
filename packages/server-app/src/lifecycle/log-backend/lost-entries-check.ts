import { errorCode, isLicError, type PeerId } from '@lic/interfaces';
import { PeriodicTask, sleep } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { Suspensions } from '../../cluster/leadership/suspensions.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { quietRounds } from '../../cluster/replica/quiet-rounds.ts';
import { ProposalGate } from '../../edge/proposal-gate.ts';
import type { LossCheck } from '../../sessions/leadership-term.ts';
import { lacksRecord, type RecordWitnesses } from '../../usage/lacks-record.ts';

/** How long after its start a server waits for its peers' answers before it may grant, ms. A checkout waits for 10 s. */
const startWaitMsMax = 4_000;

/** How far a server has applied the log: its newest usage record, and the last recovery before that, or 0. */
const positionSchema = z.object({ records: z.int(), hash: z.string(), recoveredAtMs: z.number() });
type Position = z.infer<typeof positionSchema>;

/** How long grants wait for the usage files, to compare an announced position with them, ms. A disk may hang. */
const diskWaitMsMax = 4_000;

/** The most positions that a server remembers. Each peer adds one in each term of this server. */
const positionsMax = 256;

/** A position that a peer has reported. It is `settled` if the log has it, or if a recovery covers its loss. */
interface Report {
  readonly position: Position;
  verdict: 'unchecked' | 'lost' | 'settled';
  /** When a fenced server announced the position, monotonic ms. Undefined if it was only an answer to a question. */
  announcedMs?: number;
}

export interface LostEntriesCheckParts
  extends Pick<RecordWitnesses, 'usage'>,
    Pick<ServerContext, 'runtime' | 'logger' | 'timing' | 'calls'> {
  readonly peers: Pick<ServerContext['peers'], 'peers' | 'isUp'>;
  readonly ledger: Pick<ServerContext['ledger'], 'usage' | 'summary'>;
  readonly status: Pick<ServerContext['status'], 'view' | 'consensus' | 'onChange' | 'isServing'>;
  /** Commits a recovery while this server serves sessions. */
  readonly recover: () => Promise<void>;
  readonly suspensions: Pick<Suspensions, 'isSuspended'>;
}

/**
 * Finds out that a shared log has lost entries (guarantee M5 Recovery). A restarted server remembers nothing, so it
 * asks its peers how far they have applied the log. Servers apply only committed entries, so a position that the log
 * lacks is proof. A server that its engine has fenced announces its position, since a failover waits for no answers.
 */
export class LostEntriesCheck extends PeriodicTask implements LossCheck {
  readonly #parts: LostEntriesCheckParts;
  /** The reports by their hash, oldest first. */
  readonly #reports = new Map<string, Report>();
  /** The state of the question to each peer, since this server's start or the beginning of its term. */
  #questions = new Map<PeerId, 'pending' | 'answered'>();
  /** Until when a grant waits for the peers' first answers and for their comparison with the log, monotonic ms. */
  #waitUntilMs: number;
  #isChecking = false;
  /** The hash of the position that each peer has been told, or is being told. */
  readonly #announced = new Map<PeerId, string>();
  readonly #gate: ProposalGate;
  #isGateClosed = false;

  constructor(parts: LostEntriesCheckParts) {
    super(parts.runtime);
    this.#parts = parts;
    this.#waitUntilMs = parts.runtime.monotonic() + startWaitMsMax;
    // Other servers' positions are passed on, since those servers may have restarted by now.
    parts.calls.handle('log.positions', () => [this.#ownPosition(), ...this.#open().map(({ position }) => position)]);
    parts.calls.handle('log.fenced', (params) => {
      const report = this.#add(positionSchema.parse(params));
      if (report !== undefined) report.announcedMs ??= parts.runtime.monotonic();
      this.#guardGrants();
      return null;
    });
    this.#gate = new ProposalGate(() => parts.status.view().term);
    parts.status.onChange(() => this.#announceIfFenced());
  }

  async beforeServing(): Promise<boolean> {
    const { runtime, timing, ledger } = this.#parts;
    while (this.#isWaiting && !this.isStopped) await sleep(runtime, timing.roundMs);
    this.#waitUntilMs = -Infinity;
    // This server may have been cut off during a restore. It asks again, but a failover does not wait for that.
    this.#questions = new Map();
    // An older position is compared in the background, because that needs the disk.
    const { records } = ledger.usage();
    const isLost = await this.#findLoss(this.#open().filter(({ position }) => position.records >= records));
    this.#guardGrants();
    return isLost;
  }

  beforeProposing(): Promise<void> | undefined {
    return this.#gate.wait();
  }

  recovered(): void {
    for (const report of this.#open()) if (report.verdict === 'lost') report.verdict = 'settled';
  }

  protected run(): number {
    const { peers, timing } = this.#parts;
    for (const peer of peers.peers()) if (!this.#questions.has(peer) && peers.isUp(peer)) void this.#ask(peer);
    this.#announceIfFenced();
    void this.#check();
    return (this.#isWaiting ? 1 : quietRounds) * timing.roundMs;
  }

  get #isWaiting(): boolean {
    const { runtime, peers } = this.#parts;
    if (runtime.monotonic() >= this.#waitUntilMs) return false;
    const isAnswerMissing = peers.peers().some((peer) => this.#questions.get(peer) !== 'answered');
    return isAnswerMissing || this.#open().some(({ verdict }) => verdict === 'unchecked');
  }

  /** Whether a loss is proved, or a fenced server's position has not been compared with the log yet. */
  get #isInDoubt(): boolean {
    const { runtime, ledger } = this.#parts;
    return this.#open().some(({ position, verdict, announcedMs }) => {
      if (verdict === 'lost') return true;
      if (announcedMs === undefined) return false;
      return position.records >= ledger.usage().records || runtime.monotonic() < announcedMs + diskWaitMsMax;
    });
  }

  /** Delays the sessions' proposals while this server leads and its log is in doubt. */
  #guardGrants(): void {
    const { runtime, timing, status } = this.#parts;
    const mustWait = (): boolean => !this.isStopped && this.#isInDoubt && status.view().state === 'in-control';
    if (this.#isGateClosed || !mustWait()) return;
    this.#isGateClosed = true;
    const untilSettled = async (): Promise<void> => {
      while (mustWait()) {
        void this.#check();
        await sleep(runtime, timing.roundMs);
      }
    };
    void this.#gate.closedDuring(untilSettled).then(() => {
      this.#isGateClosed = false;
      // Another position may have arrived while the gate opened.
      this.#guardGrants();
    });
  }

  #announceIfFenced(): void {
    const { status, suspensions, peers, calls } = this.#parts;
    // A server that has suspended itself may have a wrong state, which proves nothing about the log.
    if (suspensions.isSuspended || status.consensus?.status().state !== 'fenced') return;
    const position = this.#ownPosition();
    for (const peer of peers.peers()) {
      if (this.#announced.get(peer) === position.hash || !peers.isUp(peer)) continue;
      this.#announced.set(peer, position.hash);
      calls.call(peer, 'log.fenced', position, startWaitMsMax).catch((error: unknown) => {
        // A server that lacks the method is starting, and will ask.
        if (!isLicError(error, 'METHOD_UNKNOWN')) this.#announced.delete(peer);
      });
    }
  }

  async #ask(peer: PeerId): Promise<void> {
    const questions = this.#questions;
    questions.set(peer, 'pending');
    try {
      const answer = await this.#parts.calls.call(peer, 'log.positions', null, startWaitMsMax);
      for (const position of z.array(positionSchema).parse(answer)) this.#add(position);
    } catch (error) {
      // A server that lacks the method has not read the log yet.
      if (!isLicError(error, 'METHOD_UNKNOWN')) {
        questions.delete(peer);
        return;
      }
    }
    questions.set(peer, 'answered');
  }

  /** Returns the position's report, which may be known already. An empty log needs none. */
  #add(position: Position): Report | undefined {
    if (position.records === 0) return undefined;
    const report = this.#reports.get(position.hash) ?? { position, verdict: 'unchecked' };
    this.#reports.set(position.hash, report);
    const [oldest = position.hash] = this.#reports.keys();
    if (this.#reports.size > positionsMax) this.#reports.delete(oldest);
    return report;
  }

  /** Checks the reports in the background. A leader also recovers on proof that comes after its first grant. */
  async #check(): Promise<void> {
    const { status, logger, recover } = this.#parts;
    if (this.#isChecking || this.#open().length === 0) return;
    this.#isChecking = true;
    try {
      if ((await this.#findLoss(this.#open())) && status.isServing) await recover();
    } catch (error) {
      logger.debug('the shared log could not be checked for lost entries', { code: errorCode(error) });
    }
    this.#isChecking = false;
  }

  /** Compares these reports with the log, and returns whether any loss is proved that no recovery covers. */
  async #findLoss(reports: readonly Report[]): Promise<boolean> {
    for (const report of reports.filter(({ verdict }) => verdict === 'unchecked')) {
      const isLost = await lacksRecord(report.position, this.#parts);
      if (isLost === undefined || report.verdict !== 'unchecked') continue;
      report.verdict = isLost ? 'lost' : 'settled';
      if (!isLost) continue;
      this.#parts.logger.error('the shared log lacks a record that a server has applied', report.position);
      this.#guardGrants();
    }
    return this.#open().some(({ verdict }) => verdict === 'lost');
  }

  /** The reports that still matter. A recovery that the reporting server has not applied came after its position. */
  #open(): Report[] {
    const { recoveredAtMs } = this.#ownPosition();
    return [...this.#reports.values()].filter(
      ({ position, verdict }) => verdict !== 'settled' && position.recoveredAtMs >= recoveredAtMs,
    );
  }

  #ownPosition(): Position {
    const { ledger } = this.#parts;
    const { records, hash } = ledger.usage();
    return { records, hash, recoveredAtMs: ledger.summary().recoveredAtMs ?? 0 };
  }
}
