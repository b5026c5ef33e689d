import { checkServerIdentity, type License, type LicenseServer, parseLicense, type VerifiedLicenses } from '@lic/core';
import { type LoggedLicenses, verifyLoggedLicenses } from '@lic/core/internal';
import { errorCode, errorMessage, isLicError, LicError, type Logger } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { sleep } from '@lic/runtime/internal/async';
import { isTransient } from '@lic/runtime/internal/system-errors';
import { invalidOptions } from '../../options/check-options.ts';
import type { ServerOptions } from '../../options/server-options.ts';
import type { PeerEndpoint } from '../peers/peer-endpoint.ts';

/**
 * A license that the vendor has signed, or several for one triad, whose texts follow each other in `text`. It does not
 * bind this server to another host, but may not name it: see {@link LicenseService.verify}.
 */
export interface VerifiedLicense extends VerifiedLicenses {
  readonly text: string;
}

/** The license file on disk. */
interface LicenseFile {
  /** Null if there is no license for this server. A license whose vendor key is unknown or retired has its hash. */
  readonly hash: string | null;
  /** Why it can't be used; null if it can. */
  readonly trouble: string | null;
  readonly isMissing: boolean;
}

/** How many verified licenses are cached. */
const verifiedMax = 8;
/** A license with more characters than this is verified in steps, with pauses in between. */
const longTextChars = 65_536;
/** The pause before a license file is read or written again after an error, ms. */
const followAgainMs = 30_000;
/** The file is read again for a status after this long, ms. */
const fileAgeMsMax = 5_000;
/** A status waits this long for the file, and then uses the previous reading, ms. */
const fileWaitMs = 100;
/** A read that takes longer is reported, ms. */
const fileSilentMsMax = 10_000;
/** The errors of replacing a file in a read-only mount, and a file that is a mount point. */
const mountCodes: ReadonlySet<string> = new Set(['EROFS', 'EBUSY']);

/**
 * Verifies licenses, and writes the active license into the license file. A file that was never in the log belongs to
 * the administrator: it is left alone, and reported (guarantee M2 Active license).
 */
export class LicenseService {
  /** The license that this server was started with. Set when the log was opened, before the server listens. */
  initial!: VerifiedLicense;
  readonly #options: ServerOptions;
  readonly #logger: Logger;
  readonly #verified = new Map<string, LoggedLicenses & VerifiedLicense>();
  /** Hashes of licenses that were in the log. A file with one of them may be replaced. */
  readonly #logged = new Set<string>();
  #file: LicenseFile = { hash: null, trouble: null, isMissing: false };
  #fileReadMs = -Infinity;
  /** The pending read that all status reports share, and the end of their wait for it. */
  #refresh: { readonly sinceMs: number; readonly waited: Promise<void> } | undefined;
  /** The license that has yet to be written into the file. */
  #wanted: Pick<VerifiedLicense, 'text' | 'hash'> | undefined;
  #latestHash = '';
  /** The text of the active license that the file was last compared with. */
  #comparedText: string | undefined;
  /** Why the file could not be written last time. */
  #writeErrorCode = '';
  #isFollowing = false;
  /** A transient error of the file was logged, and the operation is being retried. */
  #isWaiting = false;

  constructor(options: ServerOptions) {
    this.#options = options;
    this.#logger = options.logger;
  }

  /** Reads and verifies the license file. Throws as {@link LicenseService.verify}, or what reading throws. */
  async read(): Promise<VerifiedLicense> {
    let hash: string | null = null;
    try {
      const text: unknown = await this.#options.readLicense();
      if (typeof text !== 'string')
        throw invalidOptions('readLicense: expected it to return a string (read the file as "utf8")');
      const found = await this.verifyLogged(text);
      hash = found.hash;
      if (found.refusal !== undefined) throw found.refusal;
      this.#file = { hash, trouble: null, isMissing: false };
      return found;
    } catch (error) {
      this.#file = { hash, trouble: errorMessage(error), isMissing: errorCode(error) === 'ENOENT' };
      throw error;
    } finally {
      this.#fileReadMs = this.#options.runtime.monotonic();
    }
  }

