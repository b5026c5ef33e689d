import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { serversVariable } from '@lic/client/node';
import { portIn } from '@lic/common/src/config/address.ts';
import { configuredServers } from '@lic/common/src/config/configured-servers.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { readLicenses } from '@lic/common/src/keys/license-input.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { isOutcomeUnknown } from '@lic/common/src/remote/requests.ts';
import { typedCommand } from '@lic/common/src/system/own-command.ts';
import { userName } from '@lic/common/src/system/own-user.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { parseLicense, splitLicenses } from '@lic/core';
import { adminKeyOf, adminNamePattern, endpointOf } from '@lic/core/internal';
import { errorMessage, isLicError } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import { runtime } from '@lic/runtime';
import { startMsMax } from '@lic/server/src/daemon/first-start.ts';
import { isReplacing, type SetupRecord, vendorKeyPath, writeRecord } from '@lic/server/src/site/local-site.ts';
import { notResponding, openingDelayNote } from '@lic/server/src/site/start-command.ts';
import { loadNewSale } from './new-sale.ts';
import type { OwnServer } from './own-server.ts';
import { admitCommandOn } from './pull-license.ts';
import { answerAt } from './replacement/survey.ts';
import { checkReachable } from './setup-warnings.ts';
import { usersAddresses } from './users-addresses.ts';
import { waitFor } from './wait-for.ts';

const pollMs = 250;
const secretBytes = 32;
const starting = 'Waiting for this server to start.';
const delayAfterMove =
  'Checkouts resume when all hosted seats have been released and at least six minutes have passed since the first server started.';
/** The refusals of a triad whose leader is just changing. */
const transientCodes: ReadonlySet<string> = new Set(['NOT_READY', 'NOT_IN_CONTROL', 'NO_QUORUM', 'BUSY']);

export interface FinishedSetup {
  /** False if the license of a new sale is not active, or if users may not reach every server. */
  readonly isComplete: boolean;
  readonly hasChanged: boolean;
  /** The addresses for the users' setting. */
  readonly addresses: readonly string[];
}

/**
 * Waits for the triad of a started server, loads the license of a new sale, creates the first administrator, and prints
 * what users need.
 */
export async function finishSetup(server: OwnServer, record: SetupRecord, hasMoved = false): Promise<FinishedSetup> {
  // A replacement has waited for the vote already, unless the vendor's service was down when the command was repeated.
  const report = await formedTriad(server, isReplacing(record) ? await nameOf(server) : undefined);
  const { isAdvanced } = await waitFor(pollMs, () => acceptClocks(server).catch(waitIfTransient));
  const newSale = await waitFor(pollMs, () => loadNewSale(server).catch(waitIfTransient));
  if (newSale.kind === 'notAdmitted') return { isComplete: false, hasChanged: isAdvanced, addresses: [] };
  // The server writes a loaded license into its file a moment later.
  const text = newSale.kind === 'loaded' ? newSale.license : await readLicenses(server.config.license);
  const license = parseLicense(splitLicenses(text)[0]);
  const servers = configuredServers(server.config, license);
  const secret = join(dirname(server.path), 'admin.secret');
  if (record.needsAdministrator && servers[0]?.key === server.identity.publicKey)
    await waitFor(pollMs, () => addAdministrator(server, secret));
  const wasUnfinished = record.needsAdministrator || isReplacing(record);
  if (wasUnfinished)
    await writeRecord(server.path, {
      ...record,
      needsAdministrator: false,
      isTakingOver: undefined,
      joinSteps: undefined,
    });
  const addresses = usersAddresses(servers, report);
  const list = addresses.join();
  const ports = new Set(servers.flatMap((one) => one.addresses.map(portIn)));
  const hasSecret = existsSync(secret);
  const delayNote = hasMoved ? delayAfterMove : openingDelayNote;
  const ofOwnServers = isReplacing(record)
    ? 'Earlier secrets remain valid. Servers that began without data create the first one on the first server'
    : 'The first secret is created on the first server';
  const whereSecretIs = hasMoved ? 'The secrets from the hosted seats remain valid' : ofOwnServers;
  const lines = [
    '',
    record.pulls === true
      ? 'This server pulls renewals from the vendor automatically. To turn that off, rerun the command with --no-pull.'
      : 'This server does not pull renewals automatically. Fetch them with `lic license pull`, or rerun the command with --pull.',
    `Serving the license for ${license.licensee} on TCP ports ${[...ports].join(', ')}.`,
    ...(report.open ? [] : [delayNote]),
    'Give your users:',
    `  ${serversVariable(license.vendor)}=${list}`,
    hasSecret
      ? 'Open the console on any machine, with your own copies of these two files:'
      : `Open the console with an administrator's secret. ${whereSecretIs}:`,
    `  ${typedCommand()} console --servers ${quoted(list)} --vendor-key ${quoted(vendorKeyPath(server.path))} --token-file ${hasSecret ? quoted(secret) : 'admin.secret'}`,
  ];
  for (const line of lines) print(plain(line));
  // After the first start, a server may be stopped on purpose, or wait for its own replacement.
  const isFirstStart = record.needsAdministrator && !isReplacing(record);
  const isLost = (name: string) => report.servers.some((one) => one.name === name && one.state === 'unreachable');
  const others = servers.filter(
    ({ key, name }) => key !== server.identity.publicKey && (isFirstStart || !isLost(name)),
  );
  const isReachable = await checkReachable(
    report,
    others.flatMap((one) => one.addresses.slice(0, 1)),
  );
  const hasChanged = wasUnfinished || isAdvanced || newSale.kind === 'loaded';
  return { isComplete: isReachable && newSale.kind !== 'refused', hasChanged, addresses };
}

