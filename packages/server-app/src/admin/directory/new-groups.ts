import { ledgerLimits } from '@lic/core/internal';
import { invalidPolicy } from '@lic/core/internal/policy-text';
import { type GroupReading, LicError } from '@lic/interfaces';
import type { ReviewedPolicy } from '../policy/review.ts';
import { type DirectoryParts, endsInTime, type GroupReader } from './group-reader.ts';
import { restrictedGroups, whyUnusable } from './group-refusals.ts';
import type { GroupUpdate } from './group-update.ts';

/** How long a result waits for the repeat of its request, ms. */
const keptMs = 30_000;

type Policy = Pick<ReviewedPolicy, 'document' | 'directoryLines'>;

/** The directory groups that must be read before a policy is applied. */
interface Groups {
  /** Those whose members the ledger lacks. */
  readonly unread: readonly string[];
  /** Those that the policy begins to exclude or limit, so that an incomplete list is no longer good enough. */
  readonly restricted: readonly string[];
}

interface Job {
  readonly key: string;
  readonly result: Promise<readonly GroupUpdate[]>;
  /** Monotonic ms. */
  endedMs?: number;
}

/**
 * Reads the directory groups that a policy names for the first time, before that policy is active. So a rule never
 * meets a group whose members are unknown, and a misspelled name refuses the policy.
 */
export class NewGroups {
  readonly #parts: DirectoryParts;
  readonly #reader: GroupReader;
  #job: Job | undefined;

  constructor(parts: DirectoryParts, reader: GroupReader) {
    this.#parts = parts;
    this.#reader = reader;
  }

  /**
   * Reads the new groups, and commits them if the policy is to be applied. Throws `POLICY_INVALID`, the errors of
   * `GroupReader.read`, and `DIRECTORY_BUSY` if it takes long: the work goes on, and a repeat gets its result.
   */
  async read(policy: Policy, purpose: 'check' | 'apply'): Promise<readonly GroupUpdate[]> {
    const { ledger, runtime } = this.#parts;
    const isRead = (directory: string) => ledger.directoryGroup(directory)?.isRead === true;
    const known = new Set(ledger.directoryLinks().flatMap(([, directory]) => (isRead(directory) ? directory : [])));
    const unread = [...new Set(Object.values(policy.document.directoryGroups ?? {}))].filter((one) => !known.has(one));
    const before = restrictedGroups(ledger.policy()?.document);
    const restricted = [...restrictedGroups(policy.document)].filter((one) => !before.has(one) || !known.has(one));
    if (unread.length + restricted.length === 0) return [];
    const groups: Groups = { unread, restricted };
    this.#reader.settings();
    const key = JSON.stringify([purpose, groups]);
    const job = this.#jobFor(key, () => this.#run(groups, policy, purpose));
    if (!(await endsInTime(runtime, job.result)) || job.key !== key) throw busy();
    if (this.#job === job) this.#job = undefined;
    const updates = await job.result;
    // Another policy has dropped them since they were committed.
    if (purpose === 'apply' && !unread.every(isRead)) throw busy();
    return updates;
  }

  /** There is one job at a time, so that requests can't pile up work. */
  #jobFor(key: string, run: () => Promise<readonly GroupUpdate[]>): Job {
    const { runtime } = this.#parts;
    const last = this.#job;
    if (last !== undefined && last.endedMs === undefined) return last;
    if (last?.key === key && runtime.monotonic() - last.endedMs! < keptMs) return last;
    const job: Job = { key, result: this.#reader.queue.run(run).finally(() => (job.endedMs = runtime.monotonic())) };
    this.#job = job;
    return job;
  }

  async #run(
    { unread, restricted }: Groups,
    policy: Policy,
    purpose: 'check' | 'apply',
  ): Promise<readonly GroupUpdate[]> {
    const readings = await this.#reader.read([...new Set([...unread, ...restricted])]);
    assertUsable(policy, readings);
    const updates: GroupUpdate[] = [];
    for (const [directory, reading] of readings)
      if (reading.kind === 'found' && unread.includes(directory))
        updates.push(await this.#reader.compare(directory, reading));
    this.#checkSize(updates);
    if (purpose === 'apply') await this.#reader.commit(updates);
    return updates;
  }

  /** The ledger would take members up to its limit, and leave no room for those who join the active groups. */
  #checkSize(updates: readonly GroupUpdate[]): void {
    const { ledger } = this.#parts;
    const sizes = new Map([
      ...ledger.directoryLinks().map(([, one]) => [one, ledger.directoryGroup(one)?.members.size ?? 0] as const),
      ...updates.map(({ directory, members }) => [directory, members.size] as const),
    ]);
    const [total, most] = [[...sizes.values()].reduce((sum, size) => sum + size, 0), ledgerLimits.directoryMembersMax];
    if (total <= most) return;
    const message = `together with those of the active policy, the directory groups have ${total} members; the limit is ${most}.`;
    throw invalidPolicy([{ line: 1, message }]);
  }
}

function assertUsable({ document, directoryLines }: Policy, readings: ReadonlyMap<string, GroupReading>): void {
  const restricted = restrictedGroups(document);
  const issues = Object.entries(document.directoryGroups ?? {}).flatMap(([name, directory]) => {
    const reading = readings.get(directory);
    const message = reading && whyUnusable(directory, reading, restricted);
    return message === undefined ? [] : { line: directoryLines.get(name) ?? 1, message };
  });
  if (issues.length > 0) throw invalidPolicy(issues);
}

function busy(): LicError {
  const message = 'The policy was not changed, because a directory sync is still in progress. Try again in a moment.';
  return new LicError('DIRECTORY_BUSY', message, { retryable: true });
}
