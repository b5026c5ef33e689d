import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import type { LogContents } from '../customer-log.ts';

/** A directory or a database, as a copy sees it. It only stores: `copyStorage` makes all decisions. */
export interface StoragePlace extends AsyncDisposable {
  /** An absolute path, or a URL without a password. */
  readonly name: string;
  /** Reads the place, which processes may use meanwhile. Each customer's items are its state at one instant. */
  read<Result>(work: (place: ReadPlace) => Promise<Result>): Promise<Result>;
  /**
   * Keeps processes and other copies out while `work` runs, and resolves once its changes are durable. It creates the
   * place if necessary, and throws `STORE_IN_USE` if a process runs there.
   */
  change<Result>(work: (place: LockedPlace) => Promise<Result>): Promise<Result>;
}

/** A place during {@link StoragePlace.read}. */
export interface ReadPlace {
  /** The state before the work began. */
  readonly state: PlaceState | undefined;
  hasCustomers(): Promise<boolean>;
  /** All data. The pieces of one usage file follow each other in their order. */
  items(): AsyncIterable<StoredItem>;
}

/** A place during {@link StoragePlace.change}. No crash leaves a change without a `setState` that came before it. */
export interface LockedPlace extends ReadPlace {
  setState(state: PlaceState): Promise<void>;
  /** Removes all data. */
  clear(): Promise<void>;
  add(items: readonly StoredItem[]): Promise<void>;
}

/** What a place that has ever had hosted seats is now. Processes serve only one that is `live`. */
export type PlaceState =
  /** Without `lossNoticedAtMs` the place counts as restored, from the start of its next process on. */
  | { readonly kind: 'live'; readonly lossNoticedAtMs?: number | undefined }
  | { readonly kind: 'unfinished'; readonly copy: CopyRecord }
  | { readonly kind: 'retired'; readonly copy: CopyRecord };

/** The schema of a {@link CopyRecord}. */
export const copyRecordSchema = z.object({
  id: z.string(),
  from: z.string(),
  to: z.string(),
  isMove: z.boolean(),
  /** The value that the target gets. */
  lossNoticedAtMs: z.number().optional(),
});

/** One run of a copy. The target has this record until it is finished, and the source of a move keeps it. */
export type CopyRecord = z.infer<typeof copyRecordSchema>;

/** A part of a storage's data. */
export type StoredItem =
  /** The label is null for a document of the processes. */
  | { readonly kind: 'document'; readonly label: string | null; readonly name: string; readonly contents: Uint8Array }
  | { readonly kind: 'log'; readonly label: string; readonly record: Uint8Array; readonly contents: LogContents }
  /** Says that a customer's log is damaged. Its readable part is an item of its own, if it has one. */
  | { readonly kind: 'damage'; readonly label: string }
  /** A piece of a usage file. Each file has one at the position 0, which alone may be empty. */
  | {
      readonly kind: 'usage';
      readonly label: string;
      readonly name: string;
      readonly position: number;
      readonly bytes: Uint8Array;
    };

/** The error for whoever tries to use the source of a move. */
export function movedAway(name: string, movedTo: string): LicError {
  return new LicError('STORE_MOVED', `The hosted seats in ${name} were moved to ${movedTo}. Use that location.`, {
    details: { movedTo },
  });
}

/** The error for whoever tries to use a place that is not live. */
export function notLive(name: string, { kind, copy }: Exclude<PlaceState, { readonly kind: 'live' }>): LicError {
  if (kind === 'retired') return movedAway(name, copy.to);
  const what = copy.isMove ? 'move' : 'copy';
  const message = `${name} has an unfinished ${what} from ${copy.from}. Rerun that lic hosting copy command, unless it is still running.`;
  return new LicError('STORE_INCOMPLETE', message);
}

/** Throws unless processes may serve a place in this state. */
export function assertLive(
  name: string,
  state: PlaceState | undefined,
): asserts state is Extract<PlaceState, { readonly kind: 'live' }> {
  if (state === undefined)
    throw new LicError(
      'STORE_MISUSE',
      `${name} contains no hosted seats. Specify the --data location of lic hosting serve.`,
    );
  if (state.kind !== 'live') throw notLive(name, state);
}
