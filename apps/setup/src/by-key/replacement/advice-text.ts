import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hostIn, portIn } from '@lic/common/src/config/address.ts';
import { adminTokenPath } from '@lic/common/src/config/admin-token.ts';
import { addressServers } from '@lic/common/src/config/server-addresses.ts';
import { stalledText } from '@lic/common/src/remote/probe.ts';
import { typedCommand } from '@lic/common/src/system/own-command.ts';
import { firstService, managedServiceOf, serviceOf } from '@lic/common/src/system/services/standard-place.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import type { LicenseServer } from '@lic/core';
import { endpointOf } from '@lic/core/internal';
import { isLoopback } from '@lic/runtime/internal/addresses';
import { pluralForm } from '@lic/runtime/internal/text';
import { vendorKeyPath } from '@lic/server/src/site/local-site.ts';
import { startCommand } from '@lic/server/src/site/start-command.ts';
import type { Advice } from './steps.ts';

/** Where this vendor's files are. The printed commands assume the same paths on the other machines. */
export interface Layout {
  readonly config: string;
  /** The value of `--dir`. */
  readonly dir: string | undefined;
}

const listed = (addresses: readonly string[], word = 'and'): string => addresses.map(endpointOf).join(` ${word} `);

/** The lines that an administrator reads. */
export function adviceText(advice: Advice, layout: Layout): string[] {
  switch (advice.kind) {
    case 'vendorSays':
      return [advice.text];
    case 'identity':
      return [`This machine's identity key is ${advice.key}`];
    case 'newLedger':
      return newLedgerText(advice);
    case 'carriesOver':
      return [
        `Once the vendor has accepted the request, you must stop the existing single server, and running seats may end. Its data is carried over from ${endpointOf(advice.from)}: borrows, used units, named seats, the policy, administrators and the usage record.`,
      ];
    case 'leavesEtcd':
      return [
        `The new servers store the log on their own disks, so \`consensus\` will be removed from ${layout.config}. The data in etcd is read, but not changed.`,
      ];
    case 'leavePlugInLog':
      return [
        "The single server's log is in a plug-in engine, which only a running server can read, and this command sets up servers that store the log on their own disks. Running seats may end. To keep the data, once the vendor has accepted the request:",
        '  1. Run `lic backup FILE`, and stop the single server immediately afterwards.',
        `  2. Remove \`consensus\` from ${layout.config}, and move the log and usage directories out of the data directory.`,
        '  3. Press Ctrl-C, and rerun the command with --backup FILE.',
      ];
    case 'backupOrLoss':
      return [
        advice.isOldMachine
          ? "This machine does not have the single server's log, so its server has not been started."
          : 'No server that responds has the old data, so this server waits for one that does. If no old server is left:',
        `  - To keep borrows, used units, named seats, the policy, administrators and the usage record, rerun the command on ${advice.isOldMachine ? 'this' : 'one'} machine with --backup FILE.`,
        '  - To begin without them, press Ctrl-C and rerun the command on this machine with --yes.',
      ];
    case 'stalledServers':
      return [`Nothing has been restored yet. ${stalledText(advice.addresses.map(endpointOf))}`];
    case 'backupUnused':
      return ['The backup was ignored because a server with newer data is still running.'];
    case 'recover':
      return [
        `Only ${endpointOf(advice.on)} still has the triad's data, and one server can't form a quorum. If a stopped server also has the data, start that server.`,
        `Otherwise, first run the following command on ${endpointOf(advice.on)}. Checkouts resume after the longest reclaim timeout:`,
        `  ${recoverCommand(advice.on, layout)}`,
        'After the recovery, wait until the vendor has accepted the replacement request. Then run `lic license admit` on the recovered server for each new machine.',
      ];
    case 'exchangeStalled':
      return [
        `${endpointOf(advice.leaving)} can't leave the triad while ${endpointOf(advice.down)} is down. Start that server.`,
        `If ${endpointOf(advice.down)} is permanently lost and this message persists, stop ${endpointOf(advice.leaving)}. Setup will then print the \`lic recover\` command that you need to run.`,
      ];
    case 'emptyDataDirectory':
      return [
        'The triad was recovered while this server was stopped, so its data is out of date. If this persists, run',
        'the lic repair --join command that lic status prints on this machine (it keeps a copy). If none is printed, stop this server,',
        'move the log and usage directories out of its data directory, and rerun this command.',
      ];
    case 'chooseLedger':
      return [
        `After a restore or a recovery, this server's data differs from the data at ${listed(advice.addresses)}.`,
        'Both would grant the same seats, so this server has not been started. Choose which data to keep:',
        `  - To keep the data at ${listed(advice.addresses)}, press Ctrl-C, move the log and usage directories out of this server's data directory, and rerun this command.`,
        `  - To keep this server's data, stop ${listed(advice.addresses)}. Before you restart a server that you stop now, move the log and usage directories out of its data directory.`,
      ];
    case 'waitingForAnswer':
      return [
        `Waiting for ${listed(advice.addresses)} to respond, because a server with different data may be running there.`,
        `If you know that none is, start this server yourself: ${startCommand(advice.path)}`,
      ];
    case 'admit':
      return [
        advice.keys.length === 1
          ? `The vendor has accepted this machine. Confirm it on ${listed(advice.on, 'or')}:`
          : `The vendor has accepted ${advice.keys.length} machines. Confirm them in this order on ${listed(advice.on, 'or')}:`,
        ...advice.keys.map((key) => `  ${admitCommand(key, layout.dir)}`),
      ];
    case 'changeAddress':
      return addressChange(advice);
    case 'waitingToJoin':
      return [
        `Waiting to join the triad. If this server does not join ${advice.isAdmitted ? 'soon' : 'after it has been admitted'}, check the firewalls.`,
      ];
    case 'stopOldServers':
      return [
        `The vendor has accepted the request. Waiting for you to stop the old ${pluralForm(advice.addresses.length, 'server')} at ${listed(advice.addresses)}.`,
      ];
    case 'stopOwnServer':
      return [stopOwnText(advice)];
    case 'keepStopped':
      return [
        `${listed(advice.addresses)} must stay stopped, even after a reboot. Run there: ${services.commands.disable(serviceOf(layout.config) ?? firstService)}`,
      ];
    case 'repeatSetup':
      return [
        `Waiting for ${listed(advice.on)} to receive the latest license file. Rerun this command on each machine listed.`,
      ];
    case 'setUpOthers':
      return [
        `Waiting for ${listed(advice.addresses)}. Run this command on each machine listed or, if a machine is lost, on its replacement.`,
      ];
    case 'noSurvivor':
      return [
        `No server that has the triad's data is responding at ${listed(advice.addresses, 'or')}. If one of those servers is stopped, start it.`,
        'If one is running, check the firewalls. Then admit this machine by running the following command on that server:',
        `  ${admitCommand(advice.key, layout.dir)}`,
      ];
  }
}

