import { Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';

/** Declares the commands that put a license on a user's machine. */
export function addInstallCommands({ addCommand, runs }: CommandLine): void {
  addCommand('install <file>', "verify a license, and install it on this machine for use by the vendor's products")
    .option('--vendor-key <key>', "the vendor's public key, or a file containing it (LIC_VENDOR_KEY)")
    .option('--machine', 'install the license for all users (the default for root)')
    .addOption(new Option('--user', 'install the license only for the current user').conflicts('machine'))
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../cli/install.ts'), 'install'));
  addCommand(
    'activate <url> <key>',
    'redeem a license key with the vendor, to get a license for this machine or access to hosted seats',
  )
    .option(
      '--vendor-key <key>',
      "trust only this vendor public key, given directly or as a file (default: trust the keys that the vendor's service provides)",
    )
    .option(
      '--proxy <url>',
      'use only this HTTP proxy: http://[user:password@]host:port (LIC_PROXY; by default, HTTPS_PROXY is tried)',
    )
    .option('--machine', 'activate the license for all users (the default for root)')
    .addOption(new Option('--user', 'activate the license only for the current user').conflicts('machine'))
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../cli/activate.ts'), 'activate'));
}
