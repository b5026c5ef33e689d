import { constants, fstatSync, readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { isatty } from 'node:tty';
import { hasTerminal } from './terminal.ts';

/**
 * Whether this process was started with SIGHUP ignored. Node resets that before any script runs, so this looks for the
 * traces of `nohup`. A wrong yes would keep a shell script from trapping the signal, so redirected streams count only
 * in a terminal's session, not in a batch job.
 */
export function isUnderNohup(): boolean {
  // bash, ksh and zsh put the program that they start into this variable.
  if (basename(process.env['_'] ?? '') === 'nohup') return true;
  try {
    return isIgnoredByParent() || hasUnreadableInput() || hasLeftTerminal();
  } catch {
    return false;
  }
}

/** As in `nohup make`. SIGHUP is the lowest bit of the mask. */
function isIgnoredByParent(): boolean {
  return /^SigIgn:\s*\w*[13579bdf]$/m.test(readFileSync(`/proc/${process.ppid}/status`, 'latin1'));
}

/** GNU's `nohup` replaces a terminal by `/dev/null`, opened for writing only. */
function hasUnreadableInput(): boolean {
  if (readlinkSync('/proc/self/fd/0') !== '/dev/null') return false;
  const flags = /^flags:\s*(\d+)$/m.exec(readFileSync('/proc/self/fdinfo/0', 'latin1'))?.[1] ?? '0';
  return (Number.parseInt(flags, 8) & constants.O_WRONLY) !== 0;
}

/** This is all that `nohup CMD &` leaves in a script for `sh`. */
function hasLeftTerminal(): boolean {
  return process.platform === 'linux' && hasTerminal() && !isatty(0) && !isatty(2) && fstatSync(1).isFile();
}
