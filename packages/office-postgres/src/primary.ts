import { errorCode, errorMessage, isLicError, LicError, type Timer } from '@lic/interfaces';
import type { Settings } from '@lic/postgres';
import { runtime } from '@lic/runtime';
import { lockWaitMs } from '@lic/vendor/store';
import postgres from 'postgres';

const tickMs = 500;
/** A statement fails after this time if no host answers as the primary. */
const silenceMsMax = 10_000;
/** A statement fails after this time in any case, such as a commit that waits for a lost synchronous stand-by. */
const statementMsMax = lockWaitMs + silenceMsMax;

/** The connections to one run of one server. */
export interface Pools {
  readonly server: string;
  /** Reads have their own connections, so that they don't wait behind changes that wait for a signer. */
  readonly reads: postgres.Sql;
  readonly changes: postgres.Sql;
}

/**
 * Keeps connections to whichever host is the primary.
 *
 * The driver would try one host after the other, report only the last one's error, and wait for a frozen server
 * forever. So this class asks all hosts at once: after a connection has closed, and each second while a statement waits.
 */
export class Primary {
  readonly #settings: Settings;
  readonly #pending = new Set<{ waitedMs: number }>();
  #pools: Pools | undefined;
  #search: Promise<Pools> | undefined;
  #timer: Timer | undefined;
  #isInDoubt = false;
  #isClosed = false;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  /** Runs something that is safe to repeat. It is repeated once if its connection turns out to be dead. */
  async use<Result>(work: (pools: Pools) => Promise<Result>, isRepeat = false): Promise<Result> {
    const pools = (this.#isInDoubt ? undefined : this.#pools) ?? (await this.#find());
    return work(pools).catch((error: unknown) => {
      if (isRepeat || !isLicError(error, 'OFFICE_UNAVAILABLE')) throw error;
      this.#isInDoubt = true;
      return this.use(work, true);
    });
  }

  /** Waits for a call of the driver, for a limited time, and converts its error. */
  async watch<Result>(call: PromiseLike<Result>): Promise<Result> {
    const waiting = { waitedMs: 0 };
    this.#pending.add(waiting);
    this.#timer ??= runtime.setTimer(tickMs, () => this.#tick(), { keepAlive: false });
    try {
      return await call;
    } catch (error) {
      throw this.#errorOf(error);
    } finally {
      this.#pending.delete(waiting);
    }
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#drop(1);
  }

  #tick(): void {
    for (const waiting of this.#pending) waiting.waitedMs += tickMs;
    const [oldest] = this.#pending;
    this.#timer = oldest && runtime.setTimer(tickMs, () => this.#tick(), { keepAlive: false });
    if (oldest === undefined || oldest.waitedMs % (2 * tickMs) !== 0) return;
    if (oldest.waitedMs >= statementMsMax) void this.#drop();
    else
      this.#find().catch(() => {
        if (oldest.waitedMs >= silenceMsMax && this.#pending.has(oldest)) void this.#drop();
      });
  }

  #find(): Promise<Pools> {
    this.#search ??= this.#askHosts().finally(() => {
      this.#search = undefined;
    });
    return this.#search;
  }

  async #askHosts(): Promise<Pools> {
    const common = { onnotice: false, fetch_types: false, unref_sockets: true, backoff: 0.1 } as const;
    const answers = (this.#isClosed ? [] : this.#settings.hosts).map(async (host, index) => {
      const sql = postgres({ ...host, ...common, max: 1 });
      const end = (): void => void sql.end({ timeout: 0 });
      const timer = runtime.setTimer(host.connect_timeout * 1000 + tickMs, end, { keepAlive: false });
      try {
        const [row] = await sql.unsafe('select extract(epoch from pg_postmaster_start_time()) as start');
        return { host, server: `${index} ${row?.start}` };
      } finally {
        timer.cancel();
        void sql.end({ timeout: 1 });
      }
    });
    const found = await Promise.any(answers).catch(({ errors }: { errors: unknown[] }) => errors);
    if (this.#isClosed) throw new LicError('OFFICE_UNAVAILABLE', `The store ${this.#settings.name} is closed.`);
    if (Array.isArray(found)) {
      // A server that has no connection left still serves those that it has.
      if (this.#pools !== undefined && found.some((error) => errorCode(error) === '53300')) return this.#pools;
      throw this.#errorOf(...found);
    }
    this.#isInDoubt = false;
    if (this.#pools?.server === found.server) return this.#pools;
    void this.#drop();
    const onclose = (): void => {
      this.#isInDoubt ||= this.#pools?.server === found.server;
    };
    const options = { ...found.host, ...common, idle_timeout: 60, queue_timeout: lockWaitMs / 1000, onclose };
    this.#pools = {
      server: found.server,
      reads: postgres({ ...options, max: 4 }),
      changes: postgres({ ...options, max: 16 }),
    };
    return this.#pools;
  }

  /** Closes all connections, which fails their statements. It cancels none: that would end a commit's wait for a stand-by. */
  async #drop(timeout = 0): Promise<void> {
    const pools = this.#pools;
    this.#pools = undefined;
    await Promise.all([pools?.reads.end({ timeout }), pools?.changes.end({ timeout })]);
  }

  /** Converts one error, or one for each host. The result has no cause, since the driver's errors hold parameters. */
  #errorOf(...errors: readonly unknown[]): LicError {
    const [{ name }, codes] = [this.#settings, errors.map((error) => errorCode(error) ?? '')];
    const has = (...wanted: string[]): boolean => codes.some((code) => wanted.includes(code));
    if (has('3D000'))
      return new LicError('OFFICE_MISSING', `The database ${name} does not exist. Create it with createdb.`);
    if (has('42P01'))
      return new LicError(
        'OFFICE_MISSING',
        `${name} is not a vendor's office: its search path has no office's tables. Fill it with lic office copy, or lic office init.`,
      );
    if (has('40P01', '55P03', 'QUEUE_TIMEOUT'))
      return new LicError('OFFICE_BUSY', 'Another command is changing the office. Nothing was changed: try again.');
    const reasons = errors.map((error, index) =>
      codes[index] === 'CONNECTION_DESTROYED'
        ? 'the host is a stand-by, or does not answer'
        : errorMessage(error) || codes[index],
    );
    return new LicError('OFFICE_UNAVAILABLE', `The database ${name} can't be used: ${reasons.join('; ')}.`, {
      retryable: true,
      details: { codes },
    });
  }
}
