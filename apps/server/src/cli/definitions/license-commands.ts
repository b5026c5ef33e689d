import { Option } from '@commander-js/extra-typings';
import type { CommandLine } from './command-line.ts';

const keys = () => import('../licenses/keys.ts');

/** Declares the commands for keys, license files and imports from other license servers. */
export function addLicenseCommands({ addCommand, runs }: CommandLine): void {
  addCommand('keygen', "generate a vendor's key pair")
    .requiredOption('-o, --out <dir>', 'directory for vendor.key and vendor.pub')
    .addOption(new Option('--alg <alg>', 'signature algorithm').choices(['Ed25519', 'RSA-PSS']).default('Ed25519'))
    .option('--passphrase', 'encrypt vendor.key with a passphrase, read from the terminal (or LIC_KEY_PASSPHRASE)')
    .option('--json', 'print single-line JSON')
    .action(runs(keys, 'keygen'));
  addCommand('identity', "generate or show this server's identity: the key and host id that the vendor needs")
    .option('-o, --out <dir>', 'directory for identity.key', '.')
    .option('--address <address>', 'the address that clients connect to (default: tls://HOSTNAME:7411)')
    .option('--explain', 'also show the machine attributes that the host id is derived from')
    .option('--json', 'print single-line JSON')
    .action(runs(keys, 'identity'));
  addCommand('sign <terms>', 'create a signed license file from a terms file (JSON or YAML)')
    .requiredOption('-k, --key <file>', "the vendor's private key, or the public key if --signer is used")
    .option('--signer <command>', 'a command that reads the bytes to sign from standard input and prints the signature')
    .requiredOption('-o, --out <file>', 'the license file to write')
    .option('--id <id>', "the license's id (default: a random one)")
    .option('--json', 'print single-line JSON')
    .action(runs(keys, 'sign'));
  addCommand('inspect <files...>', 'show and verify license files, and list their seat counts over time')
    .option('--key <key>', "the vendor's public key, or a file containing it; if omitted, the signature is not checked")
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../licenses/inspect.ts'), 'inspect'));
  addCommand('install <file>', "verify a license, and install it on this machine for use by the vendor's products")
    .option('--vendor-key <key>', "the vendor's public key, or a file containing it (LIC_VENDOR_KEY)")
    .option('--machine', 'install the license for all users (the default for root)')
    .addOption(new Option('--user', 'install the license only for the current user').conflicts('machine'))
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../licenses/install.ts'), 'install'));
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
    .action(runs(() => import('../licenses/activate.ts'), 'activate'));

  const imports = addCommand('import', 'convert files from another license server');
  imports
    .command('flexnet <files...>')
    .description('convert FlexNet license files to a terms file for `lic sign`')
    .option('-o, --out <terms>', 'the file to write (default: standard output)')
    .option('--json', 'print single-line JSON: the terms, and notes on anything not converted')
    .action(runs(() => import('../licenses/import-flexnet.ts'), 'importFlexnet'));
  imports
    .command('flexnet-options <file>')
    .description('convert a FlexNet options file to a policy')
    .option('-o, --out <policy>', 'the policy file to write (default: standard output)')
    .option(
      '--license <license>',
      'the FlexNet license file; used to expand packages, correct the spelling of feature names and find rules that have no effect',
    )
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../licenses/import-options.ts'), 'importFlexnetOptions'));
}
