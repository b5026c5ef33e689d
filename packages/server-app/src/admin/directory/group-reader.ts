import { directoryVersion, refusalError, unreadGroupsVersion } from '@lic/core/internal/ledger';
import { type GroupReading, LicError, type Runtime } from '@lic/interfaces';
import { inSlices, limits } from '@lic/overload';
import { SerialQueue } from '@lic/runtime/internal/async';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { DirectoryOptions } from '../../options/directory-options.ts';
import { commandsOf, compareMembers, type GroupUpdate, type MemberList } from './group-update.ts';

export type DirectoryParts = Pick<MemberContext, 'runtime' | 'logger' | 'options' | 'ledger' | 'status' | 'propose'>;

/** How long a request waits for the directory before it is answered anyway, ms. A forwarded request may take 10 s. */
const answerMsMax = 5_000;

/** Reads groups from the directory, and commits their changes. */
export class GroupReader {
  /** Reading, comparing and committing must be one task of this queue, so that no list replaces a newer one. */
  readonly queue = new SerialQueue();
  readonly #parts: DirectoryParts;
  #abort = new AbortController();

  constructor(parts: DirectoryParts) {
    this.#parts = parts;
  }

  /** Throws `DIRECTORY_NOT_CONFIGURED` and `LEDGER_VERSION`. */
  settings(): DirectoryOptions {
    const { ledgerVersion } = this.#parts.ledger.summary();
    if (ledgerVersion < directoryVersion)
      throw new LicError(
        'LEDGER_VERSION',
        `Directory groups require ledger version ${directoryVersion}, but version ${ledgerVersion} is active. Update all servers first.`,
      );
    const settings = this.#parts.options.directory?.();
    if (settings !== undefined) return settings;
    throw new LicError(
      'DIRECTORY_NOT_CONFIGURED',
      'No directory service is configured on the leader. Add `directory` to the configuration of each server, and run `lic serve --reread`.',
    );
  }

  /** Throws the errors of {@link GroupReader.settings} and of the directory. */
  async read(groups: readonly string[]): Promise<ReadonlyMap<string, GroupReading>> {
    const readings = await this.settings().source.read(groups, this.#abort.signal);
    const unanswered = { kind: 'failed', reason: 'The directory did not respond.' } as const;
    return new Map(groups.map((group, at) => [group, readings[at] ?? unanswered]));
  }

  compare(directory: string, list: MemberList, isConfirmed = false): Promise<GroupUpdate> {
    const { runtime, ledger } = this.#parts;
    const work = compareMembers(directory, ledger.directoryGroup(directory), list, isConfirmed);
    return inSlices(runtime, work, limits.lowPriority.searchSliceMsMax);
  }

  /** Commits one command at a time, so that checkouts pass between them. Skips groups that are no longer wanted. */
  async commit(updates: readonly GroupUpdate[], isWanted: (directory: string) => boolean = () => true): Promise<void> {
    for (const command of commandsOf(updates)) {
      const isTooNew = command.isUnread === true && this.#parts.ledger.summary().ledgerVersion < unreadGroupsVersion;
      if (isTooNew || !isWanted(command.group)) continue;
      const { reply } = await this.#parts.propose(command);
      if (reply.kind === 'rejected') throw refusalError(reply);
    }
  }

  /** Ends the reading that is in progress. */
  abort(): void {
    this.#abort.abort();
    this.#abort = new AbortController();
  }
}

/** Waits for some work as long as a request may. Returns false if it is still running. */
export function endsInTime(runtime: Runtime, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = runtime.setTimer(answerMsMax, () => resolve(false));
    const end = (): void => {
      timer.cancel();
      resolve(true);
    };
    work.then(end, end);
  });
}
