import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { addInstallCommands } from './definitions/install-commands.ts';
import { addSiteCommands } from './definitions/site-commands.ts';

export { addRenewalCommands } from './definitions/renewal-commands.ts';

/** Declares the commands that set up servers and the machines of users. */
export function addSetupCommands(commandLine: CommandLine): void {
  addSiteCommands(commandLine);
  addInstallCommands(commandLine);
}
