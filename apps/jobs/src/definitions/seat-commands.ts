import { CommanderError, type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import {
  collect,
  date,
  moment,
  optionSet,
  seconds,
  waitSeconds,
  wholeNumber,
  withAdminOptions,
  withClientOptions,
  withCountOrder,
  withOwnSeatOptions,
  withSeatOptions,
  withServerOptions,
} from '@lic/common/src/command-line/options.ts';
import { runCodes } from '../run/exit-codes.ts';

const withPolicyOptions = optionSet((command) =>
  command
    .option('--project <project>', 'the project name to use when matching policy rules (LIC_PROJECT, LM_PROJECT)')
    .option('--product <product>', 'the product name to use when matching policy rules'),
);

/** A command that runs a program exits with a code of its own after a usage error, which programs rarely use. */
const asProxy = <Declared extends CommandUnknownOpts>(command: Declared): Declared =>
  command.passThroughOptions().exitOverride((error) => {
    throw new CommanderError(error.exitCode === 0 ? 0 : runCodes.failed, error.code, error.message);
  });

const withVendorOption = optionSet((command) =>
  command.option(
    '--vendor <name>',
    "also read this vendor's environment variable and settings files, as the vendor's products do",
  ),
);

const withLocalOptions = optionSet((command) =>
  withVendorOption(command)
    .option(
      '--local-licenses',
      'accept local licenses, which need no server; with --vendor, also accept licenses installed by `lic install`',
    )
    .option(
      '--trial <file>',
      'a local license file (no server required), such as the trial license bundled with a product. With this option, --vendor defaults to the vendor named in the file',
    )
    .option(
      '--license-store <file>',
      "the state file for trials and other local licenses (default: the file used by the vendor's products)",
    ),
);

const withLabelOption = optionSet((command) =>
  command.option('--label <text>', 'free text, such as a job id, by which an administrator can find this request'),
);

const withPurposeOptions = optionSet((command) =>
  withLabelOption(withLocalOptions(withPolicyOptions(command)))
    .option(
      '--agent',
      'check out through the local agent, using its default socket (setting LIC_AGENT also enables the agent)',
    )
    .option('--wait <seconds>', 'wait in the queue if too few seats are free (single feature only)', waitSeconds),
);

const withBorrowFile = optionSet((command) =>
  withVendorOption(command).option(
    '--file <file>',
    'the file that stores the borrowed seats (default: a file named after the feature, in the directory set by LIC_BORROWS)',
  ),
);

/** Declares the commands that take and return seats. */
export function addSeatCommands({ addCommand, addHiddenCommand, runs }: CommandLine): void {
  const checkout = addCommand(
    'checkout <feature...>',
    'check out seats and hold them until interrupted; multiple features are granted together or not at all (exit code 1 if the checkout is denied or a seat is lost)',
  );
  withPurposeOptions(withSeatOptions(withClientOptions(checkout))).action(
    runs(() => import('../cli/checkout.ts'), 'checkout'),
  );

  const run = addCommand('run <command...>', "run any program while holding a seat; exits with the program's exit code")
    .usage('--feature <feature> [options] -- <command> [args...]')
    .requiredOption(
      '--feature <feature>',
      'the feature (repeatable); multiple features are granted together or not at all. Specify --count once for all features, or after each --feature',
      collect,
    );
  withPurposeOptions(withSeatOptions(withServerOptions(asProxy(run))))
    .addOption(
      new Option(
        '--on-lost <what>',
        'what to do if the seat is permanently lost: warn prints a warning, stop sends SIGTERM to the program and then to its surviving descendants, and kill also sends SIGKILL after --grace',
      )
        .choices(['warn', 'stop', 'kill'])
        .default('stop'),
    )
    .option('--grace <seconds>', 'with --on-lost kill: seconds to wait between SIGTERM and SIGKILL', seconds, 10)
    .option(
      '--offline <seconds>',
      'how long the program may keep running after its lease expires, if no server can be reached (default: no limit)',
      seconds,
    )
    .option('--verbose', 'also report events that need no action, such as a leader change')
    .action(runs(() => import('../cli/run.ts'), 'run'));
  addHiddenCommand('stop-job')
    .argument('[grace]', 'seconds until SIGKILL', seconds)
    .action(runs(() => import('../cli/stop-job.ts'), 'stopGuardedJob'));

  const book = addCommand(
    'book <command...>',
    "book seats, then run a job that checks them out; exits with the job's exit code",
  )
    .usage('--feature <feature> [options] -- <command> [args...]')
    .requiredOption(
      '--feature <feature>',
      'the feature (repeatable); multiple features are granted together or not at all. Specify --count once for all of them, or after each --feature',
      collect,
    );
  withPolicyOptions(withCountOrder(withOwnSeatOptions(withServerOptions(asProxy(book)))))
    .option(
      '--wait <seconds>',
      'wait in the queue for up to this many seconds until all requested seats are free',
      waitSeconds,
    )
    .action(runs(() => import('../cli/book.ts'), 'book'));

  const loadAgent = () => import('../cli/agent.ts');
  const agent = addCommand(
    'agent [command...]',
    "run an agent that holds seats for the current user's short-lived programs; if a command is given, the agent stops when that command exits",
  );
  withVendorOption(withServerOptions(agent))
    .option(
      '--socket <path>',
      'the socket (named pipe on Windows) to listen on. Defaults to LIC_AGENT if set, or to a socket in a private directory. If a command is given, the default is a temporary socket',
    )
    .option(
      '--keep <seconds>',
      'how long after checking out a seat the agent may reuse it for other jobs. If set to 0, each seat is checked in as soon as its job finishes',
      seconds,
      0,
    )
    .option('--json', 'print one line of JSON when ready to accept connections')
    .usage('[options] [-- <command> [args...]]')
    .enablePositionalOptions()
    .passThroughOptions()
    .action(runs(loadAgent, 'agent'));
  agent
    .command('status')
    .description("show an agent's seats and the number of jobs using them (exit code 1 if no agent is running)")
    .option('--socket <path>', "the agent's socket")
    .option('--json', 'print single-line JSON')
    .action(runs(loadAgent, 'agentStatus'));

  const loadBorrowing = () => import('../cli/borrow.ts');
  const borrow = addCommand(
    'borrow [feature]',
    'borrow seats for offline use; if no feature is given, list the seats borrowed on this machine',
  );
  withBorrowFile(withOwnSeatOptions(withClientOptions(borrow)))
    .option('--for <duration>', 'how long to borrow, such as 8h or 5d')
    .option('--until <time>', 'when the borrowed seats expire, such as 2026-12-24T18:00Z', moment)
    .option(
      '--present',
      "re-register this machine's borrowed seats with the servers after a recovery; no new seats are borrowed",
    )
    .action(runs(loadBorrowing, 'borrow'));
  const giveBack = addCommand(
    'return <feature-or-id>',
    'return borrowed seats. To return seats borrowed by a lost machine, specify an admin token and the borrow id from the usage report',
  );
  withBorrowFile(withAdminOptions(giveBack)).action(runs(loadBorrowing, 'giveBack'));

  withLocalOptions(
    withLabelOption(
      withClientOptions(addCommand('consume <feature>', 'consume units of a metered feature (exit code 1 if denied)')),
    ),
  )
    .option('--count <n>', 'the number of units', wholeNumber, 1)
    .option(
      '--count-min <n>',
      'the minimum number of units to accept if the full --count is not available',
      wholeNumber,
    )
    .option('--version <version>', 'the lowest acceptable version (default: any)')
    .option(
      '--released-at <date>',
      "the release date of the product, which is checked against the license's supportedUntil date",
      date,
    )
    .action(runs(() => import('../cli/consume.ts'), 'consume'));
}
