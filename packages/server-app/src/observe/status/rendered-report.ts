import type { StatusReport } from '@lic/protocol';
import { publicReport } from './public-report.ts';
import type { ReportWork } from './report-work.ts';

/** A report for all who have asked for it: it is masked and encoded once. */
export class RenderedReport {
  readonly full: StatusReport;
  readonly #work: Pick<ReportWork, 'run'>;
  readonly #areNamesPublic: boolean;
  #masked: Promise<StatusReport> | undefined;
  #fullText: Promise<string> | undefined;
  #maskedText: Promise<string> | undefined;

  constructor(report: StatusReport, work: Pick<ReportWork, 'run'>, areNamesPublic = false) {
    this.full = report;
    this.#work = work;
    this.#areNamesPublic = areNamesPublic;
  }

  /** The report for callers without a role. */
  masked(): Promise<StatusReport> {
    this.#masked ??= this.#work.run(publicReport(this.full, this.#areNamesPublic));
    return this.#masked;
  }

  /** The full report in JSON. */
  fullText(): Promise<string> {
    this.#fullText ??= this.#work.run(encode(this.full));
    return this.#fullText;
  }

  /** The masked report in JSON. */
  maskedText(): Promise<string> {
    this.#maskedText ??= this.masked().then((report) => this.#work.run(encode(report)));
    return this.#maskedText;
  }
}

/** A report's size is bounded, so one step is enough. */
function* encode(report: StatusReport): Generator<void, string> {
  yield;
  return JSON.stringify(report);
}
