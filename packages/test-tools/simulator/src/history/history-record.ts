/** One line of a history: README.md says what each field means. */
export type HistoryRecord = CallRecord | SeenRecord | AccountRecord;

interface Recorded {
  /** The position in real-time order, from 0, without gaps. */
  readonly index: number;
  /** Virtual milliseconds since the run began. */
  readonly time: number;
}

/** A product's call and its outcome. */
export interface CallRecord extends Recorded {
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: 'checkout' | 'checkin';
  /** The call's number, the same in its invocation and its completion. */
  readonly op: number;
  /** A thread of sequential calls. It makes none after an `info`. */
  readonly process: number;
  /** One client process. The name of a dead one is never reused. */
  readonly client: string;
  readonly feature: string;
  /** For a granted checkout: the version of the seats. Absent if there is only one. */
  readonly version?: string;
  /** The same number for all calls that form one checkout of several features. All are granted, or none. */
  readonly together?: number;
  /** Seats. */
  readonly count: number;
  /** The minimum, for a checkout that accepts fewer seats than `count`. */
  readonly countMin?: number;
  readonly waitMs: number;
  /** Set for a granted checkout and for every checkin. */
  readonly grant?: string;
  /** The code of the denial or error. */
  readonly code?: string;
}

/** A change in a client's belief about a grant. */
export type SeenRecord = Recorded & { readonly type: 'info'; readonly client: string } & (
    | { readonly f: 'held'; readonly grant: string; readonly value: boolean }
    | { readonly f: 'ended'; readonly grant: string; readonly code: string }
    | { readonly f: 'died' }
  );

/** An event of the servers' log, at the time when the first server applied it. */
export type AccountRecord = Recorded & { readonly type: 'info' } & (
    | {
        readonly f: 'seats';
        readonly feature: string;
        readonly version: string;
        readonly count: number | 'uncounted';
      }
    | {
        readonly f: 'taken';
        readonly grant: string;
        readonly client: string;
        readonly feature: string;
        readonly version: string;
        readonly count: number;
        /** The number of the log's entry. */
        readonly entry: number;
        /** The session that holds it. */
        readonly session: string;
        /** Grants that name the same share have the same seats. */
        readonly share?: string;
        /** The seats of a suite, or the tokens, that it takes instead of seats of the feature. */
        readonly takes?: { readonly feature: string; readonly version: string; readonly count: number };
      }
    | { readonly f: 'denied'; readonly client: string; readonly feature: string; readonly code: string }
    | { readonly f: 'freed'; readonly grant: string; readonly code: string }
  );

/** Formats the records as JSON Lines. */
export function historyText(records: readonly HistoryRecord[]): string {
  return records.map((record) => `${JSON.stringify(record)}\n`).join('');
}
