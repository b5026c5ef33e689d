import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { addAdminCommands } from './definitions/admin-commands.ts';
import { type AddRenewals, addLicenseCommands } from './definitions/license-commands.ts';
import { addReportCommands } from './definitions/report-commands.ts';
import { addServeCommands } from './definitions/serve-commands.ts';
import { addStatusCommands } from './definitions/status-commands.ts';
import { addUserCommands } from './definitions/user-commands.ts';

/** Declares the commands that run and administer a triad. `addRenewals` completes `lic license`. */
export function addServerCommands(commandLine: CommandLine, addRenewals: AddRenewals): void {
  addServeCommands(commandLine);
  addStatusCommands(commandLine);
  addReportCommands(commandLine);
  addLicenseCommands(commandLine, addRenewals);
  addAdminCommands(commandLine);
  addUserCommands(commandLine);
}
