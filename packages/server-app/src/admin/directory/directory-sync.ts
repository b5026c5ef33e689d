import { errorMessage } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { PeriodicTask } from '@lic/runtime/internal/async';
import type { DirectoryOptions } from '../../options/directory-options.ts';
import { decideUpdate, type GroupOutcome } from './group-outcome.ts';
import { type DirectoryParts, endsInTime, GroupReader } from './group-reader.ts';
import type { GroupUpdate, MemberList } from './group-update.ts';
import { NewGroups } from './new-groups.ts';

const pollMs = 1_000;

/** The last sync of this server as the leader. */
export interface SyncOutcome {
  /** UTC milliseconds. */
  readonly atMs: number;
  /** Why the sync as a whole has failed. */
  readonly failure?: string;
  readonly groups: ReadonlyMap<string, GroupOutcome>;
}

/** Stands for a group that can't be read at all. */
const hiddenList: MemberList = { members: [], unreadable: { count: 1, examples: [], mayHideUsers: true } };

const noticeCodeOf = {
  missing: 'DIRECTORY_GROUP_MISSING',
  unconfirmed: 'DIRECTORY_UNCONFIRMED',
  incomplete: 'DIRECTORY_INCOMPLETE',
  failed: 'DIRECTORY_FAILING',
} as const;

/**
 * Keeps the ledger's directory groups up to date while this server is the leader. It syncs when it gains leadership,
 * when its settings are replaced, periodically, and on request. After any error the stored members stay.
 */
export class DirectorySync extends PeriodicTask {
  readonly newGroups: NewGroups;
  readonly #parts: DirectoryParts;
  readonly #reader: GroupReader;
  #last: SyncOutcome | undefined;
  /** When the next sync is due under these settings, monotonic ms. */
  #due: { readonly settings: DirectoryOptions | undefined; readonly atMs: number } | undefined;
  /** The newest sync, until it has ended. */
  #running: Promise<void> | undefined;
  /** The confirmed groups of a sync that waits for its turn. Further requests join it. */
  #waiting: Set<string> | undefined;

  constructor(parts: DirectoryParts) {
    super(parts.runtime, pollMs);
    this.#parts = parts;
    this.#reader = new GroupReader(parts);
    this.newGroups = new NewGroups(parts, this.#reader);
  }

  override start(): void {
    if (this.#parts.options.directory !== undefined) super.start();
  }

  override stop(): void {
    super.stop();
    this.#reader.abort();
  }

  /**
   * Starts a sync that reads the directory after this call. Throws the errors of `GroupReader.settings`.
   *
   * @param confirmed Directory groups that may vanish, lose most of their members, or drop those who can't be found.
   */
  request(confirmed: readonly string[] = []): void {
    this.#reader.settings();
    this.#enqueue(confirmed);
  }

  /** The outcome of the last sync. If one is running, waits for it as long as a request may. */
  async outcome(): Promise<{ readonly isRunning: boolean; readonly last: SyncOutcome | undefined }> {
    const isRunning = this.#running !== undefined && !(await endsInTime(this.#parts.runtime, this.#running));
    return { isRunning, last: this.#last };
  }

  notices(): readonly Notice[] {
    const { ledger, options, status } = this.#parts;
    const links = ledger.directoryLinks();
    if (links.length === 0) return [];
    const isLeader = status.view().state === 'in-control';
    const failure = options.directory?.() === undefined ? notConfigured : isLeader ? this.#last?.failure : undefined;
    const whole = failure === undefined ? [] : [notice('DIRECTORY_FAILING', failure)];
    if (!isLeader) return whole;
    const ofGroups = links.flatMap(([name, directory]) => {
      const { state = 'current', problem } = this.#last?.groups.get(directory) ?? {};
      const about = { about: name, values: { GROUP: name } };
      const found = state === 'current' ? [] : [notice(noticeCodeOf[state], `Group "${name}": ${problem}`, about)];
      if (ledger.directoryGroup(directory)?.isRead === true) return found;
      const text = `Group "${name}" could not be read from the directory yet, so its members are unknown. As a precaution, rules that exclude the group apply to all users.`;
      return [...found, notice('DIRECTORY_UNREAD', text, about)];
    });
    return [...whole, ...ofGroups];
  }

  protected run(): number {
    const { status, ledger, options, runtime } = this.#parts;
    const settings = options.directory?.();
    if (status.view().state !== 'in-control' || ledger.directoryLinks().length === 0)
      [this.#last, this.#due] = [undefined, undefined];
    else if (settings !== undefined && this.#running === undefined)
      if (this.#due?.settings !== settings || runtime.monotonic() >= this.#due.atMs) this.#enqueue([]);
    return pollMs;
  }

  #enqueue(confirmed: readonly string[]): void {
    if (this.#waiting !== undefined) {
      for (const directory of confirmed) this.#waiting.add(directory);
      return;
    }
    const all = new Set(confirmed);
    this.#waiting = all;
    const running = this.#reader.queue.run(async () => {
      this.#waiting = undefined;
      if (!this.isStopped) await this.#sync(all);
      if (this.#running === running) this.#running = undefined;
    });
    this.#running = running;
  }

  async #sync(confirmed: ReadonlySet<string>): Promise<void> {
    const { options, runtime, logger } = this.#parts;
    const settings = options.directory?.();
    try {
      const groups = await this.#syncGroups(confirmed);
      this.#last = { atMs: runtime.now(), groups };
    } catch (error) {
      const failure = errorMessage(error);
      if (failure !== this.#last?.failure && !this.isStopped)
        logger.warn('the directory sync failed', { reason: failure });
      // A group that needs a confirmation still does.
      const groups = new Map([...(this.#last?.groups ?? [])].filter(([, { state }]) => state !== 'current'));
      this.#last = { atMs: runtime.now(), failure, groups };
    }
    this.#due = { settings, atMs: runtime.monotonic() + (settings?.everyMs ?? 0) };
  }

  async #syncGroups(confirmed: ReadonlySet<string>): Promise<SyncOutcome['groups']> {
    const { ledger, logger } = this.#parts;
    const named = () => new Set(ledger.directoryLinks().map(([, directory]) => directory));
    const outcomes = new Map<string, GroupOutcome>();
    const updates: GroupUpdate[] = [];
    for (const [directory, reading] of await this.#reader.read([...named()])) {
      if (reading.kind === 'failed') {
        outcomes.set(directory, { state: 'failed', problem: reading.reason, joined: 0, left: 0 });
        const isEmpty = ledger.directoryGroup(directory)?.members.size === 0;
        if (isEmpty) updates.push(await this.#reader.compare(directory, hiddenList));
        continue;
      }
      const isConfirmed = confirmed.has(directory);
      const list = reading.kind === 'found' ? reading : { members: [] };
      const { update, outcome } = decideUpdate(
        reading,
        await this.#reader.compare(directory, list, isConfirmed),
        isConfirmed,
      );
      outcomes.set(directory, outcome);
      updates.push(update);
    }
    await this.#reader.commit(updates, (directory) => named().has(directory));
    for (const { directory, joined, left } of updates)
      if (joined + left > 0) logger.info('a directory group has changed', { directory, joined, left });
    return outcomes;
  }
}

const notConfigured = "The policy uses directory groups, but this server's configuration has no `directory` setting.";
