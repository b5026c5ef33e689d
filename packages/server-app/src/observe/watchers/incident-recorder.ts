import { ledgerLimits } from '@lic/core/internal';
import { incidentsVersion, refusalError } from '@lic/core/internal/ledger';
import { errorCode, LicError } from '@lic/interfaces';
import { PeriodicTask } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { Incident, IncidentSource } from '../../options/server-options.ts';

type Parts = Pick<MemberContext, 'options' | 'runtime' | 'logger' | 'self' | 'ledger' | 'calls' | 'status' | 'propose'>;

/** How often the source is asked, and a failed attempt is repeated, ms. */
const everyMs = 2_000;
/** How long a follower waits for the leader to record an incident, ms. */
const forwardMs = 10_000;

const incidentSchema = z.object({ code: z.string(), text: z.string() });

/**
 * Has the leader record the incidents that this server's embedder has noticed. The ledger does not recognize a repeat,
 * so an incident is recorded twice if the leader's answer is lost.
 */
export class IncidentRecorder extends PeriodicTask {
  readonly #parts: Parts;
  #isRecording = false;

  constructor(parts: Parts) {
    super(parts.runtime);
    this.#parts = parts;
    parts.calls.handle('incident.record', async (params) => {
      await this.#propose(incidentSchema.parse(params));
      return null;
    });
  }

  override start(): void {
    if (this.#parts.options.incidents !== undefined) super.start();
  }

  protected run(): number {
    const source = this.#parts.options.incidents;
    if (source !== undefined && !this.#isRecording) void this.#recordNext(source);
    return everyMs;
  }

  /** Never rejects. */
  async #recordNext(source: IncidentSource): Promise<void> {
    const { logger, self, calls, status } = this.#parts;
    const incident = source.pending();
    const { leader } = status.view();
    if (incident === undefined || leader === null) return;
    this.#isRecording = true;
    try {
      if (leader === self) await this.#propose(incident);
      else await calls.call(leader, 'incident.record', { code: incident.code, text: incident.text }, forwardMs);
      logger.error(`${incident.code}: ${incident.text}`);
      await source.onRecorded(incident);
    } catch (error) {
      logger.debug('an incident could not be recorded yet', { code: errorCode(error) });
    } finally {
      this.#isRecording = false;
    }
  }

  async #propose({ code, text }: Incident): Promise<void> {
    const { ledger, propose } = this.#parts;
    if (ledger.summary().ledgerVersion < incidentsVersion)
      throw new LicError('NOT_READY', 'The active ledger version does not support incidents.');
    const { reply } = await propose({ kind: 'incident', code, text: text.slice(0, ledgerLimits.incidentCharsMax) });
    if (reply.kind === 'rejected') throw refusalError(reply);
  }
}
