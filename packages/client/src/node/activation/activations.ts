import { setMaxListeners } from 'node:events';
import { type HostFacts, hostBindingOf, keyIdOf } from '@lic/core';
import { readVendorKeys } from '@lic/core/internal';
import { errorMessage, isLicError, LicError, type Logger } from '@lic/interfaces';
import { closedError, orError } from '../../errors/errors.ts';
import { checkName, invalid } from '../../options/arguments.ts';
import type { Identity } from '../../options/options.ts';
import { runSerially } from '../../stores/run-serially.ts';
import { reworded } from '../sources/key-advice.ts';
import type { LicenseFile } from '../sources/license-files.ts';
import { thisMachine } from '../this-machine.ts';
import type { Activation, ActivationCalls } from './activation.ts';
import { chooseActivation } from './activation-choice.ts';
import { Attempts, isFinalRefusal } from './attempts.ts';
import { HostedActivations } from './hosted-activations.ts';
import { hostedTiming, type KeyPurpose } from './hosted-key.ts';
import { HostedStore, type StoredHostedRecord } from './hosted-store.ts';
import { postToVendor } from './post-to-vendor.ts';
import { answerBytesMax, fieldsIn, haveSameFeatures, pathOf } from './record.ts';
import { type CheckedRecord, RecordStore, type RecordStoreParts, type StoredRecord } from './record-store.ts';
import { isExpired, RefreshSchedule, refreshTiming } from './refresh-schedule.ts';
import { canRemove } from './removal.ts';
import { unavailable, type VendorProxy, type VendorRequest } from './vendor-request.ts';

const keyBytesMax = 200;

type AnyRecord = StoredRecord | StoredHostedRecord;

const isHosted = (record: AnyRecord): record is StoredHostedRecord => 'addresses' in record;

const limitsFor = (purpose: KeyPurpose): VendorRequest['limits'] =>
  purpose === 'first' || purpose === 'wanted'
    ? undefined
    : { requestMsMax: hostedTiming.backgroundRequestMsMax, answerBytesMax };

interface ActivationsParts extends RecordStoreParts {
  readonly url: string;
  readonly proxy?: VendorProxy | undefined;
  readonly identity: Identity;
  readonly logger: Logger;
  /** For how long a request that a user waits for is repeated. */
  readonly controlWaitMs?: number | undefined;
  /** The only directory that `activate` tries. */
  readonly scope?: 'user' | 'machine' | undefined;
  /** Reads the license files again, so that held seats continue under the newest ones. */
  readonly rescan?: () => Promise<unknown>;
}

/** One client's exchanges with the vendor's service (docs/reference/activation.md). */
export class Activations implements ActivationCalls {
  readonly schedule: RefreshSchedule;
  readonly attempts: Attempts;
  readonly hosted: HostedActivations;
  readonly #parts: ActivationsParts;
  readonly #store: RecordStore;
  readonly #vendorKeys: readonly string[];
  readonly #closing = new AbortController();

