import { errorCode, errorMessage, LicError, type Runtime } from '@lic/interfaces';

/** How long {@link retryWhileBusy} waits for another program to close a file, ms. */
export const busyFileMsMax = 10_000;
const backoffMsMax = 200;

/**
 * The error codes of a file in use. Windows uses the first two codes also for missing permissions, so only time tells
 * the two cases apart.
 */
const busyCodes: ReadonlySet<string> = new Set(['EPERM', 'EACCES', 'EBUSY']);

/** What {@link retryWhileBusy} depends on. */
export interface BusyFileOptions {
  readonly runtime: Pick<Runtime, 'monotonic' | 'setTimer'>;
  /** Node's `process.platform`. Only `win32` has busy files. */
  readonly platform: string;
}

/**
 * Repeats a call that reads, renames or removes the file at `path`. Windows refuses such calls while another program
 * has the file open, and virus scanners, indexers and backups open every new file for a moment.
 *
 * @throws `STORE_IN_USE` after {@link busyFileMsMax}, and all other errors of `call` immediately.
 */
export async function retryWhileBusy<Value>(
  path: string,
  call: () => Promise<Value>,
  { runtime, platform }: BusyFileOptions,
): Promise<Value> {
  if (platform !== 'win32') return call();
  const untilMs = runtime.monotonic() + busyFileMsMax;
  for (let backoffMs = 5; ; backoffMs = Math.min(2 * backoffMs, backoffMsMax)) {
    try {
      return await call();
    } catch (error) {
      if (!busyCodes.has(errorCode(error))) throw error;
      if (runtime.monotonic() >= untilMs)
        throw new LicError(
          'STORE_IN_USE',
          `Windows denied access to ${path} for ${busyFileMsMax / 1000} s. Another program has the file open, such as a virus scanner, or this user lacks permission: ${errorMessage(error)}`,
          { retryable: true, cause: error },
        );
    }
    await new Promise<void>((resolve) => runtime.setTimer(backoffMs, resolve));
  }
}
