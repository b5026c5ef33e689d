import { Option } from 'commander';
import type { CommandLine } from './command-line.ts';
import { collect, port } from './options.ts';

/** Verbs that run servers. */
export function addServerVerbs({ verb, runs }: CommandLine): void {
  verb('serve', 'run one server')
    .requiredOption('-c, --config <file>', 'the configuration, in YAML or JSON')
    .option(
      '--new',
      'no client can hold seats of earlier servers, so checkouts open at once; all servers must say so, on their first start only',
    )
    .option('--json', 'print one line of JSON once it listens')
    .addOption(new Option('--exit-with-parent', 'end when standard input closes').hideHelp())
    .action(runs(() => import('../commands/serve.ts'), 'serve'));
  verb('triad', 'run the servers of a license on this machine, each as a process')
    .option(
      '--terms <file>',
      'terms to sign on first use, with a vendor key made in the folder (default: a sample with the features compare and merge)',
    )
    .option(
      '--license <file>',
      'a license signed elsewhere (repeatable); its identity keys must be at DIR/<name>/identity.key',
      collect,
    )
    .option(
      '--vendor-key <key>',
      'who signed that license: a public key or its file (default: DIR/vendor/vendor.pub, else LIC_VENDOR_KEY)',
    )
    .option('--dir <dir>', 'folder for keys, licenses, data and logs', 'lic-triad')
    .option(
      '--base-port <port>',
      'rank r listens at port + 10·(r−1) for tcp, one above for ws; it may change between starts',
      port,
      7411,
    )
    .option('--tls', 'the same ports over tls and wss: each server makes its own certificate')
    .addOption(
      new Option('--set <key=value>', "a key of every server's configuration (repeatable)")
        .argParser(collect)
        .default([], 'none'),
    )
    .option('--json', 'print one line of JSON once it serves')
    .addOption(new Option('--exit-with-parent', 'end when standard input closes').hideHelp())
    .action(runs(() => import('../commands/triad.ts'), 'triad'));
}
