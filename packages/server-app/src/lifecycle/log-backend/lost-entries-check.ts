import { errorCode, isLicError, type PeerId } from '@lic/interfaces';
import { PeriodicTask, sleep } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { quietRounds } from '../../cluster/replica/quiet-rounds.ts';
import type { LossCheck } from '../../sessions/leadership-term.ts';
import { lacksRecord, type RecordWitnesses } from '../../usage/lacks-record.ts';

/** How long after its start a server waits for its peers' answers before it may grant, ms. A checkout waits for 10 s. */
const startWaitMsMax = 4_000;

/** How far a server has applied the log: its newest usage record, and the last recovery before that, or 0. */
const positionSchema = z.object({ records: z.int(), hash: z.string(), recoveredAtMs: z.number() });
type Position = z.infer<typeof positionSchema>;

/** The most positions that a server remembers. Each peer adds one in each term of this server. */
const positionsMax = 256;

/** A position that a peer has reported. It is `settled` if the log has it, or if a recovery covers its loss. */
interface Report {
  readonly position: Position;
  verdict: 'unchecked' | 'lost' | 'settled';
}

export interface LostEntriesCheckParts
  extends RecordWitnesses,
    Pick<ServerContext, 'runtime' | 'logger' | 'timing' | 'peers' | 'calls'> {
  /** Commits a recovery while this server serves sessions. */
  readonly recover: () => Promise<void>;
}

/**
 * Finds out that a shared log has lost entries (guarantee M5 Recovery). A restarted server remembers nothing, so it
 * asks its peers how far they have applied the log. Servers apply only committed entries, so a position that the log
 * lacks is proof.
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

  constructor(parts: LostEntriesCheckParts) {
    super(parts.runtime);
    this.#parts = parts;
    this.#waitUntilMs = parts.runtime.monotonic() + startWaitMsMax;
    // Other servers' positions are passed on, since those servers may have restarted by now.
    parts.calls.handle('log.positions', () => [this.#ownPosition(), ...this.#open().map(({ position }) => position)]);
  }

  async beforeServing(): Promise<boolean> {
    const { runtime, timing, ledger } = this.#parts;
    while (this.#isWaiting && !this.isStopped) await sleep(runtime, timing.roundMs);
    this.#waitUntilMs = -Infinity;
    // This server may have been cut off during a restore. It asks again, but a failover does not wait for that.
    this.#questions = new Map();
    // An older position is compared in the background, because that needs the disk.
    const { records } = ledger.usage();
    return this.#findLoss(this.#open().filter(({ position }) => position.records >= records));
  }

  recovered(): void {
    for (const report of this.#open()) if (report.verdict === 'lost') report.verdict = 'settled';
  }

  protected run(): number {
    const { peers, timing } = this.#parts;
    for (const peer of peers.peers()) if (!this.#questions.has(peer) && peers.isUp(peer)) void this.#ask(peer);
    if (!this.#isChecking && this.#open().length > 0) void this.#check();
    return (this.#isWaiting ? 1 : quietRounds) * timing.roundMs;
  }

  get #isWaiting(): boolean {
    const { runtime, peers } = this.#parts;
    if (runtime.monotonic() >= this.#waitUntilMs) return false;
    const isAnswerMissing = peers.peers().some((peer) => this.#questions.get(peer) !== 'answered');
    return isAnswerMissing || this.#open().some(({ verdict }) => verdict === 'unchecked');
  }

  async #ask(peer: PeerId): Promise<void> {
    const questions = this.#questions;
    questions.set(peer, 'pending');
    try {
      const answer = await this.#parts.calls.call(peer, 'log.positions', null, startWaitMsMax);
      for (const position of z.array(positionSchema).parse(answer)) this.#add(position);
    } catch (error) {
      // A server that lacks the method has not read the log yet, or has an older version.
      if (!isLicError(error, 'METHOD_UNKNOWN')) {
        questions.delete(peer);
        return;
      }
    }
    questions.set(peer, 'answered');
  }

  #add(position: Position): void {
    if (position.records === 0 || this.#reports.has(position.hash)) return;
    this.#reports.set(position.hash, { position, verdict: 'unchecked' });
    const [oldest = position.hash] = this.#reports.keys();
    if (this.#reports.size > positionsMax) this.#reports.delete(oldest);
  }

  /** Checks the reports in the background. A leader also recovers on proof that comes after its first grant. */
  async #check(): Promise<void> {
    const { status, logger, recover } = this.#parts;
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
      if (isLost) this.#parts.logger.error('the shared log lacks a record that a server has applied', report.position);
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
