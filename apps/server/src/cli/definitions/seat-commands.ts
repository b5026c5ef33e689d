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
    .option('--project <project>', 'the project that the seats are for, matched by policy rules')
    .option('--product <product>', 'the product that uses the seats, matched by policy rules'),
);

/** A command that runs a program exits with a code of its own after a usage error, which programs rarely use. */
const asProxy = <Declared extends CommandUnknownOpts>(command: Declared): Declared =>
  command.passThroughOptions().exitOverride((error) => {
    throw new CommanderError(error.exitCode === 0 ? 0 : runCodes.failed, error.code, error.message);
  });

const withVendorOption = optionSet((command) =>
  command.option('--vendor <name>', "use this vendor's variable and settings files too, as its products do"),
);

const withLocalOptions = optionSet((command) =>
  withVendorOption(command)
    .option('--local-licenses', 'accept licenses without servers; with --vendor, also those of lic install')
    .option('--trial <file>', 'a license without servers, as a product ships it; its vendor is the default of --vendor')
    .option('--license-store <file>', "the store of licenses without servers (default: that of the vendor's products)"),
);

const withPurposeOptions = optionSet((command) =>
  withLocalOptions(withPolicyOptions(command))
    .option(
      '--agent',
      'use the local agent at its default socket; an agent named in LIC_AGENT is used without this option',
    )
    .option('--wait <seconds>', 'wait in the queue if too few seats are free; not with several features', seconds),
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
    addCommand(
      'status',
      'show the server in control, the other servers, the seats and their holders (exit code 1: nothing can be granted)',
    ),
  )
    .option('--token-file <file>', 'the admin token, to show users and hosts (LIC_ADMIN_TOKEN)')
    .addOption(new Option('--lmstat', "print in the format of FlexNet's lmstat -a, with all holders").conflicts('json'))
    .addOption(
      new Option(
        '--all',
        'list the triads of all vendors of the site (exit code 1: one of them grants nothing)',
      ).conflicts('lmstat'),
    )
    .addOption(
      new Option(
        '-c, --config <file>',
        "list the site of this server's configuration, without asking a server for it; implies --all",
      )
        .implies({ all: true })
        .conflicts(['servers', 'dir', 'lmstat']),
    )
    .action(runs(() => import('../status/status.ts'), 'status'));

  withServerOptions(
    addCommand('lmstat', "answer like FlexNet's lmstat, for schedulers and monitors (exit code 1: no figures)"),
  )
    .option('--token-file <file>', 'the admin token, to show users and hosts (LIC_ADMIN_TOKEN)')
    .option('-a, --all', 'show the seats and holders of all features')
    .option('-A, --active', 'show the features that have seats in use')
    .option('-c, --license <list>', 'the servers: PORT@HOST, addresses or license files (LM_LICENSE_FILE)')
    .option('-f, --feature [feature]', 'show the seats and holders of this feature, or of all')
    .option('-i, --info [feature]', 'list the seats and expiry dates of this feature, or of all')
    .option('-s, --server [host]', 'has no effect: all servers are always shown')
    .option('-S, --vendor [vendor]', "show the seats and holders of this vendor's features, or of all")
    .option('-t, --timeout <seconds>', 'how long to wait for an answer of a connected server', wholeNumber)
    .option('--lm', 'also -lm: the state of the servers, which is always shown')
    .option('--vd', 'also -vd: the state of the vendor daemon, which is always shown')
    .option('--no-user-info', 'leave out the holders and queues')
    .option('-v, --version', 'print the version, without asking a server')
    .action(runs(() => import('../status/lmstat.ts'), 'lmstat'));

  const checkout = addCommand(
    'checkout <feature...>',
    'take seats and hold them until interrupted; several features are granted together or not at all (exit code 1: denied, or a grant was ended)',
  );
  withPurposeOptions(withSeatOptions(withClientOptions(checkout))).action(
    runs(() => import('../seats/checkout.ts'), 'checkout'),
  );

  const run = addCommand('run <command...>', "run any program under a seat; the exit code is the program's")
    .usage('--feature <feature> [options] -- <command> [args...]')
    .requiredOption(
      '--feature <feature>',
      'the feature (repeatable: all are granted, or none); a single --count applies to all, or each is followed by its own',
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
      'how long the program may continue after its lease has expired while no server answers (default: no limit)',
      seconds,
    )
    .option('--verbose', 'also report events that need no action, such as a change of control')
    .action(runs(() => import('../seats/run.ts'), 'run'));

  const book = addCommand(
    'book <command...>',
    "book seats, then run a job whose checkouts take them from the booking; the exit code is the job's",
  )
    .usage('--feature <feature> [options] -- <command> [args...]')
    .requiredOption(
      '--feature <feature>',
      'the feature (repeatable: all are booked, or none); a single --count applies to all, or each is followed by its own',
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
      'reuse seats for further jobs for this long after they were granted; with 0, each seat is checked in at once',
      seconds,
      0,
    )
    .option('--json', 'print one line of JSON once it listens')
    .usage('[options] [-- <command> [args...]]')
    .enablePositionalOptions()
    .passThroughOptions()
    .action(runs(loadAgent, 'agent'));
  agent
    .command('status')
    .description('show what an agent holds, and for how many jobs (exit code 1: no agent runs)')
    .option('--socket <path>', "the agent's socket")
    .option('--json', 'one line of JSON')
    .action(runs(loadAgent, 'agentStatus'));

  const loadBorrowing = () => import('../seats/borrow.ts');
  const borrow = addCommand(
    'borrow [feature]',
    'borrow seats for offline use; without a feature, list the borrows of this machine',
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
    withClientOptions(addCommand('consume <feature>', 'use up units of a metered feature (exit code 1: denied)')),
  )
    .option('--count <n>', 'the number of units', wholeNumber, 1)
    .option('--count-min <n>', 'the fewest units to accept if fewer than --count are left', wholeNumber)
    .option('--version <version>', 'the lowest acceptable version (default: any)')
    .option('--released-at <date>', 'the release date of the product, for licenses with supportedUntil', date)
    .action(runs(() => import('../seats/consume.ts'), 'consume'));
}
