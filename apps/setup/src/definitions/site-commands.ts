import { Argument, Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { collect, ipAddress, port } from '@lic/common/src/command-line/options.ts';
import { schemaKinds } from '@lic/common/src/files/schema-kinds.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';

/** Declares the commands that set up servers. */
export function addSiteCommands({ addCommand, runs }: CommandLine): void {
  addCommand(
    'setup <url> <key>',
    'register this machine with the vendor using a license key, then configure and start its license server. If the key is -, it is read from standard input',
  )
    .option(
      '--servers <list>',
      'the servers in rank order, as a comma-separated list of host or host:port. If omitted, lic prompts for them; without a terminal, this machine becomes the only server',
    )
    .option(
      '--as <address>',
      "this machine's entry in the server list (default: the entry that matches a local address)",
    )
    .option(
      '--replaces <address>',
      'the server that this machine replaces (default: inferred from the server addresses, or prompted for)',
    )
    .option('--backup <file>', 'restore from this backup file if none of the old machines remains')
    .option('--dir <dir>', 'keep all files in this directory, and run the server in the foreground')
    .option(
      '--name <name>',
      "the directory and service name to use when adding another vendor's server to this machine (default: the vendor name)",
    )
    .option(
      '--proxy <url>',
      'the HTTP proxy for all connections to the vendor, including future license downloads (LIC_PROXY; by default, HTTPS_PROXY is tried if set)',
    )
    .option(
      '--pull',
      'download renewed licenses automatically (default: enabled, except with --offline or --answer; rerunning setup keeps the current setting)',
    )
    .option('--no-pull', "don't download renewals automatically")
    .option('--offline', "don't connect to the vendor; write a request file to upload on the vendor's web page")
    .option('--answer <file>', "complete an offline setup with the answer file from the vendor's web page")
    .option(
      '--token-file <file>',
      "a file containing an administrator's secret, needed if the key is for hosted seats (LIC_ADMIN_TOKEN; default: prompt for it)",
    )
    .option(
      '-y, --yes',
      'move hosted seats without prompting, or let new machines begin without the data of your old servers',
    )
    .option(
      '--call-off',
      'cancel a pending move from hosted seats to your own servers (possible only until the vendor signs the new license)',
    )
    .addOption(
      new Option('--json', 'print the result as single-line JSON, and the progress to standard error').conflicts(
        'callOff',
      ),
    )
    .action(runs(() => import('../cli/setup.ts'), 'setup'));
  addCommand('identity', "generate or show this server's identity: the key and host id that the vendor needs")
    .option('-o, --out <dir>', 'directory for identity.key', '.')
    .option('--address <address>', 'the address that clients connect to (default: tls://HOSTNAME:7411)')
    .option('--explain', 'also show the machine attributes that the host id is derived from')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../cli/identity.ts'), 'identity'));
  addCommand('init', "create and check a server's configuration, prompting for missing values if run in a terminal")
    .option('-c, --config <file>', 'the configuration file to write', 'lic.yaml')
    .option('--license <file>', 'the signed license, or a backup that contains it')
    .option('--vendor-key <key>', "the vendor's public key, or a file containing it (LIC_VENDOR_KEY)")
    .option(
      '--servers <list>',
      'the servers in rank order, as a comma-separated list of host or host:port (default: the addresses in the license)',
    )
    .option('--identity <file>', "this server's identity key (default: identity.key next to the configuration file)")
    .option(
      '--data <dir>',
      'the data directory (default: "data" next to the configuration file, or /var/lib/lic if that file is in /etc/lic)',
    )
    .option('--bind <address>', 'listen on this IP address only (default: all interfaces)', ipAddress)
    .option('--no-web', "don't open the additional port that serves the console, metrics and browser clients")
    .option('--force', 'overwrite any existing configuration, and continue even if a check fails')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../cli/init.ts'), 'init'));
  addCommand('schema', 'print the JSON Schema of a kind of file, for editors and validators')
    .addArgument(new Argument('<kind>', 'the kind of file').choices(schemaKinds))
    .action(runs(() => import('../cli/schema.ts'), 'printSchema'));
  const site = addCommand('site', "run several vendors' license servers on the same machines");
  site
    .command('add <license>')
    .description(
      "configure and start a server for an additional vendor on this machine, using free ports and the existing server's settings",
    )
    .requiredOption('--vendor-key <key>', "the new vendor's public key, or a file containing it")
    .option(
      '-c, --config <file>',
      'the configuration file of the first server that was set up on this machine',
      services.firstConfig,
    )
    .option('--name <name>', 'the name of the new directory and service (default: the vendor name)')
    .option(
      '--servers <list>',
      'the servers in rank order, as a comma-separated list of host:port (default: free ports on the same hosts)',
    )
    .option(
      '--data <dir>',
      'the data directory (default: "data" next to the new configuration file, or /var/lib/lic/NAME if that file is under /etc/lic)',
    )
    .option('--no-start', "don't enable or start the service (Debian package, RPM or lic.exe)")
    .option('--force', 'overwrite any existing configuration, and continue even if a check fails')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../cli/site-add.ts'), 'siteAdd'));
  site
    .command('protect')
    .description("make this machine's configurations private, and update the public copies that other accounts read")
    .option(
      '-c, --config <file>',
      'the configuration file of the first server that was set up on this machine',
      services.firstConfig,
    )
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../cli/site-protect.ts'), 'siteProtect'));
  const service = addCommand('service', 'install and remove the Windows service (preview)');
  const serviceConfig = "the service's configuration (default: %ProgramData%\\lic\\config.yaml)";
  service
    .command('install')
    .description("protect a configuration's directory, then install its Windows service and start it")
    .option('-c, --config <file>', serviceConfig)
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../cli/service.ts'), 'installService'));
  service
    .command('uninstall')
    .description('stop and remove a Windows service, but keep its keys and data')
    .option('-c, --config <file>', serviceConfig)
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../cli/service.ts'), 'uninstallService'));
  addCommand('triad', 'run all servers listed in a license as separate processes on this machine')
    .addOption(
      new Option(
        '--demo [size]',
        'run a sample site with live clients and a month of history, regenerated at each start. Size "full" has 600 users. Size "small" has 60 users, who keep their seats checked out. Size "year" has 5 million usage records, which take several minutes to generate and need 1.5 GB. With --demo, --dir defaults to lic-demo and --base-port defaults to 7511',
      )
        .choices(['full', 'small', 'year'])
        .preset('full')
        .implies({ dir: 'lic-demo', basePort: 7511 })
        .conflicts(['terms', 'license', 'vendorKey']),
    )
    .option(
      '--terms <file>',
      'a license terms file. On the first start, the terms are signed with a newly generated vendor key (default: sample terms with the features "compare" and "merge")',
    )
    .option(
      '--license <file>',
      "an existing signed license (repeatable); each server's identity key must be in DIR/<name>/identity.key",
      collect,
    )
    .option(
      '--vendor-key <key>',
      'the public key for verifying --license, or a file containing it (default: DIR/vendor/vendor.pub if it exists, otherwise LIC_VENDOR_KEY)',
    )
    .option('--dir <dir>', 'directory for keys, licenses, data and logs', 'lic-triad')
    .option(
      '--base-port <port>',
      "the first server's tls port; the other servers use this port plus 10, plus 20, and so on. Each server's wss port is its tls port plus 1. You can change the base port between runs",
      port,
      7411,
    )
    .option('--tls', 'accept only tls and wss connections (by default, the same ports also accept tcp and ws)')
    .option('--no-tls', 'accept only unencrypted tcp and ws connections')
    .addOption(
      new Option('--set <key=value>', 'set a configuration key on every server (repeatable)')
        .argParser(collect)
        .default([], 'none'),
    )
    .option('--json', 'print one line of JSON when the servers are ready')
    .addOption(new Option('--exit-with-parent', 'exit when standard input closes').hideHelp())
    .action(runs(() => import('../cli/triad.ts'), 'triad'));
}
