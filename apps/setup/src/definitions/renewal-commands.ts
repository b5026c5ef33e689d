import { type Command, Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';

/** Declares the subcommands of `lic license` that download licenses from the vendor's service. */
export function addRenewalCommands(licenses: Command, runs: CommandLine['runs']): void {
  licenses
    .command('pull')
    .description(
      "download your vendors' latest license files, and load any that do not require an administrator's approval. Run this command on a server",
    )
    .option('--dir <dir>', 'the directory passed to `lic setup`')
    .addOption(
      new Option(
        '-c, --config <file>',
        'download licenses only for the server that uses this configuration file',
      ).conflicts('dir'),
    )
    .option(
      '--proxy <url>',
      'use only this HTTP proxy (LIC_PROXY; default: the proxy given to `lic setup`, or HTTPS_PROXY if there is none)',
    )
    .option('--saved', "don't contact the vendor; only load a previously downloaded license file that is now due")
    .option('--json', 'print one JSON line per vendor')
    .action(runs(() => import('../cli/license-pull.ts'), 'pullLicenses'));
  licenses
    .command('admit <key>')
    .description(
      "download and load the vendor's new license file, to admit the replacement server that has this identity key. Run this command on an existing server of the triad",
    )
    .option('--dir <dir>', 'the directory passed to `lic setup`')
    .option('--proxy <url>', 'the HTTP proxy to use, as in `lic license pull`')
    .option('--yes', "don't ask for confirmation")
    .action(runs(() => import('../cli/license-admit.ts'), 'admitServer'));
}
