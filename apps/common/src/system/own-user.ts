import { homedir, userInfo } from 'node:os';

/** The name of this process's user. In a container, the user id often has no entry in `/etc/passwd`. */
export function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return process.env['USER'] || process.env['LOGNAME'] || 'unknown';
  }
}

/** The home directory of this process's user. Undefined if neither `HOME` nor `/etc/passwd` names one. */
export function homeDirectory(): string | undefined {
  try {
    return homedir() || undefined;
  } catch {
    return undefined;
  }
}
