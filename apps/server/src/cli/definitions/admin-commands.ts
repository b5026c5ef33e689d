import { Argument, Option } from '@commander-js/extra-typings';
import type { AdminRole } from '@lic/core';
import type { CommandUsage } from './command-groups.ts';
import type { CommandLine } from './command-line.ts';
import { ipAddress, optionSet, withAdminOptions, withClientOptions, withSeatOptions } from './options.ts';

/** A copy of `adminRoles`, so that printing the help does not load `@lic/core`. */
const roles = ['viewer', 'helpdesk', 'operator', 'admin'] satisfies AdminRole[];

/**
 * Declares the administrative commands. A command that only sends a request and prints the answer's message is declared
 * with `send`. The others have a function in `cli/admin`.
 */
export function addAdminCommands({ addCommand, runs, send }: CommandLine): void {
  const admin = <Usage extends CommandUsage>(usage: Usage, description: string) =>
    withAdminOptions(addCommand(usage, description));
  const loadAdmin = () => import('../admin/admin.ts');
  const loadRecovery = () => import('../admin/recovery.ts');
  const loadPolicy = () => import('../admin/policy.ts');

  admin('drain <server>', 'prevent a server (name or rank) from being the leader until undrained').action(
    (server, options) => send({ verb: 'drain', server }, options),
  );
  admin('undrain <server>', 'let a drained server become the leader again').action((server, options) =>
    send({ verb: 'undrain', server }, options),
  );
  admin('transfer [server]', 'transfer leadership, by default to the best other server').action((to, options) =>
    send({ verb: 'transfer', ...(to === undefined ? {} : { to }) }, options),
  );

  const licenses = addCommand('license', 'add, pull, list, save and remove the active licenses');
  const licenseCommand = <Usage extends string>(usage: Usage, description: string) =>
    withAdminOptions(licenses.command(usage).description(description));
  const withChangeOptions = optionSet((command) =>
    command
      .option('--dry-run', 'check and preview the change without applying it')
      .option('--yes', 'make the change even if seats are lost or grants are revoked'),
  );
  const loadChanges = () => import('../admin/license-changes.ts');
  const loadInForce = () => import('../admin/licenses-in-force.ts');
  withChangeOptions(licenseCommand('add <file...>', 'add licenses on all servers')).action(
    runs(loadChanges, 'addLicenseFiles'),
  );
  licenses
    .command('pull')
    .description("on a server: fetch the vendors' latest files, and load those that need no approval")
    .option('--dir <dir>', 'the directory passed to lic setup')
    .addOption(new Option('-c, --config <file>', 'pull only for the server with this configuration').conflicts('dir'))
    .option('--proxy <url>', 'use only this HTTP proxy (LIC_PROXY; default: the one from lic setup, else HTTPS_PROXY)')
    .option('--saved', "don't contact the vendor; load a previously deferred file if it is due")
    .option('--json', 'print one JSON line per vendor')
    .action(runs(() => import('../servers/license-pull.ts'), 'pullLicenses'));
  licenses
    .command('admit <key>')
    .description("on a server: fetch and confirm the vendor's file in which this identity key replaces another server")
    .option('--dir <dir>', 'the directory that lic setup was given')
    .option('--proxy <url>', 'as in lic license pull')
    .option('--yes', "don't ask")
    .action(runs(() => import('../admin/license-admit.ts'), 'admitServer'));
  licenseCommand('list', "list the active licenses, and each feature's seats over time").action(
    runs(loadInForce, 'listLicenses'),
  );
  licenseCommand('get [id...]', 'print or save the signed files of active licenses (default: all)')
    .option('-o, --out <path>', 'a new file for all licenses, or a directory for one file each')
    .action(runs(loadInForce, 'getLicenses'));
  withChangeOptions(licenseCommand('remove <id...>', 'remove active licenses from all servers')).action(
    runs(loadChanges, 'removeLicenses'),
  );
  withChangeOptions(
    admin('reload [file...]', "replace all active licenses with these files (default: the server's own license files)"),
  ).action(runs(loadChanges, 'reload'));

  admin('revoke <grant...>', 'revoke grants')
    .option('--reason <text>', 'the reason shown to the client', 'revoked by an administrator')
    .action((grants, options) => send({ verb: 'revoke', grants, reason: options.reason }, options));
  admin('remove', 'revoke all grants of a dead session, a user, a host, or a user on a host')
    .option('--session <id>', "a client's session id, as shown by lic status --json with a token")
    .option('--user <user>', 'this user, on any host unless --host is given')
    .option('--host <host>', 'this host, with any user unless --user is given')
    .option('--reason <text>', 'the reason shown to the client', 'removed by an administrator')
    .action(runs(loadAdmin, 'remove'));
  admin('name [feature] [user]', 'list the owners of named seats, or change an owner (with a user or --free)')
    .option('--free <user>', "unassign this user's seat and tell the client to stop")
    .option('--version <version>', 'the feature version, if several versions have named seats')
    .action(runs(() => import('../admin/name.ts'), 'name'));

  const administrators = addCommand('admin', 'show, add and remove administrators');
  const adminCommand = <Usage extends string>(usage: Usage, description: string) =>
    withAdminOptions(administrators.command(usage).description(description));
  const loadAdministrators = () => import('../admin/administrators.ts');
  adminCommand('add <name>', 'add an administrator on all servers, and print their secret')
    .addOption(
      new Option('--role <role>', "the administrator's role (helpdesk: see names, revoke, remove, assign named seats)")
        .choices(roles)
        .default('viewer'),
    )
    .option('--expires <duration>', 'how long access lasts, such as 90d (default: no expiry)')
    .option('-o, --out <file>', 'a new file for the secret (default: print it)')
    .action(runs(loadAdministrators, 'addAdministrator'));
  adminCommand('list', 'list the administrators, and who is signed in').action(
    runs(loadAdministrators, 'listAdministrators'),
  );
  adminCommand('remove <name>', 'remove an administrator from all servers').action((name, options) =>
    send({ verb: 'adminRemove', name }, options),
  );
  adminCommand('sign-out <name>', 'sign a person out everywhere').action((name, options) =>
    send({ verb: 'adminSignOut', name }, options),
  );

  const loadLogin = () => import('../console/login.ts');
  withClientOptions(
    addCommand('login', "sign in to the site's identity provider or hosted seats, so commands need no secret"),
  )
    .option(
      '--token-file <file>',
      "for hosted seats: a file with the administrator's secret (LIC_ADMIN_TOKEN; default: prompt)",
    )
    .option('--device', 'show a code to enter on another device, for a machine without a browser')
    .option('--no-open', 'print the URL instead of opening a browser')
    .action(runs(loadLogin, 'login'));
  withClientOptions(addCommand('logout', 'sign out after lic login')).action(runs(loadLogin, 'logout'));

  admin('acknowledge <notice>', 'acknowledge a notice (code or id) for everyone, until it changes')
    .option('--note <text>', 'why no action is needed')
    .option('--undo', 'withdraw the acknowledgement')
    .action((notice, { undo, note, ...options }) =>
      send({ verb: 'acknowledge', notice, ...(undo && { undo }), ...(note !== undefined && { note }) }, options),
    );

  const alerts = addCommand('alerts', 'test webhook and e-mail alerts');
  withAdminOptions(alerts.command('test').description('have every server send a test alert to its receivers')).action(
    runs(() => import('../admin/alerts.ts'), 'testAlerts'),
  );

  const policy = addCommand('policy', 'show, check and change the seat allocation policy');
  const policyCommand = <Usage extends string>(usage: Usage, description: string) =>
    withAdminOptions(policy.command(usage).description(description));
  policyCommand('check <file>', 'print what a policy would change, and who would be denied now').action(
    runs(loadPolicy, 'checkPolicy'),
  );
  policyCommand('apply <file>', 'check a policy and apply it on all servers')
    .option('--if-revision <revision>', 'fail unless this revision, from lic policy show, is still active')
    .action(runs(loadPolicy, 'applyPolicy'));
  policyCommand('show', 'print the active policy').action(runs(loadPolicy, 'showPolicy'));
  policyCommand('explain <user> <feature>', 'show which rule applies to a user, and why')
    .option('--host <host>', "the client's host (default: where the user has a seat)")
    .option('--display <display>', "the client's display")
    .option('--address <address>', "the client's address (default: where the user has a seat)", ipAddress)
    .option('--project <project>', "the client's project")
    .option('--product <product>', "the client's product")
    .action(runs(loadPolicy, 'explainPolicy'));

  const directory = addCommand('directory', "show and sync the policy's groups from LDAP or Active Directory");
  const loadDirectory = () => import('../admin/directory.ts');
  withAdminOptions(directory.command('show').description('list the groups, and the result of the last sync')).action(
    runs(loadDirectory, 'showDirectory'),
  );
  withAdminOptions(
    directory.command('sync').description('read the members now (exit code 1: not all groups were synced)'),
  )
    .option(
      '--confirm <group...>',
      "confirm that these policy groups were deleted, lost most of their members, or lost members who can't be found",
    )
    .action(runs(loadDirectory, 'syncDirectory'));
  directory.command('read', { hidden: true }).action(runs(() => import('../servers/read-groups.ts'), 'readGroups'));

  withSeatOptions(
    admin(
      'explain <code-or-feature...>',
      'explain a denial code, or predict the result of a checkout (exit code 1: denied)',
    ),
  )
    .option('--user <user>', 'the user to check (default: you)')
    .option('--host <host>', 'the host to check (default: where --user has a seat, else this machine)')
    .option('--project <project>', 'the project to request seats for, matched by policy rules')
    .option('--product <product>', 'the requesting product, matched by policy rules')
    .option('--address <address>', "the client's address (default: where the user has a seat on that host)", ipAddress)
    .action(runs(() => import('../admin/explain.ts'), 'explain'));
  admin('time', 'show license time and the clocks of all servers')
    .addArgument(
      new Argument('[accept]', 'advance license time to the time that the servers agree on').choices(['accept']),
    )
    .action(runs(loadAdmin, 'time'));

  admin(
    'repair [server]',
    'resync a server whose log is damaged or was restored from an older copy, or reopen its failed disk',
  )
    .option(
      '--join <server>',
      "instead, set aside the server's log and usage files, and join this other server's instance",
    )
    .option('--yes', 'confirm --join; otherwise only a preview is shown')
    .action(runs(loadRecovery, 'repair'));
  admin('form', 'form a triad with two of three servers; the third can join later').action(runs(loadRecovery, 'form'));
  admin('recover [server]', 'let one server continue alone while the other servers are lost or stopped')
    .option('--yes', 'confirm the action; otherwise only a preview is shown')
    .option(
      '--keep [boot]',
      'instead of recovering, keep one of two processes with the same identity, selected by its address in --servers or by this boot id',
    )
    .option(
      '--rolled-back',
      'if all servers are running from older copies of their data directories: record the loss, and continue with all of them',
    )
    .action(runs(loadRecovery, 'recover'));
  admin('backup <file>', 'copy the ledger, license, policy and usage record from running servers into one file').action(
    runs(() => import('../admin/backup.ts'), 'backup'),
  );
  addCommand('restore <file>', 'restore a stopped server from a backup, if the data of all servers is lost')
    .option('-c, --config <file>', "the server's configuration")
    .option('--yes', 'confirm the action; otherwise only a preview is shown')
    .option('--check', 'only verify the backup, and show its contents')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../admin/restore.ts'), 'restore'));
}
