import { Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';

const keys = () => import('../signing/keys.ts');

/** Declares the commands that generate a vendor's key, sign licenses, and convert the files of other license servers. */
export function addSigningCommands({ addCommand, runs }: CommandLine): void {
  addCommand('keygen', "generate a vendor's key pair")
    .requiredOption('-o, --out <dir>', 'directory for vendor.key and vendor.pub')
    .addOption(new Option('--alg <alg>', 'signature algorithm').choices(['Ed25519', 'RSA-PSS']).default('Ed25519'))
    .option('--passphrase', 'encrypt vendor.key with a passphrase, read from the terminal (or LIC_KEY_PASSPHRASE)')
    .option('--json', 'print single-line JSON')
    .action(runs(keys, 'keygen'));
  addCommand('sign <terms>', 'create a signed license file from a terms file (JSON or YAML)')
    .requiredOption('-k, --key <file>', "the vendor's private key, or the public key if --signer is used")
    .option('--signer <command>', 'a command that reads the bytes to sign from standard input and prints the signature')
    .requiredOption('-o, --out <file>', 'the license file to write')
    .option('--id <id>', "the license's id (default: a random one)")
    .option('--json', 'print single-line JSON')
    .action(runs(keys, 'sign'));

  const imports = addCommand('import', 'convert files from another license server');
  imports
    .command('flexnet <files...>')
    .description('convert FlexNet license files to a terms file for `lic sign`')
    .option('-o, --out <terms>', 'the file to write (default: standard output)')
    .option('--json', 'print single-line JSON: the terms, and notes on anything not converted')
    .action(runs(() => import('../flexnet/import-flexnet.ts'), 'importFlexnet'));
  imports
    .command('flexnet-options <file>')
    .description('convert a FlexNet options file to a policy')
    .option('-o, --out <policy>', 'the policy file to write (default: standard output)')
    .option(
      '--license <license>',
      'the FlexNet license file; used to expand packages, correct the spelling of feature names and find rules that have no effect',
    )
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../flexnet/import-options.ts'), 'importFlexnetOptions'));
}
