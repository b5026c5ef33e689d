import { commandWord } from '@lic/protocol';
import { plain, printError } from '../../output/print.ts';

/** The servers that a new instance of the triad begins without. */
export interface SilentServers {
  readonly silent: readonly string[];
  /** Those of `silent` that have answered this command, although the survivor can't reach them. */
  readonly running?: readonly string[];
  /** A server of the new instance. */
  readonly survivor: string;
  /** The systemd unit of the servers, if it is known. */
  readonly unit?: string | undefined;
}

/**
 * The lines that state the condition of `lic recover`, `lic restore` and `lic form` (guarantee M5 Recovery). There are
 * none if no server is silent.
 */
export function stayStoppedWarning({ silent, running = [], survivor, unit }: SilentServers): readonly string[] {
  if (silent.length === 0) return [];
  const names = silent.join(' and ');
  const isOne = silent.length === 1;
  const otherUnit = unit === undefined ? ' (for an additional vendor, the unit is lic@NAME)' : '';
  return [
    `Warning: ${names} must be stopped, and must remain stopped until ${isOne ? 'it rejoins' : 'they rejoin'}.`,
    running.length > 0
      ? `  Still running: ${running.join(' and ')} responded to this command, but can't be reached from ${survivor}.`
      : `  No response from ${names}. From here, a network failure looks the same as a stopped server.`,
    `  Servers that are still running with their old data can grant the same seats as ${survivor}.`,
    `  Hint: services start at boot. Keep ${isOne ? 'the' : 'each'} machine off, or disable its service${otherUnit}:`,
    `    sudo systemctl disable --now ${unit ?? 'lic'}`,
    isOne
      ? '  To bring it back, start it, and run this command with its own admin token:'
      : '  Together these servers could form their own quorum, so bring them back one at a time. Start each server, and run its command with its own admin token:',
    ...silent.map((name) => `    lic repair ${commandWord(name)} --join ${commandWord(survivor)}`),
    '  A server without data only needs to be started.',
  ];
}

/** Prints the lines of a warning to standard error, after an empty line. */
export function printWarning(lines: readonly string[]): void {
  if (lines.length > 0) printError('');
  for (const line of lines) printError(plain(line));
}
