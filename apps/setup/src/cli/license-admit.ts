import { dirname } from 'node:path';
import { Questions } from '@lic/common/src/command-line/questions.ts';
import { configuredServers } from '@lic/common/src/config/configured-servers.ts';
import { readLicenses } from '@lic/common/src/keys/license-input.ts';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { describeFailure } from '@lic/common/src/remote/requests.ts';
import { actAsOwnerOf } from '@lic/common/src/system/as-owner.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { joinLicenses, type LicenseServer, parseLicense, splitLicenses, verifyLicenses } from '@lic/core';
import { endpointOf, licenseEndMs } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { previewSchema, showPreview } from '@lic/server/src/cli/admin/license-preview.ts';
import { firstConfigIn, localServers, type SetupRecord } from '@lic/server/src/site/local-site.ts';
import type { ServerAnswer } from '@lic/vendor';
import { admissionVerb } from '../by-key/admission-verb.ts';
import { agreedTimeMs } from '../by-key/load-unattended.ts';
import { type Admission, type InForce, nextAdmission } from '../by-key/next-admission.ts';
import { OwnServer } from '../by-key/own-server.ts';
import { askVendor } from '../by-key/pull-license.ts';
import { addressChange, admitCommand } from '../by-key/replacement/advice-text.ts';
import { laterProxy } from '../by-key/vendor-calls.ts';
import { waitFor } from '../by-key/wait-for.ts';

const pollMs = 500;
/** How long the command waits for the previous newcomer to get its vote. */
const memberWaitMsMax = 60_000;
/** How long it waits for a leader, which the previous admission or a recovery may just be changing. */
const quorumWaitMsMax = 10_000;

/** Options of `lic license admit`. */
export interface AdmitOptions {
  readonly dir?: string;
  readonly proxy?: string;
  readonly yes?: boolean;
}

/** One vendor's server on this machine, and the key that it shall admit. */
interface Task extends AdmitOptions {
  readonly server: OwnServer;
  readonly vendor: string;
  readonly record: SetupRecord;
  readonly key: string;
}

/** What this machine's server has in effect, and whether it can change that. */
interface Triad extends InForce {
  readonly state: 'ready' | 'stopped' | 'forming' | 'fenced' | 'noQuorum';
}

type Of<Kind extends Admission['kind']> = Extract<Admission, { kind: Kind }>;

/** `lic license admit KEY`: loads the vendor's file that brings in a new server. Exits with 2 unless that is confirmed. */
export async function admitServer(key: string, options: AdmitOptions): Promise<number> {
  const first = firstConfigIn(options.dir);
  const exitCodes: number[] = [];
  // One machine can replace the servers of several vendors, and one vendor's outage must not stop the others.
  for (const { path, vendor, record } of await localServers(first)) {
    if (record === undefined) continue;
    try {
      using _account = await actAsOwnerOf(dirname(path));
      const exitCode = await admit({ ...options, server: await OwnServer.of(path), vendor, record, key });
      if (exitCode !== undefined) exitCodes.push(exitCode);
    } catch (error) {
      printError(plain(`${vendor}: ${describeFailure(error)}`));
      exitCodes.push(1);
    }
  }
  if (exitCodes.length > 0) return Math.max(...exitCodes);
  throw usageError(
    `No license file issued for the servers configured in ${dirname(first)} lists this identity key. Check the key and --dir. Also check that the vendor has accepted the new machine, and has not since replaced it with a different one.`,
  );
}

/** Returns the exit code, or undefined if this vendor's last file does not name the key. */
async function admit(task: Task): Promise<number | undefined> {
  const { triad, admission } = await awaitTurn(task);
  if (admission.kind === 'refused') {
    if (admission.reason === 'unknownKey') return undefined;
    throw new LicError('LICENSE_REFUSED', refusalTexts[admission.reason]);
  }
  if (triad.state !== 'ready') throw notReadyError(triad.state, task.server);
  switch (admission.kind) {
    case 'wait':
      throw new LicError('ONE_SERVER_AT_A_TIME', stalledText(admission));
    case 'admitFirst': {
      const { address, key } = admission.server;
      const message = `Only one server can join at a time. Admit ${endpointOf(address)} first, and then rerun this command: ${admitCommand(key, task.dir)}`;
      throw new LicError('ONE_SERVER_AT_A_TIME', message);
    }
    case 'alreadyIn':
      print('The specified server is already listed in the active licenses.');
      printNextSteps(admission.server, { ...task, remaining: admission.remaining, servers: triad.servers });
      return 0;
    case 'load':
      return await load(admission, task);
  }
}

