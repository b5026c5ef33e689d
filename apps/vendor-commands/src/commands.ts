import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { addHostingCommands } from './definitions/hosting-commands.ts';
import { addOfficeCommands } from './definitions/office-commands.ts';
import { addSalesCommands } from './definitions/sales-commands.ts';
import { addSigningCommands } from './definitions/signing-commands.ts';
import { addStatementCommands } from './definitions/statement-commands.ts';

/** Declares the commands that sign, sell and host licenses. */
export function addVendorCommands(commandLine: CommandLine): void {
  addSigningCommands(commandLine);
  addSalesCommands(commandLine);
  addStatementCommands(commandLine);
  addOfficeCommands(commandLine);
  addHostingCommands(commandLine);
}