  constructor(parts: ActivationsParts) {
    this.#parts = parts;
    this.#store = new RecordStore(parts);
    this.#vendorKeys = readVendorKeys(parts.vendorKey).map(keyIdOf);
    this.attempts = new Attempts(this.#store, this.#vendorKeys[0]!, parts.runtime);
    setMaxListeners(0, this.#closing.signal);
    this.schedule = new RefreshSchedule({
      ...parts,
      store: this.#store,
      attempts: this.attempts,
      closed: this.#closing.signal,
      refresh: (record, atMs) => this.#refresh(record, atMs, false),
    });
    const { url, vendor, vendorKey, directories, runtime, logger, controlWaitMs } = parts;
    this.hosted = new HostedActivations({
      url,
      vendor,
      runtime,
      logger,
      store: new HostedStore(directories, this.#store, { url, vendorKeys: readVendorKeys(vendorKey) }),
      attempts: this.attempts,
      userDirectory: this.#store.userDirectory,
      closed: this.#closing.signal,
      postToken: (token, keepAlive, cause) =>
        this.#post('/v1/refresh', { token, vendorKeys: this.#vendorKeys }, { keepAlive, limits: limitsFor(cause) }),
      // A call that waits for the answer keeps the process alive.
      postKey: (key, purpose) => {
        const repeats = purpose === 'first' ? { withinMs: controlWaitMs, afterRefusedConnection: true } : undefined;
        return this.#post('/v1/activate', this.#request(key), {
          keepAlive: false,
          repeats,
          limits: limitsFor(purpose),
        });
      },
    });
  }

  /** Reads the license of each activation. */
  readonly files = async (): Promise<readonly LicenseFile[]> =>
    (await this.#store.read()).map((record) => ({ path: pathOf(record, 'lic'), content: Buffer.from(record.license) }));

  async activate(key: string): Promise<Activation> {
    const { directories, scope, rescan } = this.#parts;
    const answer = await this.#postActivation(key);
    const scopes = { user: [this.#store.userDirectory], machine: directories.slice(-1) };
    const places = scope ? scopes[scope] : directories;
    if (fieldsIn(answer)['kind'] === 'hosted') return this.hosted.activate(answer, places).finally(rescan);
    const record = await this.#accepted(answer);
    const failure = await runSerially(this, () => this.#store.save(record, places));
    // The service may repeat a record whose refresh has failed.
    const { issuedAtMs, pauseMs, atMs = 0 } = await this.attempts.read(record);
    if ((issuedAtMs ?? pauseMs) !== undefined) await this.attempts.end(record, atMs, 'changed');
    await rescan?.();
    if (failure === undefined) return this.#shown(record);
    throw new LicError('STORE_FAILED', `${failure} Check the disk and the permissions, and activate again.`);
  }

  async activations(): Promise<readonly Activation[]> {
    const records = await this.#records();
    return Promise.all(records.map((record) => (isHosted(record) ? this.hosted.shown(record) : this.#shown(record))));
  }

  async refresh(): Promise<readonly Activation[]> {
    const atMs = Math.floor(this.#parts.runtime.now());
    const refreshOne = async (record: AnyRecord): Promise<void> => {
      if (!isHosted(record)) return this.#refresh(record, atMs, true);
      await this.hosted.refresh(record, atMs, true);
      await this.#parts.rescan?.();
    };
    const records = await this.#records();
    if (records.length === 0) throw new LicError('NOT_ACTIVATED', 'This machine has no activation.');
    const results = await Promise.allSettled(records.map(refreshOne));
    const hasSuccess = results.some(({ status }) => status === 'fulfilled');
    for (const result of results)
      if (result.status === 'rejected' && !(hasSuccess && isFinalRefusal(result.reason))) throw result.reason;
    return this.activations();
  }

  async deactivate(idOrFeature: string | undefined): Promise<void> {
    // A call without the argument goes on, so that its error lists the activations.
    if (idOrFeature !== undefined) {
      checkName(idOrFeature, 'idOrFeature');
      const isId = (await this.#records()).some(({ licenseId }) => licenseId === idOrFeature);
      if (!isId) await this.#learnHostedFeatures();
    }
    const record = chooseActivation(await this.#records(), idOrFeature);
    await this.#checkRemovable(record);
    if (isHosted(record)) return this.hosted.deactivate(record);
    const { isReleased } = fieldsIn(await this.#postForUser('/v1/deactivate', { token: record.token }));
    if (isReleased !== true) throw unavailable(this.#parts.url, 'the response does not confirm the release');
    const causes = await runSerially(this, () => this.#store.remove(record));
    if (causes.length > 0)
      throw new LicError(
        'STORE_FAILED',
        `This machine's activation slot was released, but the files for license ${record.licenseId} could not be deleted (${causes.join('; ')}). Ask an administrator to remove them.`,
      );
  }

  async activationRequest(key: string): Promise<string> {
    return JSON.stringify({ ...this.#request(key), ...reported(await thisMachine.hostFacts()) });
  }

  /** Whether a paid activation waits for its refresh, or has only just got it, so that a denial may not last. */
  async awaitsRefresh(): Promise<boolean> {
    const nowMs = this.#parts.runtime.now();
    for (const record of await this.#store.read()) {
      const attempt = await this.attempts.read(record);
      const isPaid = nowMs < (record.paidUntilMs ?? Infinity) && attempt.refusal === undefined;
      if (isPaid && (isExpired(record, nowMs) || this.attempts.isWithin(attempt, refreshTiming.retryMs))) return true;
    }
    return false;
  }

  /** Ends all requests at once. */
  close(): Promise<void> {
    this.#closing.abort(closedError());
    return this.schedule.close();
  }

  /** Posts a key, also without a host id, since a hosted key needs none. Every failure is then `HOST_ID_UNKNOWN`. */
  async #postActivation(key: string): Promise<string> {
    const request = this.#request(key);
    const facts = await thisMachine.hostFacts();
    const machine = orError(() => reported(facts));
    if (!isLicError(machine)) return this.#postForUser('/v1/activate', { ...request, ...machine });
    return this.#postForUser('/v1/activate', request).catch((error: unknown) => {
      this.#closing.signal.throwIfAborted();
      if (isLicError(error, 'LICENSE_KEY_WRONG_KIND')) throw machine;
      // The key's kind is unknown, and no retry would help a desktop's key.
      throw reworded(machine, `${machine.message} A key for hosted seats needs no host id. ${errorMessage(error)}`);
    });
  }

  /** The body of an activation, without the host id. */
  #request(key: string): object {
    if (typeof key !== 'string') throw invalid('key', '"key" must be the text of a license key.');
    if (key === '' || Buffer.byteLength(key) > keyBytesMax)
      throw new LicError(
        'LICENSE_KEY_INVALID',
        'The license key is empty or too long. Enter it exactly as you received it.',
      );
    const { vendor, identity } = this.#parts;
    return { licActivation: 1, vendor, key, name: identity.host, vendorKeys: this.#vendorKeys, hosted: true };
  }

  /** The records of both kinds, sorted by license id. */
  async #records(): Promise<readonly AnyRecord[]> {
    const records = [...(await this.#store.read()), ...(await this.hosted.records())];
    return records.sort((a, b) => (a.licenseId < b.licenseId ? -1 : 1));
  }

  /** Refreshes the hosted records that an older client has saved without their features. A failure is only logged. */
  async #learnHostedFeatures(): Promise<void> {
    const atMs = Math.floor(this.#parts.runtime.now());
    const records = (await this.hosted.records()).filter(({ features }) => features === undefined);
    await Promise.allSettled(records.map((record) => this.hosted.refresh(record, atMs, true)));
    this.#closing.signal.throwIfAborted();
  }

  /** A record that stays would go on serving the machine's other users, until its file ends without a warning. */
  async #checkRemovable(record: AnyRecord): Promise<void> {
    const { licenseId } = record;
    const paths = await (isHosted(record) ? this.hosted.pathsOf(record) : this.#store.pathsOf(record));
    for (const path of paths)
      if (!(await canRemove(path)))
        throw new LicError(
          'STORE_FAILED',
          `The current user can't remove ${path}, so nothing was released. Ask an administrator to deactivate ${licenseId}.`,
        );
  }

  async #refresh(old: StoredRecord, atMs: number, keepAlive: boolean): Promise<void> {
    const { licenseId, token, directory } = old;
    const { logger, rescan } = this.#parts;
    const store = this.#store;
    const unlessRemoved = <Result>(act: () => Promise<Result>): Promise<Result | undefined> =>
      runSerially(this, async () =>
        (await store.read()).some((one) => one.licenseId === licenseId) ? act() : undefined,
      );
    try {
      const facts = await thisMachine.hostFacts();
      const machine = orError(() => reported(facts));
      const body = { token, vendorKeys: this.#vendorKeys, ...(!isLicError(machine) && machine) };
      const answer = await this.#post('/v1/refresh', body, { keepAlive });
      const record = await this.#accepted(answer, licenseId);
      const reason = await unlessRemoved(() => store.save(record, [directory, store.userDirectory]));
      if (reason !== undefined) logger.warn('a refreshed license is kept only in memory', { reason });
      await unlessRemoved(() => this.attempts.end(old, atMs, haveSameFeatures(old, record) ? 'refreshed' : 'changed'));
    } catch (error) {
      await unlessRemoved(() => this.attempts.end(old, atMs, this.#closing.signal.aborted ? 'cutShort' : { error }));
      this.#closing.signal.throwIfAborted();
      logger.warn('a license could not be refreshed', { licenseId, reason: errorMessage(error) });
      throw error;
    }
    await rescan?.();
  }

  /** Posts a request that nothing else can replace, and so repeats it. */
  #postForUser(path: string, body: object): Promise<string> {
    return this.#post(path, body, { repeats: { withinMs: this.#parts.controlWaitMs } });
  }

  #post(path: string, body: object, how: Pick<VendorRequest, 'keepAlive' | 'repeats' | 'limits'>): Promise<string> {
    const { url, proxy, runtime } = this.#parts;
    return postToVendor({ url, path, body, proxy, runtime, ...how, signal: this.#closing.signal });
  }

  async #accepted(answer: string, licenseId?: string): Promise<CheckedRecord> {
    const record = await this.#store.check(answer);
    if (record?.error) throw record.error;
    if (record?.isHere && record.licenseId === (licenseId ?? record.licenseId)) return record;
    throw unavailable(this.#parts.url, "the response is not this machine's license");
  }

  async #shown(record: CheckedRecord): Promise<Activation> {
    const { licenseId, licensee, paidUntilMs, fileEndsAtMs } = record;
    const attempt = await this.attempts.read(record);
    const { refusal } = attempt;
    const nowMs = this.#parts.runtime.now();
    const isUrgent = nowMs >= record.urgentAtMs || isExpired(record, nowMs);
    const isRunningOut = isUrgent && refusal === undefined && (fileEndsAtMs ?? Infinity) < (paidUntilMs ?? Infinity);
    const problem = this.attempts.problemOf(attempt);
    return { licenseId, licensee, paidUntilMs, fileEndsAtMs, isRunningOut, problem };
  }
}

/** What a request says about this machine. Throws `HOST_ID_UNKNOWN`. */
function reported(facts: HostFacts): { readonly hostId: string; readonly cardsVary: boolean } {
  const { cards = [], removable = [] } = facts;
  return { hostId: hostBindingOf(facts), cardsVary: cards.every((card) => removable.includes(card)) };
}
