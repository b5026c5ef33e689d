import { incidentsVersion } from '@lic/core/internal/ledger';
import { errorCode } from '@lic/interfaces';
import { PeriodicTask } from '@lic/runtime/internal/async';
import type { MemberContext } from '../../cluster/replica/context.ts';
import { readSmallFile, replaceSmallFile } from '../../usage/small-file.ts';
import { refusedLeapText } from './clock-notices.ts';

type Parts = Pick<MemberContext, 'options' | 'runtime' | 'logger' | 'ledger' | 'clock' | 'status' | 'propose'>;

const code = 'TIME_STEP_REFUSED';
/** How often the leader checks for a new month, or repeats a failed attempt, ms. */
const everyMs = 60_000;
/** The file's name in the directory of the usage record. It keeps the month of the last incident across a restart. */
const fileName = 'time-step-refused.txt';

/**
 * Records an incident while license time does not follow the clocks (guarantee T2 No leaps): one in each month of
 * license time, so that every statement concerned has it. Every server notes the incidents that it applies, so a new
 * leader does not repeat one.
 */
export class RefusedLeapRecorder extends PeriodicTask {
  readonly #parts: Parts;
  #recordedMonth: string | undefined;
  #isRecording = false;
  #written: Promise<void> = Promise.resolve();

  constructor(parts: Parts) {
    super(parts.runtime);
    this.#parts = parts;
    parts.status.onChange(() => this.run());
  }

  /** Called for each incident that the ledger applies. */
  recorded(incident: { readonly code: string }): void {
    const { options, ledger } = this.#parts;
    if (incident.code !== code) return;
    const text = monthOf(ledger.summary().licenseTimeMs);
    this.#recordedMonth = text;
    const { usage } = options;
    if (usage === undefined) return;
    this.#written = this.#written
      .then(() => replaceSmallFile(usage.fileSystem, usage.folder, { name: fileName, text }))
      .catch((error: unknown) => this.#failed(error));
  }

  protected run(): number {
    const { status, clock, ledger } = this.#parts;
    const mayRecord = status.isServing && !this.#isRecording && ledger.summary().ledgerVersion >= incidentsVersion;
    if (mayRecord && clock.isLeapRefused) {
      this.#isRecording = true;
      void this.#record()
        .catch((error: unknown) => this.#failed(error))
        .finally(() => {
          this.#isRecording = false;
        });
    }
    return everyMs;
  }

  async #record(): Promise<void> {
    const { options, clock, propose } = this.#parts;
    const { usage } = options;
    const storedMonth = usage && (await readSmallFile(usage.fileSystem, `${usage.folder}/${fileName}`));
    const leapMs = clock.pendingLeapMs();
    if (leapMs === null || (this.#recordedMonth ?? storedMonth) === monthOf(clock.stampMs())) return;
    await propose({ kind: 'incident', code, text: refusedLeapText(leapMs) });
  }

  #failed(error: unknown): void {
    this.#parts.logger.debug('the refused step of the clocks could not be recorded', { code: errorCode(error) });
  }
}

function monthOf(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 7);
}
