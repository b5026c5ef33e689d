import { Command } from '@commander-js/extra-typings';
import { printError, writeError, writeOut } from '../../output/print.ts';
import { productVersion } from '../../system/product-version.ts';
import { addLicenseCommands } from './active-license-commands.ts';
import { addAdminCommands } from './admin-commands.ts';
import { type CommandLine, commandLineOf } from './command-line.ts';
import { addHelp } from './help.ts';
import { addHostingCommands } from './hosting-commands.ts';
import { addInstallCommands } from './install-commands.ts';
import { addSigningCommands } from './license-commands.ts';
import { addOfficeCommands } from './office-commands.ts';
import { joinRepeatedLists } from './options.ts';
import { addRenewalCommands } from './renewal-commands.ts';
import { addReportCommands } from './report-commands.ts';
import { addSalesCommands } from './sales-commands.ts';
import { addSeatCommands } from './seat-commands.ts';
import { addServeCommands } from './server-commands.ts';
import { addSiteCommands } from './site-commands.ts';
import { addSlurmCommands } from './slurm-commands.ts';
import { addStatementCommands } from './statement-commands.ts';
import { addStatusCommands } from './status-commands.ts';
import { doubtsAboutNames } from './typed-names.ts';
import { addUserCommands } from './user-commands.ts';

const allCommands = [
  addSigningCommands,
  addInstallCommands,
  (commandLine: CommandLine) => addLicenseCommands(commandLine, addRenewalCommands),
  addSalesCommands,
  addStatementCommands,
  addOfficeCommands,
  addHostingCommands,
  addSiteCommands,
  addServeCommands,
  addStatusCommands,
  addSeatCommands,
  addSlurmCommands,
  addReportCommands,
  addAdminCommands,
  addUserCommands,
];

/**
 * Builds the command line. `setExitCode` receives the exit code of the command; usage errors are thrown as
 * `CommanderError`. Declaring all commands takes milliseconds, which `lic run` saves by passing its `firstArgument`.
 */
export function buildProgram(setExitCode: (code: number) => void, firstArgument?: string): Command {
  const program = new Command('lic')
    .description('lic is a license server for software sold by the seat.')
    .version(productVersion)
    // Options after a command belong to that command: in `lic checkout compare --version 12.0`, the version is the
    // feature's.
    .enablePositionalOptions()
    .exitOverride()
    .hook('preAction', async (_program, command) => {
      for (const doubt of await doubtsAboutNames(command)) printError(`Warning: ${doubt}`);
    })
    .configureOutput({ writeOut, writeErr: writeError })
    .showHelpAfterError('See `lic --help` or `lic help COMMAND`.');
  const commandLine = commandLineOf(program, setExitCode);
  for (const add of firstArgument === 'run' ? [addSeatCommands] : allCommands) add(commandLine);
  joinRepeatedLists(program);
  addHelp(program);
  return program;
}
