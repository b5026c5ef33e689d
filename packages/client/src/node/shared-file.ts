import {
  closeSync,
  fchmodSync,
  fsyncSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { open, readdir, readFile, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { encodeBase64url } from '@lic/core/internal';
import { errorCode, LicError, type Runtime } from '@lic/interfaces';
import { backoff, sleep } from '@lic/runtime/internal/async';
import { moveFile, retryWhileBusy, syncDirectory } from '@lic/runtime/internal/files';
import { needsAcl, privateMode, setAcl } from './private-files.ts';
import { Stopwatch } from './stopwatch.ts';
import { thisMachine } from './this-machine.ts';

/** An empty draft (temporary file) that blocks other writers for this long is removed, ms. */
export const draftMsMax = 5_000;
/** The bounds of the wait for a draft with content, whose writer may be syncing it to a slow disk, ms. */
export const patienceMs = { min: 20_000, max: 120_000 } as const;
const backoffMsMax = 200;
/** How long an exiting thread tries to get exclusive access, ms. */
const exitMsMax = 1_000;

/** Who may use a file. */
export interface Access {
  /** The file's mode, whatever the umask. With {@link privateMode}, the file is private on Windows too. */
  readonly mode: number;
  /** Creates the file's directory if it is missing. */
  readonly makeDirectory: (path: string) => Promise<unknown>;
}

/**
 * A file that processes replace atomically and durably, one at a time.
 *
 * A writer creates a draft beside the file, and holds the lock if it then sees no other draft. Renaming the draft
 * replaces the file and releases the lock in one step. So the draft of a dead or stalled writer can be removed safely:
 * that writer's rename fails, and it retries.
 */
export class SharedFile {
  readonly #path: string;
  readonly #directory: string;
  readonly #draftPrefix: string;
  readonly #access: Access;
  readonly #runtime: Runtime;
  #patienceMs: number = patienceMs.min;
  /** The name of this writer's latest draft. */
  #draft: string | undefined;

  constructor(path: string, access: Access, runtime: Runtime) {
    this.#path = path;
    this.#directory = dirname(path);
    this.#draftPrefix = `.${basename(path)}.draft.`;
    this.#access = access;
    this.#runtime = runtime;
  }

  read(): Promise<string | undefined> {
    return this.#retry(() => readFile(this.#path, 'utf8')).catch(ignoreMissing);
  }

  /**
   * Replaces the file with the result of `change`, and creates missing directories. Throws `STORE_IN_USE`, errors of
   * the file system, and those of `change`.
   */
  async update(change: (text: string | undefined) => Promise<string>, signal?: AbortSignal): Promise<void> {
    const firstSeenMs = new Map<string, number>();
    const attempt = (): Promise<boolean> => this.#attempt(change, firstSeenMs);
    await this.#access.makeDirectory(this.#directory);
    if (!(await attempt())) await this.#repeat(attempt, signal);
    // The file is replaced by now, and some file systems can't sync a directory.
    if (!signal?.aborted) await syncDirectory(this.#directory).catch(() => {});
  }

  /** Replaces the existing file synchronously. Does nothing if other writers keep it busy. It sets no ACL. */
  updateAtExit(change: (text: string) => string): void {
    // An update in flight will never finish.
    if (this.#draft !== undefined) rmSync(join(this.#directory, this.#draft), { force: true });
    const untilMs = this.#runtime.monotonic() + exitMsMax;
    do {
      const name = this.#newDraft();
      const draft = join(this.#directory, name);
      const file = openSync(draft, 'wx', this.#access.mode);
      try {
        if (!readdirSync(this.#directory).some((other) => other !== name && other.startsWith(this.#draftPrefix))) {
          fchmodSync(file, this.#access.mode);
          writeFileSync(file, change(readFileSync(this.#path, 'utf8')));
          fsyncSync(file);
          renameSync(draft, this.#path);
          return;
        }
      } finally {
        closeSync(file);
        rmSync(draft, { force: true });
      }
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, this.#backoffMs(4));
    } while (this.#runtime.monotonic() < untilMs);
  }

  async remove(): Promise<void> {
    await this.#retry(() => rm(this.#path, { force: true }));
    await syncDirectory(this.#directory).catch(ignoreMissing);
  }

  /** Pauses and repeats a failed attempt until it succeeds. Other writers are not blamed for a blocked thread. */
  async #repeat(attempt: () => Promise<boolean>, signal: AbortSignal | undefined): Promise<void> {
    using stopwatch = new Stopwatch(this.#runtime);
    for (let count = 1; ; count++) {
      signal?.throwIfAborted();
      const waitedMs = stopwatch.waitedMs();
      if (waitedMs >= 3 * this.#patienceMs)
        throw new LicError(
          'STORE_IN_USE',
          `${stopwatch.advice()}Other processes kept ${this.#path} locked for ${Math.round(waitedMs / 1000)} s. Try again.`,
          { retryable: true },
        );
      await sleep(this.#runtime, this.#backoffMs(count));
      if (await attempt()) return;
    }
  }

  /** Tries once to lock and replace the file. Returns whether it was replaced. */
  async #attempt(change: Parameters<SharedFile['update']>[0], firstSeenMs: Map<string, number>): Promise<boolean> {
    if (await this.#hasOtherWriter(firstSeenMs)) return false;
    const name = this.#newDraft();
    const draft = join(this.#directory, name);
    const file = await open(draft, 'wx', this.#access.mode);
    try {
      if (await this.#hasOtherWriter(firstSeenMs, name)) return false;
      // This is slow, so only the writer with the lock does it. Otherwise writers would keep seeing each other's drafts.
      if (this.#access.mode === privateMode && needsAcl(draft)) await setAcl(draft);
      await file.writeFile(await change(await this.read()));
      // Some file systems have no modes.
      await file.chmod(this.#access.mode).catch(() => {});
      const startedMs = this.#runtime.monotonic();
      await file.sync().finally(() => file.close());
      const syncMs = this.#runtime.monotonic() - startedMs;
      this.#patienceMs = Math.min(patienceMs.max, Math.max(patienceMs.min, 3 * syncMs));
      // The same draft is tried again, since a virus scanner would open each new one.
      return (await moveFile(draft, this.#path, this.#runtime).then(() => true, ignoreMissing)) ?? false;
    } finally {
      await file.close();
      // A draft that stays only delays the next writer, which removes it.
      await this.#retry(() => rm(draft, { force: true })).catch(() => {});
    }
  }

  #newDraft(): string {
    this.#draft = `${this.#draftPrefix}${thisMachine.processId()}.${encodeBase64url(this.#runtime.random(9))}`;
    return this.#draft;
  }

  #backoffMs(attempt: number): number {
    const [jitter = 0] = this.#runtime.random(1);
    return (backoff(attempt, { min: 1, max: backoffMsMax }) * jitter) / 255;
  }

  async #isStopped(draft: string, seenForMs: number): Promise<boolean> {
    if (seenForMs < draftMsMax) return false;
    return seenForMs >= this.#patienceMs || (await stat(draft).catch(() => undefined))?.size === 0;
  }

  #retry<Value>(call: () => Promise<Value>): Promise<Value> {
    return retryWhileBusy(this.#path, call, { runtime: this.#runtime, platform: process.platform });
  }

  /** Whether another writer has a draft. Removes the drafts of dead and stalled writers. */
  async #hasOtherWriter(firstSeenMs: Map<string, number>, own?: string): Promise<boolean> {
    let hasOtherWriter = false;
    for (const name of await readdir(this.#directory)) {
      if (name === own || !name.startsWith(this.#draftPrefix)) continue;
      const [processId = ''] = name.slice(this.#draftPrefix.length).split('.');
      const nowMs = this.#runtime.monotonic();
      const sinceMs = firstSeenMs.get(name) ?? nowMs;
      firstSeenMs.set(name, sinceMs);
      const draft = join(this.#directory, name);
      if (thisMachine.hasEnded(processId) || (await this.#isStopped(draft, nowMs - sinceMs)))
        await this.#retry(() => rm(draft, { force: true }));
      else hasOtherWriter = true;
    }
    return hasOtherWriter;
  }
}

function ignoreMissing(error: unknown): undefined {
  if (errorCode(error) !== 'ENOENT') throw error;
}
