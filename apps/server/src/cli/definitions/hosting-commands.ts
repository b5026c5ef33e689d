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
    .description('serve the hosted seats of all customers, alone or beside other processes')
    .requiredOption('--office-url <url>', 'the URL of lic office serve')
    .requiredOption('--secret <file>', 'the file of lic office hosting-secret')
    .addOption(dataOption("a directory for the customers' data, or a postgres:// URL that processes share"))
    .option('--listen <host:port>', 'the address for clients, with TLS; port 0 selects a free one', '127.0.0.1:7443')
    .option('--tls-cert <file>', "also serve the customers' consoles, with this chain in PEM; SIGHUP rereads it")
    .option('--tls-key <file>', "that certificate's private key")
    .option('--http-listen <host:port>', 'also serve /health and /metrics, on this address')
    .option('--trusted-proxy <range>', 'a balancer whose PROXY header names the client (repeatable)', collect)
    .option('--metrics-from <range>', 'addresses that may read /metrics (repeatable; default: loopback)', collect)
    .option('--usage-keep-days <n>', 'delete usage records after this many days (default: keep them)', wholeNumber)
    .option(
      '--usage-daily-mb <n>',
      "slow a customer's checkouts after this many MB of records in a day, plus 0.2 a seat (default: 50)",
      wholeNumber,
    )
    .option('--restored', "declare a restore that can't be noticed, such as a virtual machine's snapshot")
    .option('--json', 'one line of JSON once it listens')
    .action(runs(() => import('../hosting/serve.ts'), 'serve'));

  const loadMaintenance = () => import('../hosting/maintenance.ts');
  const onStorage = (usage: string, description: string) =>
    commands
      .command(usage)
      .description(description)
      .addOption(dataOption('the directory or the database of lic hosting serve'))
      .option('--json', 'one line of JSON');
  onStorage('recover', 'let one customer continue with the readable part of its damaged log')
    .argument('<label>', "the customer's label, from the process's log or lic customers NAME")
    .option('--yes', 'confirm the recovery; without this option, only the consequences are printed')
    .action(runs(loadMaintenance, 'recover'));
  onStorage('time', 'show or correct the license time of the processes and their customers')
    .addArgument(
      new Argument('[action]', 'let license time jump ahead to the clock, or set it back').choices(['accept', 'reset']),
    )
    .option(
      '--customer <label>',
      "show this customer's time too, and reset only it; lic customers NAME shows the label",
    )
    .option('--yes', 'confirm a reset; without this option, only the consequences are printed')
    .action(runs(loadMaintenance, 'time'));
  onStorage(
    'unknown',
    'list the pools that the office does not know, that need an approval, or that are closed',
  ).action(runs(() => import('../hosting/unknown-pools.ts'), 'unknown'));
  onStorage('close', 'stop serving a pool that the office does not know')
    .argument('<label>', "the pool's label, from lic hosting unknown")
    .option('--yes', 'confirm the closing; without this option, only the consequences are printed')
    .action(runs(loadMaintenance, 'close'));
  onStorage('reopen', 'serve a closed pool again')
    .argument('<label>', "the pool's label, from lic hosting unknown")
    .action(runs(loadMaintenance, 'reopen'));
  onStorage('erase', 'remove the log, documents and usage record of an ended sale, or of a closed pool')
    .argument('<label>', "the customer's label, from lic customers NAME or lic hosting unknown")
    .option('--yes', 'confirm the erasure; without this option, only the consequences are printed')
    .action(runs(loadMaintenance, 'erase'));
  commands
    .command('copy')
    .description('back up all hosted seats while they are served, or move them to a directory or a database')
    .argument('<source>', 'a directory, or a URL that begins with postgres://')
    .argument('<target>', 'a directory or a database without hosted seats, or the source of an earlier move')
    .option('--move', 'retire the source, whose processes must be stopped, so that the target needs no recovery')
    .option('--json', 'one line of JSON')
    .action(runs(() => import('../hosting/copy.ts'), 'copy'));
}
