import { Argument, Option } from '@commander-js/extra-typings';
import type { CommandLine } from './command-line.ts';
import { collect, wholeNumber } from './options.ts';

const dataOption = (description: string) =>
  new Option('--data <place>', `${description} (LIC_HOSTING_DATA)`).env('LIC_HOSTING_DATA').makeOptionMandatory();

/** Declares the commands with which a vendor hosts its customers' seats. */
export function addHostingCommands({ addCommand, runs }: CommandLine): void {
  const commands = addCommand('hosting', "run the license servers of a vendor's hosted customers");
  commands
    .command('serve')
    .description('serve the hosted seats of all customers, alone or alongside other processes')
    .requiredOption('--office-url <url>', 'the URL of lic office serve')
    .requiredOption('--secret <file>', 'the file written by lic office hosting-secret')
    .addOption(dataOption("a directory for the customers' data, or a postgres:// URL shared by processes"))
    .option('--listen <host:port>', 'the address for clients, with TLS; port 0 selects a free one', '127.0.0.1:7443')
    .option(
      '--tls-cert <file>',
      "also serve the customers' consoles, with this PEM certificate chain; SIGHUP reloads it",
    )
    .option('--tls-key <file>', "that certificate's private key")
    .option('--http-listen <host:port>', 'also serve /health and /metrics, on this address')
    .option('--trusted-proxy <range>', 'a load balancer whose PROXY header is trusted (repeatable)', collect)
    .option('--metrics-from <range>', 'addresses that may read /metrics (repeatable; default: loopback)', collect)
    .option('--usage-keep-days <n>', 'delete usage records after this many days (default: keep them)', wholeNumber)
    .option(
      '--usage-daily-mb <n>',
      "throttle a customer's checkouts after this many MB of records per day, plus 0.2 per seat (default: 50)",
      wholeNumber,
    )
    .option('--restored', "declare a restore that can't be detected, such as from a VM snapshot")
    .option('--json', 'print single-line JSON once listening')
    .action(runs(() => import('../hosting/serve.ts'), 'serve'));

  const loadMaintenance = () => import('../hosting/maintenance.ts');
  const onStorage = (usage: string, description: string) =>
    commands
      .command(usage)
      .description(description)
      .addOption(dataOption('the directory or database used by lic hosting serve'))
      .option('--json', 'print single-line JSON');
  onStorage('recover', 'let one customer continue with the readable part of its damaged log')
    .argument('<label>', "the customer's label, from the process's log or lic customers NAME")
    .option('--yes', 'confirm the recovery; otherwise only a preview is shown')
    .action(runs(loadMaintenance, 'recover'));
  onStorage('time', 'show or correct the license time of the processes and their customers')
    .addArgument(
      new Argument('[action]', 'advance license time to the clock, or set it back').choices(['accept', 'reset']),
    )
    .option(
      '--customer <label>',
      "also show this customer's time, and limit a reset to it; lic customers NAME shows the label",
    )
    .option('--yes', 'confirm a reset; otherwise only a preview is shown')
    .action(runs(loadMaintenance, 'time'));
  onStorage('unknown', 'list pools that are unknown to the office, awaiting approval, or closed').action(
    runs(() => import('../hosting/unknown-pools.ts'), 'unknown'),
  );
  onStorage('close', 'stop serving a pool that is unknown to the office')
    .argument('<label>', "the pool's label, from lic hosting unknown")
    .option('--yes', 'confirm the closing; otherwise only a preview is shown')
    .action(runs(loadMaintenance, 'close'));
  onStorage('reopen', 'serve a closed pool again')
    .argument('<label>', "the pool's label, from lic hosting unknown")
    .action(runs(loadMaintenance, 'reopen'));
  onStorage('erase', 'remove the log, documents and usage record of a terminated sale or a closed pool')
    .argument('<label>', "the customer's label, from lic customers NAME or lic hosting unknown")
    .option('--yes', 'confirm the erasure; otherwise only a preview is shown')
    .action(runs(loadMaintenance, 'erase'));
  commands
    .command('copy')
    .description('back up all hosted seats while in service, or move them to a directory or a database')
    .argument('<source>', 'a directory, or a URL that begins with postgres://')
    .argument('<target>', 'a directory or a database with no hosted seats, or the source of an earlier move')
    .option('--move', 'retire the source, whose processes must be stopped, so that the target needs no recovery')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../hosting/copy.ts'), 'copy'));
}
