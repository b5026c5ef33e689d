import { readFileSync } from 'node:fs';
import { type ProcessStat, parseStat } from '@lic/runtime/internal/running-process';

/** Undefined except on Linux, and for a process that has ended or is hidden. */
export function processFacts(pid: number | 'self'): ProcessStat | undefined {
  try {
    return parseStat(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return undefined;
  }
}
