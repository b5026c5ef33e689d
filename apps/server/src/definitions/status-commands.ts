import { Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { wholeNumber, withClientOptions, withServerOptions } from '@lic/common/src/command-line/options.ts';

/** Declares the commands that show the servers and their seats. */
export function addStatusCommands({ addCommand, runs }: CommandLine): void {
  withClientOptions(
    addCommand('status', 'show the servers, seats and seat holders (exit code 1 if no seats can be granted)'),
  )
    .option(
      '--token-file <file>',
      'a file containing the admin token, which is needed to show users and hosts (LIC_ADMIN_TOKEN)',
    )
    .addOption(new Option('--lmstat', "print in the format of FlexNet's lmstat -a, with all holders").conflicts('json'))
    .addOption(
      new Option(
        '--all',
        'list the triads of all vendors at the site (exit code 1 if any of them cannot grant seats)',
      ).conflicts('lmstat'),
    )
    .addOption(
      new Option(
        '-c, --config <file>',
        'read the list of triads from this server configuration instead of querying a server; implies --all',
      )
        .implies({ all: true })
        .conflicts(['servers', 'dir', 'lmstat']),
    )
    .addOption(
      new Option(
        '--find <words>',
        'list only the grants, queued checkouts and recent denials that contain all these words, such as a label, user, host, project or feature (exit code 1 if there are none)',
      ).conflicts(['lmstat', 'all', 'config']),
    )
    .action(runs(() => import('../cli/status/status.ts'), 'status'));

  withServerOptions(
    addCommand('lmstat', "emulate FlexNet's lmstat for schedulers and monitors (exit code 1 if no data is available)"),
  )
    .option(
      '--token-file <file>',
      'a file containing the admin token, which is needed to show users and hosts (LIC_ADMIN_TOKEN)',
    )
    .option('-a, --all', 'show the seats and holders of all features')
    .option('-A, --active', 'show the features that have seats in use')
    .option(
      '-c, --license <list>',
      'the servers to query, given as PORT@HOST entries, addresses or license files (LM_LICENSE_FILE)',
    )
    .option('-f, --feature [feature]', 'show the seats and holders of this feature (default: all features)')
    .option('-i, --info [feature]', 'list the seats and expiry dates of this feature (default: all features)')
    .option('-s, --server [host]', 'has no effect: all servers are always shown')
    .option('-S, --vendor [vendor]', "show the seats and holders of this vendor's features (default: all vendors)")
    .option('-t, --timeout <seconds>', 'how long to wait for a connected server to respond', wholeNumber)
    .option('--lm', 'has no effect: the server status is always shown (-lm is also accepted)')
    .option('--vd', 'has no effect: the vendor daemon status is always shown (-vd is also accepted)')
    .option('--no-user-info', 'omit holders and queues')
    .option('-v, --version', 'print the version without contacting a server')
    .action(runs(() => import('../cli/status/lmstat.ts'), 'lmstat'));
}
