import { Argument, Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { collect, wholeNumber } from '@lic/common/src/command-line/options.ts';

const dataOption = (description: string) =>
  new Option('--data <place>', `${description} (LIC_HOSTING_DATA)`).env('LIC_HOSTING_DATA').makeOptionMandatory();

/** Declares the commands with which a vendor hosts its customers' seats. */
export function addHostingCommands({ addCommand, runs }: CommandLine): void {
  const commands = addCommand('hosting', "run the license servers of a vendor's hosted customers");
  commands
    .command('serve')
    .description(
      'run a process that hosts the license servers of all customers; several such processes can share one database',
    )
    .requiredOption('--office-url <url>', "the URL of the vendor's service (`lic office serve`)")
    .requiredOption('--secret <file>', 'the file written by `lic office hosting-secret`')
    .addOption(
      dataOption(
        "a directory for the customers' data, or the postgres:// URL of a database that several processes can share",
      ),
    )
    .option(
      '--listen <host:port>',
      'the address to listen on for TLS connections from clients; port 0 selects a free port',
      '127.0.0.1:7443',
    )
    .option(
      '--tls-cert <file>',
      "also serve the customers' consoles, using this PEM certificate chain; SIGHUP reloads the certificate",
    )
    .option('--tls-key <file>', 'the private key for --tls-cert')
    .option('--http-listen <host:port>', 'the address on which to serve /health and /metrics')
    .option('--trusted-proxy <range>', 'a load balancer whose PROXY header is trusted (repeatable)', collect)
    .option(
      '--origin <origin>',
      "a web page that may call the customers' HTTP API, such as https://portal.example.com (repeatable; default: only each customer's console)",
      collect,
    )
    .option('--metrics-from <range>', 'addresses that may read /metrics (repeatable; default: loopback)', collect)
    .option('--usage-keep-days <n>', 'delete usage records after this many days (default: keep them)', wholeNumber)
    .option(
      '--usage-daily-mb <n>',
      "the daily limit on each customer's usage records: this many MB, plus 0.2 MB per seat. Checkouts are throttled for a customer who exceeds the limit (default: 50)",
      wholeNumber,
    )
    .option(
      '--restored',
      "use this option after restoring the data in a way that lic can't detect, such as from a VM snapshot",
    )
    .option('--json', 'print one line of JSON when ready to accept connections')
    .action(runs(() => import('../hosting/serve.ts'), 'serve'));

  const loadMaintenance = () => import('../hosting/maintenance.ts');
  const onStorage = (usage: string, description: string) =>
    commands
      .command(usage)
      .description(description)
      .addOption(dataOption('the directory or database used by `lic hosting serve`'))
      .option('--json', 'print single-line JSON');
  onStorage('recover', "recover a customer's hosted server from the readable part of its damaged log")
    .argument('<label>', "the customer's label, as shown in the hosting log or by `lic customers NAME`")
    .option('--yes', 'confirm the recovery; otherwise only a preview is shown')
    .action(runs(loadMaintenance, 'recover'));
  onStorage(
    'time',
    'show or correct license time (the time used for licensing) on the hosting processes and hosted servers',
  )
    .addArgument(
      new Argument(
        '[action]',
        '`accept` advances license time to the system clock; `reset` sets back a license time that is ahead of the system clock',
      ).choices(['accept', 'reset']),
    )
    .option(
      '--customer <label>',
      "also show the time on this customer's server, or with `reset`, correct only that server's time. `lic customers NAME` shows the label",
    )
    .option('--yes', 'confirm a reset; otherwise only a preview is shown')
    .action(runs(loadMaintenance, 'time'));
  onStorage(
    'unknown',
    'list hosted seat pools that have no matching sale in the office, are awaiting approval, or are closed',
  ).action(runs(() => import('../hosting/unknown-pools.ts'), 'unknown'));
  onStorage('close', 'stop serving a pool of hosted seats for which the office has no record of a sale')
    .argument('<label>', "the pool's label, as shown by `lic hosting unknown`")
    .option('--yes', 'confirm that you want to close the pool; otherwise only a preview is shown')
    .action(runs(loadMaintenance, 'close'));
  onStorage('reopen', 'serve a closed pool again')
    .argument('<label>', "the pool's label, as shown by `lic hosting unknown`")
    .action(runs(loadMaintenance, 'reopen'));
  onStorage('erase', 'delete the hosted data (log, documents and usage record) of a terminated sale or a closed pool')
    .argument('<label>', "the customer's label, as shown by `lic customers NAME` or `lic hosting unknown`")
    .option('--yes', 'confirm that the data should be erased; otherwise only a preview is shown')
    .action(runs(loadMaintenance, 'erase'));
  commands
    .command('copy')
    .description(
      "back up all hosted customers' data while the service is running, or move the data to another directory or database",
    )
    .argument('<source>', 'a directory, or a URL that begins with postgres://')
    .argument(
      '<target>',
      'the destination directory or database. It must not contain hosting data, unless you are reversing an earlier move',
    )
    .option(
      '--move',
      'move the data instead of copying it. Stop the hosting processes that use the source first. After the move, the source can no longer be used, and the target needs no recovery when it starts',
    )
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../hosting/copy.ts'), 'copy'));
}
