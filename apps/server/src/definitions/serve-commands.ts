import { Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';

/** Declares the commands that run a server. */
export function addServeCommands({ addCommand, runs }: CommandLine): void {
  addCommand('serve', 'run one server')
    .option('-c, --config <file>', 'the configuration, in YAML or JSON', 'lic.yaml')
    .option(
      '--new',
      "allow checkouts immediately on a new server. Use only on the server's first start, and only if no client still holds seats granted by previous servers",
    )
    .option(
      '--check',
      'check the configuration, the data and the effects of an upgrade without starting or changing anything',
    )
    .addOption(
      new Option(
        '--reread',
        'make the running server reload its configuration, as SIGHUP does, and show the result',
      ).conflicts(['check', 'new']),
    )
    .option('--json', 'print one line of JSON when ready to accept connections')
    .addOption(new Option('--exit-with-parent', 'exit when standard input closes').hideHelp())
    .action(runs(() => import('../cli/servers/serve.ts'), 'serve'));
  addCommand(
    'test-server [features...]',
    'run a license server for testing a product; specify each feature as NAME or NAME=COUNT',
  )
    .option('--terms <file>', 'a license terms file that defines additional features to serve and their settings')
    .action(runs(() => import('../cli/servers/test-server.ts'), 'testServer'));
}