/** Decides on the admission, and waits for a while if only time is needed. */
function awaitTurn(task: Task): Promise<{ triad: Triad; admission: Admission }> {
  const startMs = runtime.monotonic();
  // The vendor's answer depends on the active keys, which another administrator may change meanwhile.
  const answers = new Map<string, ServerAnswer<'pull'>>();
  return waitFor(pollMs, async () => {
    const triad = await readTriad(task.server);
    const keys = triad.servers.map(({ key }) => key);
    const answer = answers.get(keys.join()) ?? (await pull(task, keys));
    answers.set(keys.join(), answer);
    const admission = nextAdmission(triad, answer, task.key);

    const waitedMs = runtime.monotonic() - startMs;
    if (triad.state === 'noQuorum' && admission.kind !== 'refused' && waitedMs < quorumWaitMsMax)
      return 'Waiting for a quorum.';
    if (triad.state === 'ready' && admission.kind === 'wait' && waitedMs < memberWaitMsMax)
      return `Waiting for ${describe(admission.server)} to join.`;
    return { triad, admission };
  });
}

async function readTriad(server: OwnServer): Promise<Triad> {
  const status = await server.status();
  const files = await server.ask({ verb: 'licenseFiles' }).then(
    ({ result }) => result.files.map(({ text }) => text),
    (error: unknown) => {
      if (status?.quorum === true && !isLicError(error, 'NO_QUORUM')) throw error;
      return [];
    },
  );
  // A server that can't say what is active has written that into its license file.
  const text = files.length > 0 ? joinLicenses(files) : await readLicenses(server.config.license);
  const { servers } = parseLicense(splitLicenses(text)[0]);
  if (status === undefined) return { servers, state: 'stopped' };

  const rowOf = ({ rank }: LicenseServer) => status.servers.find((row) => row.rank === rank);
  const own = servers.find(({ key }) => key === server.identity.publicKey);
  if (own === undefined) return { servers, state: 'fenced' };
  const ownState = rowOf(own)?.state;
  if (ownState === 'forming' || ownState === 'fenced') return { servers, state: ownState };
  if (!status.quorum || files.length === 0) return { servers, state: 'noQuorum' };
  return {
    servers,
    state: 'ready',
    voters: servers.filter((one) => (rowOf(one)?.member ?? 'voter') === 'voter').map(({ key }) => key),
    unreachable: servers.filter((one) => rowOf(one)?.state === 'unreachable').map(({ key }) => key),
  };
}

function pull(task: Task, inForce: string[]): Promise<ServerAnswer<'pull'>> {
  const { server, vendor, record, key } = task;
  return askVendor(server, { vendor, record: { ...record, ...laterProxy(task, record) }, inForce, joining: key });
}

async function load(admission: Of<'load'>, task: Task): Promise<number> {
  const { server, yes } = task;
  const { leaves, joins, down, remaining } = admission;
  const { license, licenses } = await verifyLicenses(admission.license, server.vendorKeys);
  const nowMs = await agreedTimeMs(server);
  const inForce = (await server.ask({ verb: 'licenseFiles' })).result.files.map(({ text }) => parseLicense(text));
  const request = { verb: admissionVerb(inForce, licenses, nowMs), license: admission.license };
  const tried: Readonly<Record<string, unknown>> = (await server.ask({ ...request, dryRun: true })).result;
  print(plain(`Leaves: ${describe(leaves)}, ${leaves.key}`));
  print(plain(`Joins: ${describe(joins)}, ${joins.key}`));
  showPreview(previewSchema.parse(tried));
  if (remaining.length > 0 && licenses.every((one) => licenseEndMs(one) <= nowMs))
    print(
      'This license file has expired, but it is only an intermediate file: it still lists a server that is being replaced. The renewed license will be loaded when you admit the last new server.',
    );
  if (down !== undefined) printError(plain(downWarning(down)));
  if (yes !== true && !(await isConfirmed())) {
    printError('Nothing has changed. To skip the confirmation prompt, rerun the command with --yes.');
    return 2;
  }
  print(plain((await server.ask({ ...request, changeId: String(tried['changeId']) })).message));
  printNextSteps(joins, { ...task, remaining, servers: license.servers });
  return 0;
}

