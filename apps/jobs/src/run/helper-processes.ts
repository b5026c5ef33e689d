import { readFileSync } from 'node:fs';
import { psOutput } from './process-table.ts';

/** `$0` of the watchdog's shell. */
export const guardName = 'lic-run-guard';
/** `$0` of the Perl process that starts a program. */
export const parentName = 'job-parent';

const helperCommand = new RegExp(`^${parentName}\\s*$|^/bin/sh -c .* ${guardName}( [\\d.]*)?\\s*$`, 's');

/**
 * Whether a process is the watchdog or the Perl parent of a `lic` inside the job. They do none of the job's work, and
 * must keep running while it is suspended.
 */
export function isHelperProcess(pid: number): boolean {
  return helperCommand.test(commandLineOf(pid));
}

function commandLineOf(pid: number): string {
  if (process.platform !== 'linux') return psOutput('-ww', '-p', String(pid), '-o', 'args=');
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'latin1').replaceAll('\0', ' ');
  } catch {
    return '';
  }
}
