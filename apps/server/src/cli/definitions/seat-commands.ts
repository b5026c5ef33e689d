import { CommanderError, type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { runCodes } from '../../jobs/run/exit-codes.ts';
import type { CommandLine } from './command-line.ts';
import {
  collect,
  date,
  moment,
  optionSet,
  seconds,
  wholeNumber,
  withAdminOptions,
  withClientOptions,
  withCountOrder,
  withOwnSeatOptions,
  withSeatOptions,
  withServerOptions,
} from './options.ts';

const withPolicyOptions = optionSet((command) =>
  command
    .option('--project <project>', 'the project to request seats for, matched by policy rules')
    .option('--product <product>', 'the product that uses the seats, matched by policy rules'),
);

/** A command that runs a program exits with a code of its own after a usage error, which programs rarely use. */
const asProxy = <Declared extends CommandUnknownOpts>(command: Declared): Declared =>
  command.passThroughOptions().exitOverride((error) => {
    throw new CommanderError(error.exitCode === 0 ? 0 : runCodes.failed, error.code, error.message);
  });

const withVendorOption = optionSet((command) =>
  command.option(
    '--vendor <name>',
    "also use this vendor's environment variable and settings files, as its products do",
  ),
);

const withLocalOptions = optionSet((command) =>
  withVendorOption(command)
    .option('--local-licenses', 'accept licenses without servers; with --vendor, including those from lic install')
    .option('--trial <file>', 'a license without servers, as shipped with a product; sets the default for --vendor')
    .option(
      '--license-store <file>',
      "the store for licenses without servers (default: the one the vendor's products use)",
    ),
);

const withPurposeOptions = optionSet((command) =>
  withLocalOptions(withPolicyOptions(command))
    .option('--agent', 'use the local agent at its default socket; implied if LIC_AGENT is set')
    .option('--wait <seconds>', 'wait in the queue if too few seats are free (single feature only)', seconds),
);

const withBorrowFile = optionSet((command) =>
  withVendorOption(command).option(
    '--file <file>',
    'the borrow file (default: a file named after the feature, in the directory LIC_BORROWS)',
  ),
);

/** Declares the commands that show, take and return seats. */
export function addSeatCommands({ addCommand, runs }: CommandLine): void {
  withClientOptions(
    addCommand('status', 'show the servers, seats and seat holders (exit code 1: no seats can be granted)'),
  )
    .option('--token-file <file>', 'the admin token, to show users and hosts (LIC_ADMIN_TOKEN)')
    .addOption(new Option('--lmstat', "print in the format of FlexNet's lmstat -a, with all holders").conflicts('json'))
    .addOption(
      new Option('--all', 'list the triads of all vendors at the site (exit code 1: one cannot grant seats)').conflicts(
        'lmstat',
      ),
    )
    .addOption(
      new Option(
        '-c, --config <file>',
        'read the site from this server configuration instead of querying a server; implies --all',
      )
        .implies({ all: true })
        .conflicts(['servers', 'dir', 'lmstat']),
    )
    .action(runs(() => import('../status/status.ts'), 'status'));

  withServerOptions(addCommand('lmstat', "emulate FlexNet's lmstat for schedulers and monitors (exit code 1: no data)"))
    .option('--token-file <file>', 'the admin token, to show users and hosts (LIC_ADMIN_TOKEN)')
    .option('-a, --all', 'show the seats and holders of all features')
    .option('-A, --active', 'show the features that have seats in use')
    .option('-c, --license <list>', 'the servers: PORT@HOST, addresses or license files (LM_LICENSE_FILE)')
    .option('-f, --feature [feature]', 'show the seats and holders of this feature, or of all')
    .option('-i, --info [feature]', 'list the seats and expiry dates of this feature, or of all')
    .option('-s, --server [host]', 'has no effect: all servers are always shown')
    .option('-S, --vendor [vendor]', "show the seats and holders of this vendor's features, or of all")
    .option('-t, --timeout <seconds>', 'how long to wait for a connected server to respond', wholeNumber)
    .option('--lm', 'also -lm: the state of the servers, which is always shown')
    .option('--vd', 'also -vd: the state of the vendor daemon, which is always shown')
    .option('--no-user-info', 'omit holders and queues')
    .option('-v, --version', 'print the version without contacting a server')
    .action(runs(() => import('../status/lmstat.ts'), 'lmstat'));

  const checkout = addCommand(
    'checkout <feature...>',
    'check out seats and hold them until interrupted; multiple features are all-or-nothing (exit code 1: denied, or a grant ended)',
  );
  withPurposeOptions(withSeatOptions(withClientOptions(checkout))).action(
    runs(() => import('../seats/checkout.ts'), 'checkout'),
  );

  const run = addCommand('run <command...>', "run any program while holding a seat; exits with the program's exit code")
    .usage('--feature <feature> [options] -- <command> [args...]')
    .requiredOption(
      '--feature <feature>',
      'the feature (repeatable: all-or-nothing); give one --count for all features, or one after each',
      collect,
    );
  withPurposeOptions(withSeatOptions(withServerOptions(asProxy(run))))
    .addOption(
      new Option(
        '--on-lost <what>',
        'what to do if the seat is permanently lost: only warn, send SIGTERM, or send SIGTERM and then SIGKILL',
      )
        .choices(['warn', 'stop', 'kill'])
        .default('stop'),
    )
    .option('--grace <seconds>', 'with --on-lost kill: seconds between the two signals', seconds, 10)
    .option(
      '--offline <seconds>',
      'how long the program may continue after its lease expires while no server responds (default: no limit)',
      seconds,
    )
    .option('--verbose', 'also report events that need no action, such as a leader change')
    .action(runs(() => import('../seats/run.ts'), 'run'));

  const book = addCommand(
    'book <command...>',
    "book seats, then run a job that checks them out; exits with the job's exit code",
  )
    .usage('--feature <feature> [options] -- <command> [args...]')
    .requiredOption(
      '--feature <feature>',
      'the feature (repeatable: all-or-nothing); give one --count for all features, or one after each',
      collect,
    );
  withPolicyOptions(withCountOrder(withOwnSeatOptions(withServerOptions(asProxy(book)))))
    .option('--wait <seconds>', 'wait in the queue until the seats of all features are free', seconds)
    .action(runs(() => import('../seats/book.ts'), 'book'));

  const loadAgent = () => import('../seats/agent.ts');
  const agent = addCommand(
    'agent [command...]',
    "hold seats for this user's short-lived programs; with a command, only while that command runs",
  );
  withVendorOption(withServerOptions(agent))
    .option(
      '--socket <path>',
      'the socket, or on Windows the named pipe, to listen on (default: LIC_AGENT, else one in a private directory; with a command, a temporary socket)',
    )
    .option(
      '--keep <seconds>',
      'reuse seats for other jobs for this long after they were granted; 0 checks each seat in immediately',
      seconds,
      0,
    )
    .option('--json', 'print single-line JSON once listening')
    .usage('[options] [-- <command> [args...]]')
    .enablePositionalOptions()
    .passThroughOptions()
    .action(runs(loadAgent, 'agent'));
  agent
    .command('status')
    .description('show what an agent holds, and for how many jobs (exit code 1: no agent running)')
    .option('--socket <path>', "the agent's socket")
    .option('--json', 'print single-line JSON')
    .action(runs(loadAgent, 'agentStatus'));

  const loadBorrowing = () => import('../seats/borrow.ts');
  const borrow = addCommand(
    'borrow [feature]',
    "borrow seats for offline use; without a feature, list this machine's borrows",
  );
  withBorrowFile(withOwnSeatOptions(withClientOptions(borrow)))
    .option('--for <duration>', 'how long to borrow, such as 8h or 5d')
    .option('--until <time>', 'when the borrow expires, such as 2026-12-24T18:00Z', moment)
    .option('--present', 'after a recovery, present existing borrows to the servers instead of borrowing')
    .action(runs(loadBorrowing, 'borrow'));
  const giveBack = addCommand(
    'return <feature-or-id>',
    'return a borrow; if its machine is lost, use an admin token and the id from a report',
  );
  withBorrowFile(withAdminOptions(giveBack)).action(runs(loadBorrowing, 'giveBack'));

  withLocalOptions(
    withClientOptions(addCommand('consume <feature>', 'consume units of a metered feature (exit code 1: denied)')),
  )
    .option('--count <n>', 'the number of units', wholeNumber, 1)
    .option('--count-min <n>', 'the fewest units to accept if fewer than --count are left', wholeNumber)
    .option('--version <version>', 'the lowest acceptable version (default: any)')
    .option('--released-at <date>', 'the release date of the product, for licenses with supportedUntil', date)
    .action(runs(() => import('../seats/consume.ts'), 'consume'));
}