  /** How the license file differs from the license that was applied last, at most a few seconds ago. Never throws. */
  async notices(): Promise<readonly Notice[]> {
    if (this.#options.runtime.monotonic() - this.#fileReadMs > fileAgeMsMax) await this.#refreshFile();
    if (this.#refresh !== undefined && this.#options.runtime.monotonic() - this.#refresh.sinceMs > fileSilentMsMax) {
      const text =
        'The disk that holds the license file is not responding. The license stored in the log remains active.';
      return [notice('LICENSE_FILE_INVALID', text, { advice: 'Repair that disk.' })];
    }
    const { hash, trouble, isMissing } = this.#file;
    if (this.#latestHash === '' || this.#isFollowing || isMissing) return [];
    if (hash === null || trouble !== null)
      return [
        notice(
          'LICENSE_FILE_INVALID',
          `The license file on disk can't be used: ${trouble} The license stored in the log remains active.`,
        ),
      ];
    if (hash === this.#latestHash) return [];
    const advice = mountCodes.has(this.#writeErrorCode)
      ? 'The file contains an older license, and is on a read-only mount. Copy the active license to the source of that mount.'
      : "The file contains an older license. Replace the file with the active license. If the file is mounted, update the source of the mount. Alternatively, make the file's directory writable and restart the server, which then updates the file.";
    const text = 'The license file on disk does not match the active license.';
    return [notice('LICENSE_NOT_LOADED', text, this.#logged.has(hash) ? { advice } : {})];
  }

  /** The license in the file, if it is valid and was never in the log here. */
  async beyondLog(): Promise<VerifiedLicense | undefined> {
    const found = await this.read().catch(() => undefined);
    return found === undefined || this.#logged.has(found.hash) ? undefined : found;
  }

  /** Notes that the license was in the log. */
  logged(hash: string): void {
    this.#logged.add(hash);
  }

  /** Writes the active license into the license file, if the file's present content was in the log. */
  async follow(text: string, hash: string): Promise<void> {
    this.logged(hash);
    this.#wanted = { text, hash };
    this.#latestHash = hash;
    if (this.#isFollowing) return;
    this.#isFollowing = true;
    // One write at a time: with two concurrent writes, the older license could win.
    while (this.#wanted !== undefined) {
      const next = this.#wanted;
      this.#wanted = undefined;
      await this.#followTo(next);
    }
    this.#isFollowing = false;
  }

  async #followTo({ text, hash }: Pick<VerifiedLicense, 'text' | 'hash'>): Promise<void> {
    try {
      const file = await this.read();
      if (this.#comparedText !== undefined && wasAdded(file, this.#comparedText, text)) this.logged(file.hash);
    } catch (error) {
      // The status reports what is wrong with the file.
      if (isTransient(error)) return this.#followLater({ text, hash }, error);
    }
    this.#comparedText = text;
    const { hash: fileHash, isMissing } = this.#file;
    // Not needed, or a newer license is active by now.
    if (fileHash === hash || this.#wanted !== undefined) return;
    if (!isMissing && (fileHash === null || !this.#logged.has(fileHash))) return;
    if (this.#options.writeLicense === undefined) return;
    try {
      await this.#options.writeLicense(text);
      this.#file = { hash, trouble: null, isMissing: false };
      this.#isWaiting = false;
      this.#logger.info('wrote the active license to the license file', { licenseHash: hash });
    } catch (error) {
      this.#writeErrorCode = errorCode(error);
      if (isTransient(error)) return this.#followLater({ text, hash }, error);
      this.#logger.warn('could not write the license file; the active license is stored in the log', {
        reason: errorMessage(error),
      });
    }
  }

  #followLater(wanted: Pick<VerifiedLicense, 'text' | 'hash'>, error: unknown): void {
    if (!this.#isWaiting)
      this.#logger.warn('cannot write the license file yet; the active license is stored in the log', {
        reason: errorMessage(error),
      });
    this.#isWaiting = true;
    const again = (): void => {
      if (this.#latestHash === wanted.hash) void this.follow(wanted.text, wanted.hash);
    };
    this.#options.runtime.setTimer(followAgainMs, again, { keepAlive: false });
  }

  /** The file may be on a network disk that hangs, and a server that reports no status counts as lost. */
  #refreshFile(): Promise<void> {
    const { runtime } = this.#options;
    this.#refresh ??= {
      sinceMs: runtime.monotonic(),
      waited: new Promise((resolve) => {
        const late = runtime.setTimer(fileWaitMs, resolve);
        const end = (): void => {
          late.cancel();
          this.#refresh = undefined;
          resolve();
        };
        // The status reports what is wrong with the file.
        this.read().then(end, end);
      }),
    };
    return this.#refresh.waited;
  }

  /**
   * Throws `LICENSE_INVALID`, `LICENSE_SIGNATURE`, `LICENSE_SET`, `HOST_ID_MISMATCH` or `IDENTITY_IN_USE`. A license
   * need not name this server: while it is being replaced it goes on voting (guarantee M4 Members).
   */
  async verify(text: string): Promise<VerifiedLicense> {
    const found = await this.verifyLogged(text);
    if (found.refusal !== undefined) throw found.refusal;
    return found;
  }

  /**
   * As {@link LicenseService.verify}, for licenses that the log has: the vendor key that signed them may have been
   * retired since they were loaded (guarantee M2 Active license).
   */
  async verifyLogged(text: string): Promise<LoggedLicenses & VerifiedLicense> {
    const known = this.#verified.get(text);
    if (known !== undefined) return known;
    const pause = text.length < longTextChars ? undefined : () => this.#pause();
    // Decoding the request or the log entry has taken a while already.
    if (pause !== undefined) await pause();
    const found = await verifyLoggedLicenses(text, this.#options.vendorKey, pause);
    if (found.license.servers.length === 0)
      throw new LicError(
        'LICENSE_INVALID',
        `License ${found.license.id} lists no servers. It is a trial or single-seat license, which the licensed application reads directly. Ask the vendor for a license issued to your servers.`,
      );
    for (const license of found.licenses)
      try {
        this.checkNamed(license);
      } catch (error) {
        if (!isLicError(error, 'NOT_IN_LICENSE')) throw error;
      }
    await this.#lockIdentity(found.licenses);
    const verified = { text, ...found };
    if (this.#verified.size >= verifiedMax) this.#verified.clear();
    this.#verified.set(text, verified);
    return verified;
  }

  /**
   * Throws `IDENTITY_IN_USE` if a license binds this server to its machine, and another process there serves as it
   * (guarantee M6 Duplicate identity).
   */
  async #lockIdentity(licenses: readonly License[]): Promise<void> {
    const { hostLocks, identity } = this.#options;
    for (const { id, vendor, servers } of licenses) {
      const bound = servers.find(({ key, hostId }) => key === identity.publicKey && hostId !== undefined);
      // Another vendor may name the same key for a triad of its own.
      if (bound === undefined || hostLocks === undefined || (await hostLocks.acquire(`${bound.key} ${vendor}`)))
        continue;
      throw new LicError(
        'IDENTITY_IN_USE',
        `License ${id} binds server ${bound.name} to this machine. Another process on this machine is already using that server's identity key. Stop the other process first.`,
        { details: { server: bound.name } },
      );
    }
  }

  /**
   * Verifies one license of a set that the log has, unless it was verified recently. Throws as
   * {@link LicenseService.verifyLogged}.
   */
  async verifyOne(text: string): Promise<void> {
    if (this.#remembered(text) === undefined) await this.verifyLogged(text);
  }

  /** Parses one license, unless it was verified recently. */
  readLicense(text: string): License {
    return this.#remembered(text) ?? parseLicense(text);
  }

  /** Yields to the event loop, so that peers and clients don't time out. */
  #pause(): Promise<void> {
    return sleep(this.#options.runtime, 0);
  }

  #remembered(text: string): License | undefined {
    for (const { texts, licenses } of this.#verified.values()) {
      const at = texts.indexOf(text);
      if (at >= 0) return licenses[at];
    }
    return undefined;
  }

  /** Throws `NOT_IN_LICENSE` if the license does not name this server, `HOST_ID_MISMATCH` if it binds another host. */
  checkNamed(license: License): void {
    checkServerIdentity(license, this.#options.identity);
  }

  /** The servers of a license by rank, with the addresses of the configuration where it has any. */
  endpoints(license: License): readonly PeerEndpoint[] {
    return [...license.servers].sort((a, b) => a.rank - b.rank).map((server) => this.#endpoint(server));
  }

  #endpoint({ key, name, rank, address }: LicenseServer): PeerEndpoint {
    const configured = this.#options.servers?.find((server) => server.name === name);
    return { id: key, name, rank, addresses: configured?.addresses ?? [address] };
  }
}

/** Whether a change of the active licenses has added those of this file to others, as `lic license add` does. */
function wasAdded({ licenses }: VerifiedLicense, textBefore: string, textAfter: string): boolean {
  const fresh = licenses.filter(({ signature }) => !textBefore.includes(signature.value));
  return fresh.length > 0 && fresh.every(({ signature }) => textAfter.includes(signature.value));
}
