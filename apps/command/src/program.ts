import { Command } from '@commander-js/extra-typings';
import { type CommandLine, commandLineOf } from '@lic/common/src/command-line/command-line.ts';
import { joinRepeatedLists } from '@lic/common/src/command-line/options.ts';
import { printError, writeError, writeOut } from '@lic/common/src/output/print.ts';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { addJobCommands } from '@lic/jobs/src/commands.ts';
import { addServerCommands } from '@lic/server/src/commands.ts';
import { addRenewalCommands, addSetupCommands } from '@lic/setup/src/commands.ts';
import { addVendorCommands } from '@lic/vendor-commands/src/commands.ts';
import { addHelp } from './help.ts';
import { doubtsAboutNames } from './typed-names.ts';

function addAllCommands(commandLine: CommandLine): void {
  addServerCommands(commandLine, addRenewalCommands);
  addJobCommands(commandLine);
  addSetupCommands(commandLine);
  addVendorCommands(commandLine);
}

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
  if (firstArgument === 'run') addJobCommands(commandLine);
  else addAllCommands(commandLine);
  joinRepeatedLists(program);
  addHelp(program);
  return program;
}