async function isConfirmed(): Promise<boolean> {
  using questions = new Questions(process.stdin);
  return process.stdin.isTTY && (await questions.confirm('Replace the server?'));
}

function printNextSteps(
  admitted: LicenseServer,
  { server, servers, remaining, dir }: Task & Pick<InForce, 'servers'> & Pick<Of<'load'>, 'remaining'>,
): void {
  const entry = configuredServers(server.config, { servers: [...servers] }).find(({ key }) => key === admitted.key);
  if (entry !== undefined && !entry.addresses.map(endpointOf).includes(endpointOf(entry.address)))
    for (const line of addressChange(entry)) print(plain(line));
  // A server that has left the triad can admit nobody.
  const isMember = servers.some(({ key }) => key === server.identity.publicKey);
  const where = isMember ? 'here' : 'on another server of the triad';
  for (const { address, key } of remaining) {
    print(plain(`The vendor has also accepted ${endpointOf(address)}. Confirm it next, ${where}:`));
    print(plain(`  ${admitCommand(key, dir)}`));
  }
}

const describe = ({ name, address }: LicenseServer): string => `${name} at ${endpointOf(address)}`;

const ifLostAdvice =
  "If that server's machine is permanently lost, replace it first by running `lic setup` on a new machine.";

const refusalTexts = {
  singleServer:
    'This command does not apply to a single server, which cannot be replaced while it is running. Stop the old server, and run `lic setup` on each new machine.',
  newTriad:
    "The vendor's latest license file is for a new triad, so no server can be admitted to the existing triad. Stop the old servers, and run `lic setup` on each new machine. To keep the data, run `lic backup` before you stop the old servers, and pass the backup to `lic setup` with --backup.",
  severalAtOnce:
    "Only one server can join at a time, but the vendor's latest license file adds more than one, and no intermediate file is available. Ask the vendor for the earlier file that adds only one server. Load that file with `lic license add`, and then rerun this command.",
};

function notReadyError(state: Exclude<Triad['state'], 'ready'>, server: OwnServer): LicError {
  switch (state) {
    case 'stopped':
      return new LicError(
        'NO_QUORUM',
        'The server on this machine is not responding. Start it, or run this command on another server of the triad.',
      );
    case 'fenced':
      return new LicError(
        'NO_QUORUM',
        "This server has left the triad. Run this command on one of the triad's current servers.",
      );
    case 'forming':
      return new LicError(
        'NO_QUORUM',
        'This server has not joined a triad yet, so it cannot admit other servers. If one of the old servers is still available, run this command on that server. If none is available, run `lic setup` on each new machine instead. The new machines will form a new triad once the vendor has accepted all of them.',
      );
    case 'noQuorum':
      return new LicError(
        'NO_QUORUM',
        `This server has no quorum. If another server is only stopped rather than lost, start it. If both others are lost, run this first, and then rerun this command: ${server.commandLine('recover', '--yes')}`,
      );
  }
}

function stalledText({ server }: Of<'wait'>): string {
  return `${describe(server)} has not joined yet, and only one server can join at a time. Run \`lic setup\` there, and rerun this command. ${ifLostAdvice}`;
}

function downWarning(down: LicenseServer): string {
  return `Warning: ${describe(down)} is not responding. Until it is back, the triad cannot complete this change or start another. ${ifLostAdvice}`;
}
