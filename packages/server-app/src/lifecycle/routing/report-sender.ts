import type { Runtime } from '@lic/interfaces';
import { LowPriorityScheduler, limits } from '@lic/overload';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import type { StatusService } from '../../observe/status/status-service.ts';
import type { AdminHooks } from '../../options/admin-hooks.ts';

/**
 * Answers status requests at low priority: a report may take a millisecond to send, and a thousand requests may have
 * waited for the same report.
 */
export class ReportSender {
  readonly #reports: Pick<StatusService, 'reportText'>;
  readonly #scheduler: LowPriorityScheduler;
  readonly #nextSlice: AdminHooks['nextQuerySlice'];

  constructor(runtime: Runtime, reports: Pick<StatusService, 'reportText'>, nextSlice?: AdminHooks['nextQuerySlice']) {
    this.#nextSlice = nextSlice;
    this.#reports = reports;
    this.#scheduler = new LowPriorityScheduler(runtime, limits.lowPriority.reportShare);
  }

  /** Sends the status report. With `isFull`, the report includes the names of people. */
  async send(link: Pick<ClientLink, 'limitKey' | 'sendText'>, id: number, isFull: boolean): Promise<void> {
    // A `statusAnswer` whose report is encoded once for all who have asked.
    const answer = `{"t":"statusAnswer","id":${id},"report":${await this.#reports.reportText(isFull)}}`;
    await this.#scheduler.run(link.limitKey, async () => {
      await this.#nextSlice?.();
      link.sendText(answer);
    });
  }
}
