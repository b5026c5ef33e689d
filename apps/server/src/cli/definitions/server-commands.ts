import { Option } from '@commander-js/extra-typings';
import { debianFirstConfig } from '../../config/debian-service.ts';
import type { CommandLine } from './command-line.ts';
import { collect, ipAddress, port } from './options.ts';

/** Declares the commands that set up and run servers. */
export function addServerCommands({ addCommand, runs }: CommandLine): void {
  addCommand(
    'setup <url> <key>',
    "register this machine with the vendor's license key, and configure and start its server",
  )
    .option(
      '--servers <list>',
      'host or host:port of each server by rank, comma-separated (default: prompt, or only this machine in scripts)',
    )
    .option('--as <address>', "this machine's entry in the list (default: the one matching a local address)")
    .option(
      '--replaces <address>',
      'the server that this machine replaces (default: infer from the addresses, or prompt)',
    )
    .option('--backup <file>', 'a backup to start from, if none of the old servers remains')
    .option('--dir <dir>', 'keep all files in this directory, and serve in the foreground')
    .option('--name <name>', "the name of an additional vendor's directory and service (default: the vendor name)")
    .option(
      '--proxy <url>',
      'reach the vendor only through this HTTP proxy, also in later pulls (LIC_PROXY; default: try HTTPS_PROXY)',
    )
    .option('--pull', 'let the server pull renewals automatically (default: as before, else on unless offline)')
    .option('--no-pull', "don't let it")
    .option('--offline', "write the request for the vendor's page without trying to connect")
    .option('--answer <file>', "finish with the file from the vendor's page")
    .option('--token-file <file>', "with a key for hosted seats: an admin's secret (LIC_ADMIN_TOKEN; default: prompt)")
    .option('-y, --yes', 'move hosted seats to your own servers without prompting')
    .option('--call-off', 'cancel that move, if the license is not yet signed')
    .action(runs(() => import('../servers/setup.ts'), 'setup'));
  addCommand('init', 'check and write the configuration of a server; at a terminal, prompt for missing values')
    .option('-c, --config <file>', 'the configuration to write', 'lic.yaml')
    .option('--license <file>', 'the signed license, or a backup that contains it')
    .option('--vendor-key <key>', "the vendor's public key, or its file (LIC_VENDOR_KEY)")
    .option('--servers <list>', "host or host:port of each server by rank, comma-separated (default: the license's)")
    .option('--identity <file>', "this server's identity key (default: identity.key beside the configuration)")
    .option('--data <dir>', 'the data directory (default: data beside the configuration; /var/lib/lic for /etc/lic)')
    .option('--bind <address>', 'listen on this IP address only (default: all interfaces)', ipAddress)
    .option('--no-web', "don't open a second port for the console, metrics and web pages")
    .option('--force', 'replace an existing configuration, and write it even if a check fails')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../servers/init.ts'), 'init'));
  addCommand('site', 'serve several vendors on the same machines')
    .command('add <license>')
    .description("configure and start another vendor's server on this machine, with free ports and the site's settings")
    .requiredOption('--vendor-key <key>', "that vendor's public key, or its file")
    .option('-c, --config <file>', "the configuration of this machine's first vendor", debianFirstConfig)
    .option('--name <name>', 'the name of the new directory and service (default: the vendor name)')
    .option(
      '--servers <list>',
      'host:port of each server by rank, comma-separated (default: free ports on the same hosts)',
    )
    .option(
      '--data <dir>',
      'the data directory (default: data beside the new configuration; /var/lib/lic/NAME for /etc/lic)',
    )
    .option('--no-start', "don't enable and start the service of the Debian package")
    .option('--force', 'replace an existing configuration, and write it even if a check fails')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../servers/site-add.ts'), 'siteAdd'));
  addCommand('serve', 'run one server')
    .option('-c, --config <file>', 'the configuration, in YAML or JSON', 'lic.yaml')
    .option(
      '--new',
      'declare that no client holds seats from earlier servers, so that checkouts open immediately; use on all servers, at first start only',
    )
    .option('--check', 'check the configuration without starting or changing anything')
    .addOption(
      new Option(
        '--reread',
        'make the running server reload its configuration, as SIGHUP does, and show the result',
      ).conflicts(['check', 'new']),
    )
    .option('--json', 'print single-line JSON once listening')
    .addOption(new Option('--exit-with-parent', 'exit when standard input closes').hideHelp())
    .action(runs(() => import('../servers/serve.ts'), 'serve'));
  addCommand('triad', "run a license's servers on this machine as separate processes")
    .addOption(
      new Option(
        '--demo [size]',
        'run a sample site with a month of history and live clients, regenerated at each start: full has 600 users, small has 60 who keep their seats, and year has 5 million records (takes minutes and 1.5 GB); --dir defaults to lic-demo, and --base-port to 7511',
      )
        .choices(['full', 'small', 'year'])
        .preset('full')
        .implies({ dir: 'lic-demo', basePort: 7511 })
        .conflicts(['terms', 'license', 'vendorKey']),
    )
    .option(
      '--terms <file>',
      'terms to sign on first use, with a vendor key generated in the directory (default: a sample with the features compare and merge)',
    )
    .option(
      '--license <file>',
      'a license signed elsewhere (repeatable); its identity keys must be at DIR/<name>/identity.key',
      collect,
    )
    .option(
      '--vendor-key <key>',
      'the public key that verifies that license, or its file (default: DIR/vendor/vendor.pub, else LIC_VENDOR_KEY)',
    )
    .option('--dir <dir>', 'directory for keys, licenses, data and logs', 'lic-triad')
    .option(
      '--base-port <port>',
      'rank r listens on port + 10·(r−1) for tls, and on the next port for wss; may change between starts',
      port,
      7411,
    )
    .option('--tls', 'only tls and wss (default: the same ports also accept tcp and ws)')
    .option('--no-tls', 'only tcp and ws')
    .addOption(
      new Option('--set <key=value>', 'set a configuration key on every server (repeatable)')
        .argParser(collect)
        .default([], 'none'),
    )
    .option('--json', 'print single-line JSON once ready')
    .addOption(new Option('--exit-with-parent', 'exit when standard input closes').hideHelp())
    .action(runs(() => import('../servers/triad.ts'), 'triad'));
  addCommand(
    'test-server [features...]',
    "run a server for a product's tests, with features written as NAME or NAME=COUNT",
  )
    .option('--terms <file>', 'also license the features of these terms, with all their fields')
    .action(runs(() => import('../servers/test-server.ts'), 'testServer'));
}
