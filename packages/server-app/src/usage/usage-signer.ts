import { usageSignedBytes } from '@lic/core/internal';
import { errorCode, type Timer } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import type { MemberContext } from '../cluster/replica/context.ts';
import { createPropose, type Propose } from '../cluster/replica/propose.ts';
import type { ProposalGate } from '../edge/proposal-gate.ts';

/** Decides when the unsigned lines of the usage record are signed. */
export interface SigningSchedule {
  /** The time from now until the next signature, ms. `dueAtMs`: see {@link UsageSigner.dueAtMs}. */
  waitMs(longestMs: number, dueAtMs: number): number;
  /** Called after each scheduled signature. */
  signed?(signer: Pick<UsageSigner, 'schedule'>): void;
}

interface UsageSignerParts
  extends Pick<
    MemberContext,
    'runtime' | 'logger' | 'options' | 'ledger' | 'propose' | 'status' | 'timeKeeper' | 'consensus'
  > {
  readonly signing: SigningSchedule;
  readonly gate: Pick<ProposalGate, 'closedDuring'>;
}

/** A caller of {@link UsageSigner.signAll}. */
interface Waiter {
  /** Called while the record ends with its signature. */
  readonly take: () => void;
  readonly reject: (error: unknown) => void;
}

/** The longest time from the first unsigned line until the usage record is signed, ms. */
const signAfterMsDefault = 10 * 60_000;
/** The record is also signed once it has this many unsigned lines. */
const signRecords = 10_000;
/**
 * The most signatures for one request. The first signature is ordered after pending commands, and a command may add
 * expiry records before its own record.
 */
const attemptsMax = 8;
/** The pause after signing on request, ms. It limits how much readers of the record can delay checkouts. */
const signPauseMs = 250;

/** Signs the usage record while this server is the leader, whenever it has unsigned lines. */
export class UsageSigner {
  readonly #parts: UsageSignerParts;
  #timer: Timer | undefined;
  #isSigning = false;
  #isStopped = false;
  readonly #waiters: Waiter[] = [];
  #isServingWaiters = false;

  constructor(parts: UsageSignerParts) {
    this.#parts = parts;
    parts.status.onChange(() => this.schedule());
  }

  /** Called when commands were applied, and when the leader has changed. */
  schedule(): void {
    const { ledger, runtime, status } = this.#parts;
    if (this.#isSigning || this.#isStopped || !status.isServing) return;
    const { unsigned } = ledger.usage();
    if (unsigned >= signRecords) void this.#sign();
    else if (unsigned > 0)
      this.#timer ??= runtime.setTimer(this.#waitMs(), () => {
        this.#timer = undefined;
        if (status.isServing && ledger.usage().unsigned > 0) void this.#sign();
      });
  }

  /**
   * Signs all that was committed before, and calls `take` before any other record is added. Other commands wait
   * meanwhile, usually for two commits. Throws the errors of consensus and of `take`.
   */
  async signAll<Taken>(take: () => Taken): Promise<Taken> {
    const { consensus, ledger } = this.#parts;
    await consensus.readBarrier();
    if (ledger.usage().unsigned === 0) return take();
    return new Promise((resolve, reject) => {
      this.#waiters.push({ take: () => resolve(take()), reject });
      if (!this.#isServingWaiters) void this.#serveWaiters();
    });
  }

  /** The license time at which the unsigned lines are due to be signed; Infinity if there are none. */
  get dueAtMs(): number {
    const { ledger, options } = this.#parts;
    const { unsigned, unsignedSinceMs } = ledger.usage();
    return unsigned === 0 ? Infinity : unsignedSinceMs + (options.usage?.signAfterMs ?? signAfterMsDefault);
  }

  /** Signs the record up to its end, and returns whether the ledger has taken the signature. */
  signNow(): Promise<boolean> {
    return this.#signHead(this.#parts.propose);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #waitMs(): number {
    const { options, signing } = this.#parts;
    return signing.waitMs(options.usage?.signAfterMs ?? signAfterMsDefault, this.dueAtMs);
  }

  async #sign(): Promise<void> {
    let isSigned = false;
    this.#isSigning = true;
    this.#timer?.cancel();
    this.#timer = undefined;
    try {
      isSigned = await this.signNow();
    } catch (error) {
      // The next leader signs the record, or this server does after the next line.
      this.#parts.logger.debug('could not sign the usage record', { code: errorCode(error) });
    } finally {
      this.#isSigning = false;
    }
    if (isSigned) this.#parts.signing.signed?.(this);
  }

  async #serveWaiters(): Promise<void> {
    const { runtime } = this.#parts;
    this.#isServingWaiters = true;
    while (this.#waiters.length > 0) {
      const waiters = this.#waiters.splice(0);
      await this.#signFor(waiters).catch((error: unknown) => {
        for (const { reject } of waiters) reject(error);
      });
      await sleep(runtime, signPauseMs, { keepAlive: false });
    }
    this.#isServingWaiters = false;
  }

  #signFor(waiters: readonly Waiter[]): Promise<void> {
    const { gate, consensus, ledger, timeKeeper } = this.#parts;
    return gate.closedDuring(async () => {
      // All attempts have the same time, so that nothing expires between them.
      const atMs = timeKeeper.stamp('sign');
      const propose = createPropose(consensus, ledger, () => atMs);
      for (let left = attemptsMax; left > 0 && ledger.usage().unsigned > 0; left--) await this.#signHead(propose);
      for (const { take, reject } of waiters)
        try {
          take();
        } catch (error) {
          reject(error);
        }
    });
  }

  async #signHead(propose: Propose): Promise<boolean> {
    const { scheme, identity } = this.#parts.options;
    const { records: signed, hash: head } = this.#parts.ledger.usage();
    const bytes = await scheme.sign(identity.privateKeyPem, usageSignedBytes({ signed, head }));
    const signature = Buffer.from(bytes).toString('base64url');
    const { reply } = await propose({ kind: 'sign', signed, head, key: identity.publicKey, signature });
    return reply.kind !== 'rejected';
  }
}
