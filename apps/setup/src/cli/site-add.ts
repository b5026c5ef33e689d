import { resolve } from 'node:path';
import { Questions } from '@lic/common/src/command-line/questions.ts';
import { portIn } from '@lic/common/src/config/address.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { firstConfigPath } from '@lic/common/src/config/site-members.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readBytes } from '@lic/common/src/files/read-file.ts';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { actAsOwnerOf, asOwner } from '@lic/common/src/system/as-owner.ts';
import { managedServiceOf } from '@lic/common/src/system/services/standard-place.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { errorMessage } from '@lic/interfaces';
import { openingDelayNote, startCommand, startService } from '@lic/server/src/site/start-command.ts';
import { askForLicense, type GivenLicense } from '../configure/draft-config.ts';
import { checkAndWrite } from '../configure/write-server.ts';
import { draftVendor, type VendorOptions } from '../vendors/draft-vendor.ts';

/** Options of `lic site add`. */
export interface SiteAddOptions extends VendorOptions {
  /** A configuration of this machine. */
  readonly config: string;
  readonly vendorKey: string;
  readonly start: boolean;
  readonly json?: boolean;
}

/**
 * `lic site add LICENSE`: configures a further vendor's server on this machine, and starts its service if there is one.
 * Exit code 2: a check has failed, and nothing was written. Exit code 1: the service did not start.
 */
export async function siteAdd(license: string, options: SiteAddOptions): Promise<number> {
  using questions = new Questions(process.stdin);
  const given = await askForLicense({ license, vendorKey: options.vendorKey }, questions);
  const added = await configure(given, { ...options, data: options.data && resolve(options.data) });
  if (added === undefined) return 2;
  const { path, server, servers, takenOver, isAgreed, findings } = added;
  const wasRunning = !added.changed && services.state(path) === 'running';
  const service = options.start ? await tryToStart(path) : 'skipped';
  const changed = added.changed || (service === 'started' && !wasRunning);
  const next = service === 'started' ? undefined : startCommand(path);
  if (options.json === true)
    print(JSON.stringify({ ok: true, server, config: path, servers, takenOver, isAgreed, next, findings, changed }));
  else if (!changed) print(plain(`${path} already configures ${server}. Nothing has changed.`));
  else for (const line of stepsAfter(added, given.license.vendor, next)) print(plain(line));
  return service === 'failed' ? 1 : 0;
}

async function tryToStart(config: string): Promise<'started' | 'failed' | 'skipped'> {
  if (managedServiceOf(config) === undefined || !services.isPrivileged()) return 'skipped';
  try {
    startService(config, await asOwner(config, () => readServerConfig(config)));
    return 'started';
  } catch (error) {
    printError(plain(errorMessage(error)));
    return 'failed';
  }
}

/** Works as the first server's account, so that the checks have its permissions. */
async function configure(given: GivenLicense, options: SiteAddOptions) {
  const config = await readServerConfig(options.config);
  const first = firstConfigPath(options.config, config);
  // If the key is missing, the system's error would quote its path, which may be the key itself.
  await readBytes(config.identity, fileKinds.key);
  using _account = await actAsOwnerOf(config.identity);
  const draft = await draftVendor(first, given, options);
  const files = { ...draft, config: draft.path, licenseText: given.licenseText };
  const written = await checkAndWrite(files, options);
  return written && { ...draft, ...written };
}

function stepsAfter(draft: Awaited<ReturnType<typeof draftVendor>>, vendor: string, next?: string): readonly string[] {
  const { path, server, servers, takenOver, isAgreed } = draft;
  const list = servers.map(({ addresses }) => addresses[0]).join(',');
  const all = servers.flatMap(({ addresses }) => addresses);
  const ports = [...new Set(all.map(portIn))].join(', ');
  const consoles = all.filter((address) => address.startsWith('wss:')).map((one) => `https${one.slice(3)}/`);
  const withSettings = takenOver.length === 0 ? '' : `, with the site's settings ${takenOver.join(', ')}`;
  const elsewhere = isAgreed
    ? 'Run the same command on each of the remaining machines.'
    : `Could not query all machines for free ports, so run the command on the others with --servers ${list}`;
  return [
    '',
    draft.isRepeat ? `${path} was not changed.` : `Wrote ${path}${withSettings}.`,
    next === undefined ? `Started ${server}.` : `Start ${server} with: ${next}`,
    openingDelayNote,
    '',
    ...(servers.length > 1 ? [`- ${elsewhere}`] : []),
    `- Open these TCP ports in the firewalls: ${ports}`,
    `- Give the users of ${vendor} these servers: ${list}`,
    ...(takenOver.includes('signIn') && consoles.length > 0
      ? [`- Register these redirect URIs with the sign-in provider: ${consoles.join(' ')}`]
      : []),
  ];
}
