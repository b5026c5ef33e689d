import { existsSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { endpointOf, type License, type LicenseServer, verifyLicenses } from '@lic/core';
import { runtime } from '@lic/runtime';
import type { ServerAnswer } from '@lic/vendor';
import { hostIn, portIn } from '../../config/address.ts';
import { configuredServers } from '../../config/configured-servers.ts';
import { logDirectory, usageDirectory } from '../../config/data-paths.ts';
import { debianFirstConfig } from '../../config/debian-service.ts';
import { readServerConfig } from '../../config/server-config.ts';
import { makeDirectory } from '../../files/make-directory.ts';
import { readIdentity } from '../../keys/key-files.ts';
import { plain, print } from '../../output/print.ts';
import { connect } from '../../remote/requests.ts';
import { transportsWith } from '../../remote/server-list.ts';
import { typedCommand } from '../../system/own-command.ts';
import { quoted } from '../../system/shell-words.ts';
import { acceptsConnections } from '../setup/check-network.ts';
import { draftConfig, type GivenLicense } from '../setup/draft-config.ts';
import { Questions } from '../setup/questions.ts';
import { addressServers, localAddress } from '../setup/server-addresses.ts';
import { unitOf } from '../setup/start-command.ts';
import { checkAndWrite } from '../setup/write-server.ts';
import type { LocalServer } from './local-site.ts';
import { fits, typedList } from './replaced-rank.ts';
import { waitFor } from './wait-for.ts';

const pollMs = 1_000;

/** What a machine knows once the vendor's license names it. */
export interface Succession extends Pick<ServerAnswer<'replace'>, 'former'> {
  readonly license: string;
  readonly vendorKey: string;
  /** This machine's public identity key. */
  readonly key?: string;
}

interface Task {
  readonly site: readonly LocalServer[];
  readonly servers?: string | undefined;
  readonly dir?: string | undefined;
}

/** What the rest of the set-up needs to know. */
export interface TakeOver {
  /** The list to configure. Undefined for the license's. */
  readonly servers: string | undefined;
  /** What the administrator must do before a running triad lets this server join. */
  readonly joinSteps?: string[] | undefined;
  /** This machine's server has got a new configuration. */
  readonly isRebuilt?: boolean;
}

/** Whether a configured server needs the vendor again: it has lost its identity key, or shall become one of three. */
export async function needsOtherLicense({ path, servers }: LocalServer, list: string | undefined): Promise<boolean> {
  if (servers.length === 1 && list?.split(',').length === 3) return true;
  const { identity } = await readServerConfig(path);
  const own = existsSync(identity) ? (await readIdentity(identity)).publicKey : undefined;
  return servers.length > 0 && !servers.some(({ key }) => key === own);
}

/** Prepares a machine that follows another server: it waits until a single server has stopped, and clears its own. */
export async function takeOver(task: Task, succession: Succession): Promise<TakeOver> {
  const { former = [], key, license: licenseText, vendorKey } = succession;
  const { license } = await verifyLicenses(licenseText, vendorKey);
  const servers = configuredServers({}, license);
  const own = servers.find((server) => server.key === key);
  const isNew = former.length === 1 || (former.length > 1 && !former.some((server) => server.key === key));
  if (own === undefined || !isNew) return { servers: task.servers };

  const [addresses, before] = [servers.map(({ address }) => address), former.map(({ address }) => address)];
  const isFit = await fits(typedList(task.servers, addresses), { servers: addresses, rank: own.rank }, before);
  const list = isFit ? task.servers : undefined;
  const old = task.site.find((local) => isOutdated(local, license, { former, key }));
  if (old !== undefined) await rebuild(old.path, list, { license, licenseText, vendorKey });
  if (former.length === 1) await untilStopped(before[0] ?? '', '.', (other) => other === former[0]?.key);
  if (former.length === 1 && !addresses.map(hostIn).includes(hostIn(before[0] ?? '')))
    print(
      plain(
        `${endpointOf(before[0] ?? '')} must not serve again, even after a reboot. Run there: sudo systemctl disable --now lic`,
      ),
    );

  const survivors = servers.filter((server) => former.some((one) => one.key === server.key));
  const joinSteps = survivors.length < 2 ? undefined : stepsToJoin(own, survivors, { before, dir: task.dir });
  return { servers: list, joinSteps, isRebuilt: old !== undefined };
}

/** The command that confirms a new server on another one. */
export function admitCommand(key: string, dir: string | undefined): string {
  const command = `${typedCommand()} license admit ${key}`;
  if (dir !== undefined) return `${command} --dir ${quoted(dir)}`;
  return existsSync(debianFirstConfig) ? `sudo ${command}` : command;
}

/** The edit that a surviving server needs, since the addresses of its configuration override the license's. */
export function addressChange(server: Pick<LicenseServer, 'name' | 'address'>): string[] {
  const addresses = addressServers(server.address, [server], true).flatMap((one) => one.addresses);
  return [
    'Once it has joined, change this entry of "servers" in the configuration of both other servers, and restart them one at a time:',
    `  - name: ${server.name}`,
    `    addresses: [${addresses.map((one) => (one.includes('[') ? `"${one}"` : one)).join(', ')}]`,
  ];
}

function stepsToJoin(
  own: LicenseServer,
  survivors: readonly LicenseServer[],
  { before, dir }: { readonly before: readonly string[]; readonly dir: string | undefined },
): string[] {
  return [
    `The vendor has accepted this machine. Confirm it on ${survivors.map(({ address }) => endpointOf(address)).join(' or ')}:`,
    `  ${admitCommand(own.key, dir)}`,
    ...(before.map(endpointOf).includes(endpointOf(own.address)) ? [] : addressChange(own)),
  ];
}

/** Whether a server of this machine is of the former license, and can't go on with its log. */
function isOutdated(local: LocalServer, license: License, { former = [], key }: Pick<Succession, 'former' | 'key'>) {
  const has = (wanted: string | undefined): boolean => local.servers.some((server) => server.key === wanted);
  const isCurrent = has(key) && local.servers.length === license.servers.length;
  return local.vendor === license.vendor && former.some((server) => has(server.key)) && !isCurrent;
}

/** The data is moved first, so that no interruption leaves the new license with the old log. */
async function rebuild(path: string, servers: string | undefined, given: GivenLicense): Promise<void> {
  const { data, listen } = await readServerConfig(path);
  const unit = unitOf(path);
  await untilStopped(localAddress(listen[0] ?? ''), unit === undefined ? '' : `: sudo systemctl stop ${unit}`);
  const aside = join(data, `former-${runtime.now().toFixed(0)}`);
  for (const directory of [logDirectory(data), usageDirectory(data)].filter((one) => existsSync(one))) {
    await makeDirectory(aside);
    await rename(directory, join(aside, basename(directory)));
    print(plain(`Moved ${directory} into ${aside}`));
  }
  using questions = new Questions(process.stdin);
  const files = await draftConfig({ config: path, servers, web: true, force: true }, questions, given);
  await checkAndWrite({ ...files, config: path }, { force: true });
}

/** Waits while a server answers at an address; with `isOld`, only while that is a single server whose key it accepts. */
function untilStopped(address: string, how: string, isOld?: (key: string) => boolean): Promise<object> {
  const server = { address, name: '', rank: undefined, token: undefined };
  const waiting = `The vendor has accepted. Waiting until you stop the old server at ${endpointOf(address)}${how}`;
  return waitFor(pollMs, async () => {
    try {
      await using connection = await connect(server, { insecure: true, transports: transportsWith() });
      const isOther =
        isOld && !(isOld(connection.welcome.server.key) && (await connection.status()).servers.length === 1);
      return isOther ? {} : waiting;
    } catch {
      // A server that is too busy to answer still has its port.
      return (await acceptsConnections(portIn(address), hostIn(address))) ? waiting : {};
    }
  });
}
