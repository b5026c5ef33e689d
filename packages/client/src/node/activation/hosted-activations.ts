import { errorMessage, LicError, type Logger, type Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { runSerially } from '../../stores/run-serially.ts';
import type { Activation } from './activation.ts';
import type { Attempt, Attempts } from './attempts.ts';
import {
  type HostedKey,
  hasPause,
  isMoving,
  type KeyPurpose,
  keepsFirstPause,
  keyVariable,
  nextPauseMs,
  type RefreshCause,
  restMs,
  VariableKey,
  type Verdict,
  verdictError,
} from './hosted-key.ts';
import { type HostedRecord, parseHostedRecord } from './hosted-record.ts';
import type { HostedStore, StoredHostedRecord } from './hosted-store.ts';
import { refreshTiming } from './refresh-schedule.ts';
import { trustedEnvironment } from './trusted-environment.ts';
import { unavailable } from './vendor-request.ts';

interface HostedParts {
  readonly url: string;
  readonly vendor: string | undefined;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly store: HostedStore;
  readonly attempts: Attempts;
  readonly userDirectory: string | undefined;
  /** The signal aborts when the client closes. */
  readonly closed: AbortSignal;
  /** Posts to `/v1/refresh`. */
  readonly postToken: (token: string, keepAlive: boolean, cause: RefreshCause) => Promise<string>;
  /** Posts to `/v1/activate`, without a host id. */
  readonly postKey: (key: string, purpose: KeyPurpose) => Promise<string>;
}

interface ActivatedKey extends HostedKey {
  record: StoredHostedRecord;
}

/** A client's hosted activations, and the key in the vendor's variable (docs/reference/activation.md, Hosted seats). */
export class HostedActivations {
  readonly #parts: HostedParts;
  readonly #variable: readonly HostedKey[];
  /** By license id. A key stays the same object, so that its source of seats does. */
  readonly #activated = new Map<string, ActivatedKey>();

  constructor(parts: HostedParts) {
    const { vendor, runtime, postKey } = parts;
    this.#parts = parts;
    const variable = vendor === undefined ? undefined : keyVariable(vendor);
    const key = variable && trustedEnvironment()[variable]?.trim();
    this.#variable = key
      ? [new VariableKey(variable, runtime, async (purpose) => this.#accepted(await postKey(key, purpose)))]
      : [];
  }

  /** The key in the variable, and then the activations with the records that their files have now. */
  async keys(): Promise<readonly HostedKey[]> {
    return [...this.#variable, ...(await this.records()).map((record) => this.#keyOf(record))];
  }

  records(): Promise<readonly StoredHostedRecord[]> {
    return this.#parts.store.read();
  }

  /** Saves the service's answer to an activation in the first of the directories that takes it. */
  async activate(answer: string, directories: readonly (string | undefined)[]): Promise<Activation> {
    const { store, attempts } = this.#parts;
    const record = this.#accepted(answer);
    const failure = await runSerially(this, () => store.save(record, directories));
    // The refusal of the replaced key must neither be reported nor delay a refresh.
    if ((await attempts.read(record)).atMs !== undefined) await attempts.end(record, 0, 'changed');
    await this.keys();
    if (failure === undefined) return this.shown(record);
    throw new LicError('STORE_FAILED', `${failure} Check the disk and the permissions, and activate again.`);
  }

  /** Fetches and saves the present record, and notes the attempt. A failure removes nothing. */
  async refresh(
    old: StoredHostedRecord,
    atMs: number,
    keepAlive: boolean,
    cause: RefreshCause = 'wanted',
  ): Promise<void> {
    const { store, attempts, userDirectory, logger, closed, postToken, runtime } = this.#parts;
    const { licenseId, token, directory } = old;
    // Meanwhile, the user may have removed the activation, or typed a new key.
    const unlessReplaced = (act: () => Promise<void>): Promise<void> =>
      runSerially(this, async () => {
        if ((await store.read()).some((one) => one.licenseId === licenseId && one.token === token)) await act();
      });
    try {
      const record = this.#accepted(await postToken(token, keepAlive, cause), licenseId);
      await unlessReplaced(async () => {
        const reason = await store.save(record, [directory, userDirectory]);
        if (reason !== undefined) logger.warn('a refreshed activation is kept only in memory', { reason });
        await attempts.end(old, atMs, 'refreshed');
      });
    } catch (error) {
      const pauseMsMax = keepsFirstPause(error, cause) ? nextPauseMs(0, runtime) : undefined;
      await unlessReplaced(() => attempts.end(old, atMs, closed.aborted ? 'cutShort' : { error, pauseMsMax }));
      closed.throwIfAborted();
      logger.warn('an activation could not be refreshed', { licenseId, reason: errorMessage(error) });
      throw error;
    }
  }

  /** The paths of an activation's records. */
  pathsOf({ licenseId }: HostedRecord): Promise<readonly string[]> {
    return this.#parts.store.pathsOf(licenseId);
  }

  /** Removes an activation. The service need not be told, since it records no machines. */
  async deactivate({ licenseId }: HostedRecord): Promise<void> {
    const causes = await runSerially(this, () => this.#parts.store.remove(licenseId));
    if (causes.length > 0)
      throw new LicError(
        'STORE_FAILED',
        `Cannot delete the files for activation ${licenseId} (${causes.join('; ')}). Ask an administrator to remove them.`,
      );
  }

  async shown(record: HostedRecord): Promise<Activation> {
    const { licenseId, licensee, paidUntilMs } = record;
    const problem = this.#parts.attempts.problemOf(await this.#parts.attempts.read(record));
    return { licenseId, licensee, paidUntilMs, isRunningOut: false, isHosted: true, problem };
  }

  #keyOf(record: StoredHostedRecord): ActivatedKey {
    const key: ActivatedKey = this.#activated.get(record.licenseId) ?? {
      name: `activation ${record.licenseId}`,
      record,
      refresh: (cause) => this.#refreshFor(cause, key),
    };
    key.record = record;
    this.#activated.set(record.licenseId, key);
    return key;
  }

  /** Refreshes, unless one of this user's processes has done so too recently. */
  async #refreshFor(cause: RefreshCause, key: ActivatedKey): Promise<Verdict> {
    const { attempts, runtime, closed, url } = this.#parts;
    // A seat may outlive its activation.
    if (!(await this.keys()).includes(key)) return { isNew: false, error: undefined };
    const { record } = key;
    const atMs = Math.floor(runtime.now());
    const isFree = (last: Attempt): boolean =>
      hasPause(cause) ? !attempts.isPaused(last) : !attempts.isWithin(last, restMs[cause]);
    const pauseAfter = (last: Attempt): number | undefined => {
      if (!hasPause(cause)) return last.pauseMs;
      return nextPauseMs(isMoving(last) ? 0 : (last.pauseMs ?? 0), runtime);
    };
    const isNew = isFree(await attempts.read(record)) && (await attempts.claim(record, atMs, isFree, pauseAfter));
    // The attempt has the error.
    if (isNew) await this.refresh(record, atMs, false, cause).catch(() => {});
    else if (hasPause(cause))
      while (!closed.aborted && attempts.isRunning(await attempts.read(record)))
        await sleep(runtime, refreshTiming.pollMs, { keepAlive: false });
    await this.keys();
    const { code, message = '', issuedAtMs } = await attempts.read(key.record);
    if (code !== undefined) return { isNew, error: verdictError(code, message) };
    return { isNew, error: issuedAtMs === undefined ? undefined : unavailable(url, 'it has not answered') };
  }

  #accepted(answer: string, licenseId?: string): HostedRecord {
    const record = parseHostedRecord(answer);
    if (record !== undefined && record.licenseId === (licenseId ?? record.licenseId)) return record;
    throw unavailable(this.#parts.url, 'the response is not the record for these hosted seats');
  }
}
