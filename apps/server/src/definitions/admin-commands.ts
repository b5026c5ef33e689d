import { Argument, Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import {
  ipAddress,
  withAdminOptions,
  withClientOptions,
  withSeatOptions,
} from '@lic/common/src/command-line/options.ts';
import type { AdminRole } from '@lic/core';

/** A copy of `adminRoles`, so that printing the help does not load `@lic/core`. */
const roles = ['viewer', 'helpdesk', 'operator', 'admin'] satisfies AdminRole[];

/**
 * Declares the administrative commands. A command that only sends a request and prints the answer's message is declared
 * with `send`. The others have a function in `cli/admin`.
 */
export function addAdminCommands({ addCommand, runs, send }: CommandLine): void {
  const admin = <Usage extends string>(usage: Usage, description: string) =>
    withAdminOptions(addCommand(usage, description));
  const loadRecovery = () => import('../cli/admin/recovery.ts');
  const loadPolicy = () => import('../cli/admin/policy.ts');

  admin(
    'drain <server>',
    'prevent a server from being the leader until you run `lic undrain`. Specify the server by name or rank',
  ).action((server, options) => send({ verb: 'drain', server }, options));
  admin('undrain <server>', 'let a drained server become the leader again').action((server, options) =>
    send({ verb: 'undrain', server }, options),
  );
  admin('transfer [server]', 'transfer leadership, by default to the most suitable other server').action(
    (to, options) => send({ verb: 'transfer', ...(to === undefined ? {} : { to }) }, options),
  );

  admin('revoke <grant...>', 'revoke grants')
    .option('--reason <text>', 'the reason shown to the client', 'revoked by an administrator')
    .action((grants, options) => send({ verb: 'revoke', grants, reason: options.reason }, options));
  admin(
    'remove',
    'revoke all grants held by a session (for example, after a client crash), a user, a host, or a user on a specific host',
  )
    .option('--session <id>', "a client's session id, as shown to administrators by `lic status --json`")
    .option('--user <user>', "revoke this user's grants, on all hosts unless --host is given")
    .option('--host <host>', 'revoke the grants on this host, for all users unless --user is given')
    .option('--reason <text>', 'the reason shown to the client', 'removed by an administrator')
    .action(runs(() => import('../cli/admin/remove.ts'), 'remove'));
  admin('name [feature] [user]', 'list the owners of named seats, assign a seat to a user, or unassign one with --free')
    .option('--free <user>', "unassign this user's seat and tell the client to stop using it")
    .option('--version <version>', 'the feature version, if several versions have named seats')
    .action(runs(() => import('../cli/admin/name.ts'), 'name'));

  const administrators = addCommand('admin', 'show, add and remove administrators');
  const adminCommand = <Usage extends string>(usage: Usage, description: string) =>
    withAdminOptions(administrators.command(usage).description(description));
  adminCommand('add <name>', 'add an administrator on all servers, and print their secret')
    .addOption(
      new Option(
        '--role <role>',
        "the administrator's role (helpdesk can see user names, revoke grants, remove sessions and assign named seats)",
      )
        .choices(roles)
        .default('viewer'),
    )
    .option('--expires <duration>', "how long the administrator's access is valid, such as 90d (default: no expiry)")
    .option('-o, --out <file>', 'write the secret to this new file instead of printing it')
    .addOption(
      new Option('--secret-file <file>', 'use the random secret in this file instead of generating one').conflicts(
        'out',
      ),
    )
    .option('--renew', 'with --secret-file: restart the period of --expires, even if the access is still valid')
    .action(runs(() => import('../cli/admin/add-administrator.ts'), 'addAdministrator'));
  adminCommand('list', 'list the administrators, and who is signed in').action(
    runs(() => import('../cli/admin/administrators.ts'), 'listAdministrators'),
  );
  adminCommand('remove <name>', 'remove an administrator from all servers').action((name, options) =>
    send({ verb: 'adminRemove', name }, options),
  );
  adminCommand('sign-out <name>', 'sign a person out everywhere').action((name, options) =>
    send({ verb: 'adminSignOut', name }, options),
  );

  const loadLogin = () => import('../cli/console/login.ts');
  withClientOptions(
    addCommand(
      'login',
      'sign in through your identity provider, or to a hosted license service, so that later commands need no secret',
    ),
  )
    .option(
      '--token-file <file>',
      "for hosted seats: a file containing the administrator's secret (LIC_ADMIN_TOKEN; default: prompt for it)",
    )
    .option('--device', 'show a code to enter on another device, for a machine without a browser')
    .option('--no-open', 'print the URL instead of opening a browser')
    .action(runs(loadLogin, 'login'));
  withClientOptions(addCommand('logout', 'sign out of the session started by `lic login`')).action(
    runs(loadLogin, 'logout'),
  );

  admin(
    'acknowledge <notice>',
    'acknowledge a notice on behalf of all administrators. Specify the notice by code or id. The acknowledgment lasts until the notice changes',
  )
    .option('--note <text>', 'a note explaining why no action is needed')
    .option('--undo', 'withdraw the acknowledgement')
    .action((notice, { undo, note, ...options }) =>
      send({ verb: 'acknowledge', notice, ...(undo && { undo }), ...(note !== undefined && { note }) }, options),
    );

  const alerts = addCommand('alerts', 'test webhook and e-mail alerts');
  withAdminOptions(
    alerts.command('test').description('have every server send a test alert to its configured recipients'),
  ).action(runs(() => import('../cli/admin/alerts.ts'), 'testAlerts'));

  const policy = addCommand('policy', 'show, check and change the seat allocation policy');
  const policyCommand = <Usage extends string>(usage: Usage, description: string) =>
    withAdminOptions(policy.command(usage).description(description));
  policyCommand(
    'check <file>',
    'preview a policy: show what would change, and who would be denied if it were applied now',
  )
    .option('--exit-code', 'exit with 3 if the file differs from the active policy')
    .action(runs(loadPolicy, 'checkPolicy'));
  policyCommand('apply <file>', 'check a policy and apply it on all servers')
    .option(
      '--if-revision <revision>',
      'apply the policy only if this revision is still active (see `lic policy show`)',
    )
    .action(runs(loadPolicy, 'applyPolicy'));
  policyCommand('show', 'print the active policy').action(runs(loadPolicy, 'showPolicy'));
  policyCommand('explain <user> <feature>', 'show which rule applies to a user, and why')
    .option('--host <host>', "the client's host (default: the host where the user holds a seat)")
    .option('--display <display>', "the client's display")
    .option(
      '--address <address>',
      "the client's IP address (default: the address from which the user holds a seat)",
      ipAddress,
    )
    .option('--project <project>', "the client's project")
    .option('--product <product>', "the client's product")
    .option('--via <user>', 'the account of a service that asks for this user')
    .action(runs(loadPolicy, 'explainPolicy'));

  const directory = addCommand('directory', "show and sync the policy's groups from LDAP or Active Directory");
  const loadDirectory = () => import('../cli/admin/directory.ts');
  withAdminOptions(directory.command('show').description('list the groups, and the result of the last sync')).action(
    runs(loadDirectory, 'showDirectory'),
  );
  withAdminOptions(
    directory
      .command('sync')
      .description('sync group members from the directory now (exit code 1 if any group was not synced)'),
  )
    .option(
      '--confirm <group...>',
      "confirm the pending directory changes for these policy groups. Confirmation is required if a group was deleted, has lost most of its members, or has members who can't be found",
    )
    .action(runs(loadDirectory, 'syncDirectory'));
  directory.command('read', { hidden: true }).action(runs(() => import('../cli/servers/read-groups.ts'), 'readGroups'));

  withSeatOptions(
    admin(
      'explain <code-or-feature...>',
      'explain a denial code, or predict the result of a checkout (exit code 1 if denied)',
    ),
  )
    .option('--user <user>', 'the user to check (default: you)')
    .option('--via <user>', 'the account of a service that asks for this user')
    .option(
      '--host <host>',
      'the host to check (default: the host where --user holds a seat, or this machine if there is none)',
    )
    .option('--project <project>', 'the project name to use when matching policy rules (LIC_PROJECT, LM_PROJECT)')
    .option('--product <product>', 'the product name to use when matching policy rules')
    .option(
      '--address <address>',
      "the client's IP address (default: the address from which the user holds a seat on that host)",
      ipAddress,
    )
    .action(runs(() => import('../cli/admin/explain.ts'), 'explain'));
  admin('time', "show each server's system clock, and the time used for license expiry checks")
    .addArgument(
      new Argument(
        '[action]',
        "`accept` moves license time forward to the servers' clocks; `reset` sets it back to them, after a wrong clock",
      ).choices(['accept', 'reset'] as const),
    )
    .option('--yes', 'confirm the reset; without this option, `reset` only shows what it would do')
    .action(runs(() => import('../cli/admin/time.ts'), 'time'));

  admin(
    'repair [server]',
    'resync a server whose log is damaged or was restored from an older copy. After a disk failure, make the server retry the failed write',
  )
    .option(
      '--join <server>',
      "make the repaired server join the specified server's triad, for example after `lic recover`. The repaired server's log and usage files are moved aside instead of being resynced",
    )
    .option('--yes', 'confirm the action requested by --join; otherwise only a preview is shown')
    .action(runs(loadRecovery, 'repair'));
  admin('form', 'form a new triad without waiting for the third server, which can join later').action(
    runs(loadRecovery, 'form'),
  );
  admin('recover [server]', 'resume service on a single server when the other servers are lost or stopped')
    .option('--yes', 'confirm the action; otherwise only a preview is shown')
    .option(
      '--keep [boot]',
      'if two server processes have the same identity, choose which one to keep, by its boot id or by its address in --servers. No recovery is performed',
    )
    .option(
      '--rolled-back',
      "accept and record the loss of data after all servers' data directories were restored from older copies",
    )
    .option(
      '--other-gone',
      'confirm that the other instance of the license is gone, so that servers which deny checkouts with OTHER_INSTANCE grant seats again',
    )
    .action(runs(loadRecovery, 'recover'));
  admin('backup <file>', 'copy the ledger, license, policy and usage record into one file')
    .option(
      '--stopped',
      "read this machine's stopped server; to lose no change in a move, repeat this with the same file on each server",
    )
    .option('-c, --config <file>', "with --stopped: the server's configuration")
    .action(runs(() => import('../cli/admin/backup.ts'), 'backup'));
  addCommand(
    'restore <file>',
    'restore a stopped server from a backup; use this command if every server has lost its data',
  )
    .option('-c, --config <file>', "the server's configuration")
    .option('--yes', 'confirm the action; otherwise only a preview is shown')
    .option('--check', 'only verify the backup, and show its contents')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../cli/admin/restore.ts'), 'restore'));
}
