import { execFileSync, spawnSync } from '@lic/support/children';

/** Why a process can't be given a wrong clock here. Empty if it can. */
export function missingForWrongClock(): string {
  return spawnSync('faketime', ['--version']).status === 0 ? '' : "needs faketime (Debian's package faketime)";
}

/** A command prefix that offsets the wall clock by `by`, such as `+1h`. Elapsed time is not affected. */
export function withClockOff(by: string): readonly string[] {
  // Only the library is used. The `faketime` command would stay as a parent process and not pass signals on.
  const library = execFileSync('faketime', ['-f', by, 'printenv', 'LD_PRELOAD'], { encoding: 'utf8' }).trim();
  return ['env', `LD_PRELOAD=${library}`, `FAKETIME=${by}`, 'FAKETIME_DONT_FAKE_MONOTONIC=1'];
}
