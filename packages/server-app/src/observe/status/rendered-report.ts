import type { StatusReport } from '@lic/protocol';
import { publicReport } from './public-report.ts';

/** A report for all who have asked for it: it is masked and encoded once. */
export class RenderedReport {
  readonly full: StatusReport;
  #masked: StatusReport | undefined;
  #fullText: string | undefined;
  #maskedText: string | undefined;

  readonly #areNamesPublic: boolean;

  constructor(report: StatusReport, areNamesPublic = false) {
    this.full = report;
    this.#areNamesPublic = areNamesPublic;
  }

  /** The report for callers without a role. */
  get masked(): StatusReport {
    this.#masked ??= publicReport(this.full, this.#areNamesPublic);
    return this.#masked;
  }

  /** The full report in JSON. */
  get fullText(): string {
    this.#fullText ??= JSON.stringify(this.full);
    return this.#fullText;
  }

  /** The masked report in JSON. */
  get maskedText(): string {
    this.#maskedText ??= JSON.stringify(this.masked);
    return this.#maskedText;
  }
}
