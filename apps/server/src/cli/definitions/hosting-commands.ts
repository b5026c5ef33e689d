import type { CommandLine } from './command-line.ts';
import { collect } from './options.ts';

/** Declares the commands with which a vendor hosts its customers' seats. */
export function addHostingCommands({ addCommand, runs }: CommandLine): void {
  const commands = addCommand('hosting', "run the license servers of a vendor's hosted customers");
  commands
    .command('serve')
    .description('serve the hosted seats of all customers in one process')
    .requiredOption('--office-url <url>', 'the URL of lic office serve')
    .requiredOption('--secret <file>', 'the file of lic office hosting-secret')
    .requiredOption('--data <dir>', "the directory for the customers' logs and usage records")
    .option('--listen <host:port>', 'the address for clients, with TLS; port 0 selects a free one', '127.0.0.1:7443')
    .option('--http-listen <host:port>', 'also serve /health and /metrics, on this address')
    .option('--trusted-proxy <range>', 'a balancer whose PROXY header names the client (repeatable)', collect)
    .option('--metrics-from <range>', 'addresses that may read /metrics (repeatable; default: loopback)', collect)
    .option('--restored', "declare a restore that can't be noticed, such as a virtual machine's snapshot")
    .option('--json', 'one line of JSON once it listens')
    .action(runs(() => import('../hosting/serve.ts'), 'serve'));
}