function newLedgerText({ after, hasBackup }: Extract<Advice, { kind: 'newLedger' }>): string[] {
  const cause =
    after === 'singleServer'
      ? 'Once the vendor has accepted the request, you must stop the existing single server. All clients will then lose their seats.'
      : 'If none of the old servers remains, a new triad will be formed, and all clients will lose their seats.';
  const lossless =
    'If the old servers still have their data, a backup that loses no change can be made after they have stopped, with `lic backup FILE --stopped -c CONFIG`.';
  if (hasBackup) return [`${cause} The backup is restored, and all later changes are lost.`, lossless];
  return [
    `${cause} Without a backup, borrows, administrators, the policy, named users, meter readings and the usage record are lost.`,
    lossless,
    'To keep that data, press Ctrl-C and rerun the command with --backup FILE. The backup is needed on only one machine. To begin without it, the last machine of the list needs --yes.',
  ];
}

function stopOwnText({ path, address, isOld }: Extract<Advice, { kind: 'stopOwnServer' }>): string {
  if (!isOld)
    return `The server at ${endpointOf(address)} must be restarted before it can load the latest license file or restore the backup. Stop the server (press Ctrl-C if it is running in this terminal), and then rerun this command.`;
  const service = managedServiceOf(path);
  const how = service === undefined ? '' : `: ${services.commands.stop(service)}`;
  return `The vendor has accepted the request. Waiting for you to stop the old server at ${endpointOf(address)}${how}`;
}

const withPrivileges = (command: string, dir: string | undefined): string =>
  dir === undefined && existsSync(services.firstConfig) ? services.commands.asAdministrator(command) : command;

function recoverCommand(address: string, { config, dir }: Layout): string {
  const local = isLoopback(hostIn(address)) ? address : `tls://127.0.0.1:${portIn(address)}`;
  const token = adminTokenPath(services.standardService(config)?.data ?? join(dirname(config), 'data'));
  const words = ['--servers', local, '--vendor-key', vendorKeyPath(config), '--token-file', token];
  return withPrivileges(`${typedCommand()} recover --yes ${words.map(quoted).join(' ')}`, dir);
}

/** The command that confirms a new server on another one. */
export function admitCommand(key: string, dir: string | undefined): string {
  return withPrivileges(
    `${typedCommand()} license admit ${key}${dir === undefined ? '' : ` --dir ${quoted(dir)}`}`,
    dir,
  );
}

/** The edit that a surviving server needs, since the addresses of its configuration override the license's. */
export function addressChange(server: Pick<LicenseServer, 'name' | 'address'>): string[] {
  const addresses = addressServers(server.address, [server], true).flatMap((one) => one.addresses);
  return [
    'Once the new server has joined, update this "servers" entry on every other server that still has the old address. Restart them one at a time:',
    `  - name: ${server.name}`,
    `    addresses: [${addresses.map((one) => (one.includes('[') ? `"${one}"` : one)).join(', ')}]`,
  ];
}