/** A returning customer's servers may have been stopped for months, and the new license must be valid today. */
async function acceptClocks(server: OwnServer): Promise<{ isAdvanced: boolean }> {
  const { result } = await server.ask({ verb: 'time' });
  if (result.needsAccept !== true) return { isAdvanced: false };
  const accepted = await server.ask({ verb: 'timeAccept' });
  print(plain(`License time was advanced from ${result.licenseTime} to ${accepted.result.licenseTime}.`));
  return { isAdvanced: true };
}

async function nameOf({ config, identity }: OwnServer): Promise<string | undefined> {
  const { servers } = parseLicense(splitLicenses(await readLicenses(config.license))[0]);
  return servers.find(({ key }) => key === identity.publicKey)?.name;
}

/**
 * Waits for the other servers without a limit, since somebody may still be on the way to them. It also waits until the
 * server with the name `joining` has a vote.
 */
function formedTriad(server: OwnServer, joining: string | undefined): Promise<StatusReport> {
  let answeredAtMs = runtime.monotonic();
  return waitFor(pollMs, async () => {
    const report = await server.status();
    if (report === undefined) {
      if (runtime.monotonic() - answeredAtMs < startMsMax) return starting;
      throw notResponding(server.path);
    }
    answeredAtMs = runtime.monotonic();
    if (report.servers.some(({ name, member = 'voter' }) => name === joining && member !== 'voter'))
      return 'Waiting to join the triad. If this server does not join after the replacement has been confirmed, check the firewalls.';
    if (report.quorum && report.licenseTime !== null) return report;
    if (report.servers.length === 1) return starting;
    const missing = report.servers.filter(({ state }) => state === 'unreachable');
    if (missing.length === 0)
      return 'Waiting for the servers to elect a leader. If the wait continues, run `lic status` for details.';
    const admission = await awaitedAdmission(
      server,
      missing.flatMap(({ addresses }) => addresses.slice(0, 1)),
    );
    if (admission !== undefined) return admission;
    const names = missing.map(({ addresses }) => endpointOf(addresses[0] ?? '')).join(', ');
    return `Waiting for ${names} to respond. If this persists, check the firewalls.`;
  });
}

/** The servers of a returning customer refuse the links of a new machine until it is admitted, and so seem unreachable. */
async function awaitedAdmission(server: OwnServer, addresses: readonly string[]): Promise<string | undefined> {
  const { publicKey } = server.identity;
  const { vendor, servers } = parseLicense(splitLicenses(await readLicenses(server.config.license))[0]);
  const others = servers.filter(({ key }) => key !== publicKey);
  for (const seen of await Promise.all(addresses.map(answerAt))) {
    if (typeof seen === 'string' || seen.vendor !== vendor || seen.role === 'empty') continue;
    if (!seen.inForce.includes(publicKey) && others.every(({ key }) => seen.inForce.includes(key)))
      return `Waiting to join the triad. Confirm this machine on ${endpointOf(seen.address)}: ${admitCommandOn(server, publicKey)}`;
  }
  return undefined;
}

/** The secret is written first and reused, so that no interruption leaves an administrator whose secret is lost. */
async function addAdministrator(server: OwnServer, path: string): Promise<object | string> {
  try {
    const { result } = await server.ask({ verb: 'admins' });
    if (result.administrators.length > 0) return result;
    if (!existsSync(path))
      await replaceFile(path, `${Buffer.from(runtime.random(secretBytes)).toString('base64url')}\n`, 'private');
    const { publicKey: key } = await adminKeyOf((await readFile(path, 'utf8')).trim());
    // This process may be acting as the server's account.
    const user = process.env['SUDO_USER'] ?? process.env['USER'] ?? userName();
    const name = adminNamePattern.test(user) ? user : 'admin';
    const added = await server.ask({ verb: 'adminAdd', name, key, role: 'admin' });
    print(plain(`${name} is the first administrator. The secret is in ${path}`));
    return added;
  } catch (error) {
    return waitIfTransient(error);
  }
}

/** Turns the failure of a request that may be repeated into a reason to wait, and throws any other error. */
function waitIfTransient(error: unknown): string {
  const isTransient = isLicError(error) && transientCodes.has(error.code);
  if (isTransient || isOutcomeUnknown(error)) return `Still trying: ${errorMessage(error)}`;
  throw error;
}
