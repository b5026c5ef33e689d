import { plain, printError } from '@lic/common/src/output/print.ts';
import { firstService } from '@lic/common/src/system/services/standard-place.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import type { NextStep } from '@lic/protocol/internal';
import { afterNewInstance, type NewInstance, nextSteps, stepLines } from '@lic/protocol/internal';

/** The servers that a new instance of the triad begins without. */
export interface SilentServers extends NewInstance {
  /** Those of `silent` that have answered this command, although the survivor can't reach them. */
  readonly running?: readonly string[];
  /** The name of the servers' service, if it is known. */
  readonly service?: string | undefined;
}

/** What `lic recover`, `lic restore` and `lic form` say about the other servers, as fields of their JSON output. */
export interface NewInstanceAdvice {
  /** The condition of these commands (guarantee M5 Recovery) and the next steps, as lines. */
  readonly warning: readonly string[];
  readonly nextSteps: readonly NextStep[];
}

/** The advice for the servers outside of a new instance. Both lists are empty if there are no such servers. */
export function newInstanceAdvice(servers: SilentServers): NewInstanceAdvice {
  const steps = nextSteps(afterNewInstance(servers));
  return { warning: [...stayStoppedWarning(servers), ...stepLines(steps)], nextSteps: steps };
}

/** The advice after a restore into a shared log. No server has to rejoin, since none keeps a log of its own. */
export function sharedLogAdvice(silent: readonly string[]): NewInstanceAdvice {
  const warning = [
    `Warning: start ${silent.join(' and ')} only with the same \`consensus\` settings as this server.`,
    '  A server that still uses its old log can grant the same seats.',
  ];
  return { warning: silent.length === 0 ? [] : warning, nextSteps: [] };
}

function stayStoppedWarning({ silent, running = [], founder, service }: SilentServers): readonly string[] {
  if (silent.length === 0) return [];
  const names = silent.join(' and ');
  const isOne = silent.length === 1;
  const further = services.standardService(services.firstConfig.replace('config.yaml', 'NAME/config.yaml'))?.name;
  const otherName =
    service === undefined ? ` (for an additional vendor, the ${services.words.service} is ${further})` : '';
  return [
    `Warning: ${names} must be stopped, and must remain stopped until ${isOne ? 'it rejoins' : 'they rejoin'}.`,
    running.length > 0
      ? `  Still running: ${running.join(' and ')} responded to this command, but can't be reached from ${founder}.`
      : `  No response from ${names}. From here, a network failure looks the same as a stopped server.`,
    `  Servers that are still running with their old data can grant the same seats as ${founder}.`,
    `  Hint: services start at boot. Keep ${isOne ? 'the' : 'each'} machine off, or disable its service${otherName}:`,
    `    ${services.commands.disable(service ?? firstService)}`,
  ];
}

/** Prints the lines of a warning to standard error, after an empty line. */
export function printWarning(lines: readonly string[]): void {
  if (lines.length > 0) printError('');
  for (const line of lines) printError(plain(line));
}
