import { type CopyRecord, movedAway, notLive, type StoreEpoch } from '@lic/hosting/internal';
import { LicError } from '@lic/interfaces';
import type { Comparison, Guard } from '@lic/postgres';
import { tablesIncomplete } from './errors.ts';
import { schemaVersion } from './tables.ts';

/** The columns of `lic_hosting` that make a {@link GuardedState}. */
export const guardedColumns = 'version, epoch::float8, moved_to as "movedTo", copy';

export interface GuardedState {
  readonly version: number;
  readonly epoch: StoreEpoch;
  readonly movedTo: string | null;
  readonly copy: CopyRecord | null;
}

/**
 * Checks that the tables may be used, and lets one `Database` follow a restore to a primary on any timeline.
 *
 * It never says that a server lacks changes. `openSharedStorage` judges that, and must reach the server to report it.
 */
export class StateGuard implements Guard {
  readonly #name: string;
  /** The highest store epoch so far. An old primary may have a lower one, and only a restore gives a higher one. */
  #storeEpoch: StoreEpoch | undefined;

  constructor(name: string) {
    this.#name = name;
  }

  compare(): Comparison {
    const known = this.#storeEpoch;
    return {
      text: `select ${guardedColumns} from lic_hosting`,
      values: [],
      standingOf(rows) {
        const epoch = stateIn(rows)?.epoch;
        const isRestored = known !== undefined && epoch !== undefined && epoch > known;
        return { lacksChanges: false, isRestored, lastChangeTimeline: undefined };
      },
      accept: (rows) => void this.accept(stateIn(rows)),
    };
  }

  /** Remembers the state of the server in use, and returns it. Throws if its tables must not be used. */
  accept<State extends GuardedState>(state: State | undefined): State {
    if (state === undefined) throw tablesIncomplete(this.#name);
    const { version, epoch, movedTo, copy } = state;
    if (movedTo !== null) throw movedAway(this.#name, movedTo);
    if (copy !== null) throw notLive(this.#name, { kind: 'unfinished', copy });
    assertKnownVersion(this.#name, version);
    this.#storeEpoch = Math.max(epoch, this.#storeEpoch ?? epoch);
    return state;
  }
}

/** Throws `STORE_VERSION` if a newer lic has changed the tables. */
export function assertKnownVersion(name: string, version: number): void {
  if (version <= schemaVersion) return;
  const message = `The tables of ${name} have version ${version}, but this version of lic supports only ${schemaVersion}. Upgrade lic.`;
  throw new LicError('STORE_VERSION', message);
}

function stateIn(rows: readonly object[]): GuardedState | undefined {
  return rows[0] as GuardedState | undefined;
}
