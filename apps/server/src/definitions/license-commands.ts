import type { Command } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { optionSet, withAdminOptions } from '@lic/common/src/command-line/options.ts';

/** Declares further subcommands of `lic license`. */
export type AddRenewals = (licenses: Command, runs: CommandLine['runs']) => void;

/** Declares the commands that show license files, and that list and change the active licenses. */
export function addLicenseCommands({ addCommand, runs }: CommandLine, addRenewals: AddRenewals): void {
  addCommand('inspect <files...>', 'show and verify license files, and list their seat counts over time')
    .option('--key <key>', "the vendor's public key, or a file containing it; if omitted, the signature is not checked")
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../cli/licenses/inspect.ts'), 'inspect'));

  const licenses = addCommand('license', 'add, pull, list, save and remove the active licenses');
  const licenseCommand = <Usage extends string>(usage: Usage, description: string) =>
    withAdminOptions(licenses.command(usage).description(description));
  const withChangeOptions = optionSet((command) =>
    command
      .option('--dry-run', 'check and preview the change without applying it')
      .option('--yes', 'make the change even if seats are lost or grants are revoked'),
  );
  const loadChanges = () => import('../cli/admin/license-changes.ts');
  const loadInForce = () => import('../cli/admin/licenses-in-force.ts');
  withChangeOptions(licenseCommand('add <file...>', 'add licenses on all servers')).action(
    runs(loadChanges, 'addLicenseFiles'),
  );
  addRenewals(licenses, runs);
  licenseCommand('list', "list the active licenses, and show how each feature's seat count changes over time").action(
    runs(loadInForce, 'listLicenses'),
  );
  licenseCommand('get [id...]', 'print or save the signed files of active licenses (default: all)')
    .option(
      '-o, --out <path>',
      'write the licenses to this file, which must not exist; if the path is a directory, write one file per license',
    )
    .action(runs(loadInForce, 'getLicenses'));
  withChangeOptions(licenseCommand('remove <id...>', 'remove active licenses from all servers')).action(
    runs(loadChanges, 'removeLicenses'),
  );
  withChangeOptions(
    withAdminOptions(
      addCommand(
        'reload [file...]',
        "replace all active licenses with these files (default: the server's own license files)",
      ),
    ),
  ).action(runs(loadChanges, 'reload'));
}
