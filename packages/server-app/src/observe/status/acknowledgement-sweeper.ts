import { errorMessage } from '@lic/interfaces';
import type { Notice } from '@lic/protocol';
import { PeriodicTask } from '@lic/runtime/internal/async';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { NoticeSource } from './acknowledgements.ts';

interface Parts extends Pick<MemberContext, 'runtime' | 'logger' | 'ledger' | 'status' | 'propose'> {
  readonly reports: NoticeSource;
  readonly demand: { mayLast(notice: Pick<Notice, 'id' | 'code'>): boolean };
}

const pollMs = 10_000;
/** How long a notice must have been absent or changed, ms. A restarted server takes a moment to raise its notices. */
const goneMs = 60_000;

/** Forgets an acknowledgement once its cause is gone, so that the notice counts again if the cause returns. */
export class AcknowledgementSweeper extends PeriodicTask {
  readonly #parts: Parts;
  /** Since when acknowledgements have matched no notice, monotonic ms. */
  #unmatched = new Map<string, number>();

  constructor(parts: Parts) {
    super(parts.runtime, pollMs);
    this.#parts = parts;
  }

  protected run(): number {
    const { status, ledger, logger } = this.#parts;
    if (status.view().state !== 'in-control' || ledger.acknowledgements().length === 0) this.#unmatched.clear();
    else
      void this.#sweep().catch((error: unknown) =>
        logger.debug('acknowledgements could not be checked', { reason: errorMessage(error) }),
      );
    return pollMs;
  }

  async #sweep(): Promise<void> {
    const { reports, ledger, demand, runtime, propose } = this.#parts;
    const report = await reports.brief();
    if (!report.quorum || this.isStopped) return;
    const matched = new Set(report.noticeDetails.flatMap(({ id, acknowledged }) => (acknowledged ? id : [])));
    // A server that does not answer reports no notices, whether or not their causes last.
    const silent = report.servers.filter(({ state }) => state === 'unreachable');
    const mayLast = (id: string) =>
      silent.some(({ name }) => id.endsWith(`@${name}`)) || demand.mayLast({ id, code: id.replace(/[/@].*/s, '') });
    const nowMs = runtime.monotonic();
    const gone = ledger.acknowledgements().filter(({ id }) => !matched.has(id) && !mayLast(id));
    this.#unmatched = new Map(gone.map(({ id }) => [id, this.#unmatched.get(id) ?? nowMs]));
    const due = [...this.#unmatched].filter(([, sinceMs]) => nowMs - sinceMs >= goneMs);
    await Promise.all(due.map(([id]) => propose({ kind: 'notice', id })));
  }
}
