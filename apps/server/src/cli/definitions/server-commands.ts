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
      'host or host:port of each server by rank, comma-separated (default: ask, or in a script only this machine)',
    )
    .option('--as <address>', 'the entry that is this machine (default: the one with an address of this machine)')
    .option('--replaces <address>', 'the server that this machine replaces (default: as the addresses tell, or ask)')
    .option('--backup <file>', 'a backup to begin with, if none of the old servers remains')
    .option('--dir <dir>', 'keep all files in this directory, and serve in the foreground')
    .option('--name <name>', "the name of a further vendor's directory and service (default: the vendor's)")
    .option(
      '--proxy <url>',
      'reach the vendor only through this HTTP proxy, also in later pulls (LIC_PROXY; default: try HTTPS_PROXY)',
    )
    .option('--pull', 'let the server pull renewals by itself (default: as before, or else unless offline)')
    .option('--no-pull', "don't let it")
    .option('--offline', "write the request for the vendor's page without trying to connect")
    .option('--answer <file>', "finish with the file from the vendor's page")
    .option(
      '--token-file <file>',
      'with a key for hosted seats: the secret of an admin (LIC_ADMIN_TOKEN; default: ask)',
    )
    .option('-y, --yes', 'move hosted seats to your own servers without asking')
    .option('--call-off', 'call off that move, as long as the license is not signed')
    .action(runs(() => import('../servers/setup.ts'), 'setup'));
  addCommand('init', 'check and write the configuration of a server; at a terminal, prompt for missing values')
    .option('-c, --config <file>', 'the configuration to write', 'lic.yaml')
    .option('--license <file>', 'the signed license, or a backup that contains it')
    .option('--vendor-key <key>', "the vendor's public key, or its file (LIC_VENDOR_KEY)")
    .option('--servers <list>', "host or host:port of each server by rank, comma-separated (default: the license's)")
    .option('--identity <file>', "this server's identity key (default: identity.key beside the configuration)")
    .option('--data <dir>', 'the data directory (default: data beside the configuration; /var/lib/lic for /etc/lic)')
    .option('--bind <address>', 'listen on this IP address only (default: all interfaces)', ipAddress)
    .option('--no-web', 'open no second port for the console, metrics and web pages')
    .option('--force', 'replace an existing configuration, and write it even if a check fails')
    .option('--json', 'one line of JSON')
    .action(runs(() => import('../servers/init.ts'), 'init'));
  addCommand('site', 'serve several vendors on the same machines')
    .command('add <license>')
    .description("configure and start another vendor's server on this machine, with free ports and the site's settings")
    .requiredOption('--vendor-key <key>', "that vendor's public key, or its file")
    .option('-c, --config <file>', "the configuration of this machine's first vendor", debianFirstConfig)
    .option('--name <name>', "the name of the new directory and service (default: the vendor's)")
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
    .option('--json', 'one line of JSON')
    .action(runs(() => import('../servers/site-add.ts'), 'siteAdd'));
  addCommand('serve', 'run one server')
    .option('-c, --config <file>', 'the configuration, in YAML or JSON', 'lic.yaml')
    .option(
      '--new',
      'declare that no client holds seats from earlier servers, so that checkouts open at once; use it on all servers, at their first start only',
    )
    .option('--check', 'only report problems with the configuration; start nothing and change nothing')
    .addOption(
      new Option(
        '--reread',
        'start nothing, but have the running server reread its configuration, as SIGHUP does, and show the result',
      ).conflicts(['check', 'new']),
    )
    .option('--json', 'print one line of JSON once it listens')
    .addOption(new Option('--exit-with-parent', 'exit when standard input closes').hideHelp())
    .action(runs(() => import('../servers/serve.ts'), 'serve'));
  addCommand('triad', 'run the servers of a license on this machine, each as a process')
    .addOption(
      new Option(
        '--demo [size]',
        'run a made-up site with a month of history and live clients, generated anew at each start: full has 600 users, small has 60 who keep their seats, and year has 5 million records, which take minutes and 1.5 GB; --dir defaults to lic-demo, and --base-port to 7511',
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
      'rank r listens at port + 10·(r−1) for tls, and at the next port for wss; may change between starts',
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
    .option('--json', 'print one line of JSON once it serves')
    .addOption(new Option('--exit-with-parent', 'exit when standard input closes').hideHelp())
    .action(runs(() => import('../servers/triad.ts'), 'triad'));
  addCommand(
    'test-server [features...]',
    "run a server for a product's tests, with features written as NAME or NAME=COUNT",
  )
    .option('--terms <file>', 'also license the features of these terms, with all their fields')
    .action(runs(() => import('../servers/test-server.ts'), 'testServer'));
}
