import { type Command, Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { collect } from '@lic/common/src/command-line/options.ts';
import { secretOption, withOfficeOption } from './office-options.ts';

/** Declares the commands of `lic office` that run the vendor's service, and look after its shop. */
export function addServiceCommands(commands: Command, runs: CommandLine['runs']): void {
  withOfficeOption(commands.command('serve'))
    .description('serve activations, shop orders and the customer page over HTTP')
    .option('--listen <host:port>', 'the address to listen on; port 0 selects a free port', '127.0.0.1:8080')
    .option('--staff-listen <host:port>', 'also serve the staff page and API on this address')
    .option('-k, --key <file>', "the vendor's private key, or the public key if --signer is used (repeatable)", collect)
    .option(
      '--signer <command>',
      'an external signing command (repeatable); give one for each -k, in the same order',
      collect,
    )
    .addOption(secretOption())
    .option('--tls-cert <file>', 'serve HTTPS with this PEM certificate chain; SIGHUP reloads it')
    .option('--tls-key <file>', 'the private key for --tls-cert')
    .option(
      '--trusted-proxy <range>',
      'a proxy trusted to report client addresses (repeatable; default: loopback)',
      collect,
    )
    .option('--metrics-listen <host:port>', 'also serve /metrics on this loopback address, for a local Prometheus')
    .option(
      '--metrics-from <range>',
      'addresses that may read /metrics at --listen (repeatable; default: none)',
      collect,
    )
    .option(
      '--restored',
      "use this option after restoring the data in a way that lic can't detect, such as from a VM snapshot",
    )
    .option('--staff-url <url>', "the staff page's public URL, for the OpenID Connect redirect")
    .option('--sign-in-issuer <url>', 'the issuer URL of the OpenID Connect provider')
    .option('--sign-in-client-id <id>', 'the client id registered with the identity provider')
    .option('--sign-in-client-secret-file <file>', 'a file containing the OpenID Connect client secret')
    .option('--sign-in-ca <file>', 'additional CA certificates for verifying the identity provider')
    .option(
      '--sign-in-scopes <scope>',
      'a scope to request in addition to openid (repeatable; default: profile)',
      collect,
    )
    .option('--sign-in-name-claim <claim>', "the claim that contains the user's name (default: preferred_username)")
    .option('--sign-in-roles-claim <claim>', "the claim that determines the user's role (default: groups)")
    .option(
      '--sign-in-role <role=value>',
      'grant a role to users who have the given value in their roles claim (repeatable)',
      collect,
    )
    .addOption(
      new Option('--demo', 'serve a temporary office with sample customers, on free loopback ports')
        .conflicts(['key', 'signer', 'tlsCert', 'tlsKey', 'trustedProxy', 'restored'])
        .implies({ listen: '127.0.0.1:0', staffListen: '127.0.0.1:0' }),
    )
    .option('--json', 'print one line of JSON when ready to accept connections')
    .action(runs(() => import('../office/serve.ts'), 'serve'));

  withOfficeOption(commands.command('hosting-secret'))
    .description("write the secret for `lic hosting serve` to a file; this secret can't be used to sign licenses")
    .requiredOption('-o, --out <file>', 'the file to write (created with permissions 0600)')
    .addOption(secretOption())
    .action(runs(() => import('../office/hosting-secret.ts'), 'hostingSecret'));

  const shop = () => import('../office/shop.ts');
  withOfficeOption(commands.command('shop-token'))
    .description('generate and print a token that your shop uses to submit orders; the previous token stops working')
    .option(
      '--may-reduce',
      'apply subscription reductions, cancellations and refunds from the shop without manual approval',
    )
    .action(runs(shop, 'shopToken'));
  withOfficeOption(commands.command('orders [customer]'))
    .description('list shop orders and server requests that are awaiting approval, or accept or dismiss one')
    .option('--accept <reference>', "record the customer's order despite the listed warnings")
    .option('--yes', 'with --accept: do not ask before an order that cancels or reduces a license')
    .option(
      '--digest <digest>',
      'accept the order only if its digest matches this value, which shows that the order has not changed (--json lists the digests)',
    )
    .option(
      '--continue <customer>',
      'with --accept: link the order to this existing customer, who keeps the same license key',
    )
    .addOption(
      new Option('--new', 'with --accept: treat the subscriber as a new customer, with a new key').conflicts(
        'continue',
      ),
    )
    .addOption(
      new Option(
        '--dismiss <reference>',
        'dismiss an order or decline a server request; a dismissed order is ignored even if the shop resends it',
      ).conflicts('accept'),
    )
    .option(
      '-k, --key <file>',
      "the vendor's private key, or the public key if --signer is used; needed for customers who run their own servers",
    )
    .option('--signer <command>', 'an external command that creates the signature (see `lic help sign`)')
    .addOption(secretOption())
    .option('--json', 'print single-line JSON')
    .action(runs(shop, 'orders'));
}
