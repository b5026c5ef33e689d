import type { Statement } from '@lic/core';
import { encodeBase64url, monthSpan, signedBytesInSteps } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { inSlices } from '@lic/overload';
import { sleep } from '@lic/runtime/internal/async';
import type { UsageReader } from '@lic/usage';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { filterInSteps } from '../paging/search.ts';

/** How long the leader may take to confirm its newest record, and this server to apply it, ms. */
const confirmMs = 3_000;
const catchUpStepMs = 50;

/** The leader's newest record, and the license time up to which there is no other. */
const confirmedSchema = z.object({ records: z.int(), nowMs: z.number() });

export type StatementParts = Pick<
  ServerContext,
  'runtime' | 'options' | 'adminHooks' | 'ledger' | 'license' | 'clock' | 'status' | 'calls' | 'peers' | 'self'
>;

/** Computes and signs statements. The caller chooses only the month. */
export class Statements {
  readonly #parts: StatementParts;
  readonly #reader: () => Promise<UsageReader>;

  /** @param reader Resolves once the files have all records of the ledger. */
  constructor(parts: StatementParts, reader: () => Promise<UsageReader>) {
    this.#parts = parts;
    this.#reader = reader;
    parts.calls.handle('usage.confirm', () => this.#confirmAsLeader());
  }

  /** Throws `NO_QUORUM`, `NOT_READY`, `STATEMENT_UNAVAILABLE`, and the errors of the reader. */
  async of(month: string): Promise<Statement> {
    const { runtime, ledger, license, options, peers } = this.#parts;
    const nowMs = await this.#catchUp();
    // Before the newest record is chosen, so that it covers each grant that is made meanwhile.
    const held = await inSlices(
      runtime,
      filterInSteps(ledger.walkPools(), ({ inUse, metered }) => inUse > 0 && !metered),
    );
    const { instance } = peers;
    const { records: record, hash } = ledger.usage();
    const { licenseHash, timeSteps } = ledger.summary();
    const licenseTexts = ledger.licenseTexts();
    const reader = await this.#reader();
    if (reader.statement === undefined || instance === null || licenseHash === null)
      throw new LicError('STATEMENT_UNAVAILABLE', 'This server cannot generate usage statements.');
    const { missing, ...figures } = await reader.statement({ month, newest: { record, hash }, nowMs });
    const recorded = new Set(missing?.pools);
    if (missing !== undefined && held.some(({ feature, version }) => !recorded.has(`${feature} ${version}`)))
      figures.incomplete = [...new Set([...figures.incomplete, missing.reason])];
    // The servers may still undo the step that has ended the month.
    if ((timeSteps.provisional?.fromMs ?? Number.POSITIVE_INFINITY) < monthSpan(month).toMs)
      figures.incomplete = [...new Set(['MONTH_NOT_OVER' as const, ...figures.incomplete])];
    if (figures.licenses.length === 0)
      figures.licenses = [{ hash: licenseHash, ids: licenseTexts.map((text) => license.readLicense(text).id) }];
    const { publicKey: key, privateKeyPem } = options.identity;
    const unsigned = { licStatement: 1 as const, ...figures, instance, signedAt: new Date(nowMs).toISOString(), key };
    const signature = await options.scheme.sign(privateKeyPem, await inSlices(runtime, signedBytesInSteps(unsigned)));
    return { ...unsigned, signature: encodeBase64url(signature) };
  }

  /**
   * Waits until this server has all records that a quorum has, since a server that was cut off early in a month would
   * report too little. Returns the license time up to which they are complete.
   */
  async #catchUp(): Promise<number> {
    const { adminHooks, runtime, ledger } = this.#parts;
    const { records, nowMs } = await this.#confirm().catch((cause: unknown) => {
      throw adminHooks.unconfirmedUsageError(cause);
    });
    for (let waitedMs = 0; ledger.usage().records < records; waitedMs += catchUpStepMs) {
      if (waitedMs >= confirmMs)
        throw new LicError('NOT_READY', 'This server has not caught up with the other servers. Try another server.', {
          retryable: true,
        });
      await sleep(runtime, catchUpStepMs);
    }
    return nowMs;
  }

  async #confirm(): Promise<z.infer<typeof confirmedSchema>> {
    const { status, calls, self } = this.#parts;
    const { leader } = status.view();
    if (leader === null || leader === self) return this.#confirmAsLeader();
    return confirmedSchema.parse(await calls.call(leader, 'usage.confirm', null, confirmMs));
  }

  async #confirmAsLeader(): Promise<z.infer<typeof confirmedSchema>> {
    const { status, ledger, clock } = this.#parts;
    if (status.consensus === undefined) throw new LicError('NOT_READY', 'This server has not joined a triad yet.');
    // After a recovery, the leader serves only once the record says so. An earlier statement would show a new instance
    // without that explanation.
    if (!status.isServing) throw new LicError('NOT_READY', 'None of the servers is ready to serve clients yet.');
    const nowMs = clock.stampMs();
    await status.consensus.readBarrier();
    return { records: ledger.usage().records, nowMs };
  }
}
