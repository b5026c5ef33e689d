import { errorCode, type PeerId, type Timer } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { isSigned, parseReceipt } from '../../sessions/holds/receipts.ts';
import { lacksRecord } from '../../usage/lacks-record.ts';
import { readSmallFile, replaceSmallFile } from '../../usage/small-file.ts';
import { type UsageMark, usageMarkSchema } from '../../usage/usage-mark.ts';
import type { UsageRecorder } from '../../usage/usage-recorder.ts';

/** A committed record that the log does not have, and who knew of it. */
const lossSchema = usageMarkSchema.extend({ instance: z.string().nullable(), witness: z.enum(['client', 'usage']) });
type Loss = z.infer<typeof lossSchema>;

export interface RollbackDetectorParts
  extends Pick<ServerContext, 'runtime' | 'logger' | 'options' | 'ledger' | 'peers' | 'calls' | 'roster' | 'status'> {
  readonly usage: Pick<UsageRecorder, 'hashOf'> | undefined;
}

/** Positions are compared with the log at most once in this time, ms, however many clients show one. */
const compareMs = 500;
/** How long the leader may take to accept a receipt, ms. */
const forwardMs = 2_000;
/** The file's name in the directory of the usage record. The file keeps the notice across a restart. */
const fileName = 'rolled-back.json';

/**
 * Detects that the log of all servers is an older copy, which no peer can detect (guarantee M5
 * Recovery). The evidence is the receipts of clients, and a usage record that was not replaced. It only reports:
 * nothing that a client says changes what is granted.
 */
export class RollbackDetector {
  readonly #parts: RollbackDetectorParts;
  readonly #startedMs: number;
  /** The newest position from each source of evidence, until it is compared. It covers the older positions. */
  readonly #marks = new Map<Loss['witness'], UsageMark>();
  /** The newest accepted receipt, its license time, and the leader to which this server has forwarded it. */
  #receipt: { readonly text: string; readonly atMs: number; forwardedTo?: PeerId } = { text: '', atMs: 0 };
  #loss: Loss | undefined;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(parts: RollbackDetectorParts) {
    this.#parts = parts;
    this.#startedMs = parts.runtime.now();
    parts.calls.handle('rollback.shown', (text) => {
      this.shown(z.string().parse(text));
      return null;
    });
  }

  start(): void {
    void this.#readLoss().catch((error: unknown) => this.#failed(error));
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /**
   * A client has shown this receipt in its hello. It is ignored unless a server of this triad instance has signed it.
   */
  shown(text: string): void {
    const { ledger, roster, peers, options } = this.#parts;
    const receipt = parseReceipt(text);
    if (receipt === undefined || receipt.atMs <= this.#receipt.atMs || peers.instance === null) return;
    // The usual case after a failover costs nothing: this server was running when the receipt was signed.
    if (receipt.atMs > this.#startedMs && receipt.records <= ledger.usage().records) return;
    if (!roster.isServer(receipt.key)) return;
    isSigned(receipt, peers.instance, options.scheme).then(
      (isValid) => {
        if (!isValid || receipt.atMs <= this.#receipt.atMs) return;
        this.#receipt = { text, atMs: receipt.atMs };
        this.expect('client', receipt);
      },
      (error: unknown) => this.#failed(error),
    );
  }

  /** This record was committed, so the log has to lead to it. */
  expect(witness: Loss['witness'], mark: UsageMark): void {
    this.#marks.set(witness, mark);
    this.#compareSoon();
  }

  /**
   * A recovery was applied. Removes the file of a loss that it covers, which the next start would report until it has
   * read its log.
   */
  recovered(): void {
    const { usage } = this.#parts.options;
    if (this.#loss === undefined || this.#openLoss() !== undefined) return;
    this.#loss = undefined;
    usage?.fileSystem.remove(`${usage.folder}/${fileName}`).catch((error: unknown) => this.#failed(error));
  }

  notices(): readonly Notice[] {
    const loss = this.#openLoss();
    if (loss === undefined) return [];
    const who = loss.witness === 'client' ? 'A client has a signed receipt for' : 'The usage files contained';
    const when = new Date(loss.atMs).toISOString().slice(0, 19).replace('T', ' ');
    return [
      notice(
        'ROLLED_BACK',
        `The servers are running on an older copy of their data. ${who} usage record ${loss.records} (${when} UTC), but that record is missing from the log.`,
      ),
    ];
  }

  #openLoss(): Loss | undefined {
    const loss = this.#loss;
    return loss?.instance === this.#parts.peers.instance && !this.#isRecovered(loss) ? loss : undefined;
  }

  /** A recovery says that anything before it may be lost. */
  #isRecovered({ atMs }: UsageMark): boolean {
    return atMs <= (this.#parts.ledger.summary().recoveredAtMs ?? 0);
  }

  #compareSoon(): void {
    if (this.#isStopped || this.#marks.size === 0) return;
    this.#timer ??= this.#parts.runtime.setTimer(compareMs, () => void this.#compare(), { keepAlive: false });
  }

  async #compare(): Promise<void> {
    for (const [witness, mark] of [...this.#marks]) {
      try {
        const isLost = await this.#isLost(mark);
        if (witness === 'client' && mark.records > this.#parts.ledger.usage().records) await this.#forwardReceipt();
        if (isLost === true) await this.#report({ ...mark, witness, instance: this.#parts.peers.instance });
        if (isLost !== undefined && this.#marks.get(witness) === mark) this.#marks.delete(witness);
      } catch (error) {
        this.#failed(error);
      }
    }
    this.#timer = undefined;
    this.#compareSoon();
  }

  /** A stand-by can't tell a loss from its own lag, and a client that it relays never greets the leader. */
  async #forwardReceipt(): Promise<void> {
    const { status, peers, calls } = this.#parts;
    const [receipt, { leader }] = [this.#receipt, status.view()];
    if (leader === null || leader === peers.self || leader === receipt.forwardedTo) return;
    await calls.call(leader, 'rollback.shown', receipt.text, forwardMs);
    receipt.forwardedTo = leader;
  }

  /** Whether the log lacks this record; undefined if this server can't know yet. */
  async #isLost(mark: UsageMark): Promise<boolean | undefined> {
    const { ledger, status } = this.#parts;
    if (this.#isRecovered(mark)) return false;
    // A new leader may be about to commit a recovery.
    if (mark.records > ledger.usage().records && !status.isServing) return undefined;
    return lacksRecord(mark, this.#parts);
  }

  async #report(loss: Loss): Promise<void> {
    const { logger, options } = this.#parts;
    if (this.#isStopped || this.#openLoss() !== undefined) return;
    this.#loss = lossSchema.parse(loss);
    logger.error(
      'the servers are running on an older copy of their data: the log lacks a committed record',
      this.#loss,
    );
    const file = { name: fileName, text: JSON.stringify(this.#loss) };
    if (options.usage !== undefined) await replaceSmallFile(options.usage.fileSystem, options.usage.folder, file);
  }

  async #readLoss(): Promise<void> {
    const { usage } = this.#parts.options;
    const text = usage && (await readSmallFile(usage.fileSystem, `${usage.folder}/${fileName}`));
    if (text !== undefined) this.#loss ??= lossSchema.parse(JSON.parse(text));
  }

  #failed(error: unknown): void {
    this.#parts.logger.debug('the log could not be checked for a rollback', { code: errorCode(error) });
  }
}
