import { resolve } from 'node:path';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { closedDirectories, firstConfigPath, siteMembers } from '@lic/common/src/config/site-members.ts';
import { plain, print, printError, printTable, style } from '@lic/common/src/output/print.ts';
import { sourceOf } from '@lic/common/src/remote/default-servers.ts';
import { describeFailure, unwrapped } from '@lic/common/src/remote/requests.ts';
import {
  resolveAccess,
  resolveServers,
  type ServerListOptions,
  transportsWith,
} from '@lic/common/src/remote/server-list.ts';
import { isServerTooOld } from '@lic/common/src/remote/server-release.ts';
import { askSite, reachOf, surveyTriads, triadsIn } from '@lic/common/src/remote/site-survey.ts';
import { endText } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { endingText, fullText, type SiteTriad, triadHealths } from '@lic/protocol/internal/api';
import { rememberedSite, rememberSite } from '../../site/remembered-site.ts';

/** Options of `lic status --all`. */
export interface SiteStatusOptions extends ServerListOptions {
  /** A configuration on this machine, whose site is listed without asking a server for it. */
  readonly config?: string;
  readonly json?: boolean;
}

/** `lic status --all`: prints a row for each triad of the site. Exits with 1 if one of them grants nothing. */
export async function siteStatus(options: SiteStatusOptions): Promise<number> {
  const triads = options.config === undefined ? await askedTriads(options) : await configuredTriads(options.config);
  if (options.json === true) print(JSON.stringify({ triads }));
  else showTriads(triads);
  return triads.every(({ health }) => triadHealths[health].grants) ? 0 : 1;
}

async function configuredTriads(path: string): Promise<readonly SiteTriad[]> {
  const first = firstConfigPath(path, await readServerConfig(await sourceOf(path)));
  const members = await siteMembers(first, resolve(path));
  const triads = await surveyTriads(members, transportsWith());
  const closed = await closedDirectories(first);
  if (closed.length === 0) return triads;
  // This machine's server can read the configurations that this account can't.
  const own = members.filter(({ isOwn }) => isOwn).map((member) => reachOf(member, transportsWith()));
  const listed = triadsIn((await Promise.all(own.map(({ servers, access }) => askSite(servers, access)))).flat());
  if (listed.length === 0)
    printError(plain(`The list may be incomplete, because this account can't read ${closed.join(', ')}.`));
  return [...triads, ...listed.filter(({ vendor }) => !triads.some((known) => known.vendor === vendor))];
}

async function askedTriads(options: ServerListOptions): Promise<readonly SiteTriad[]> {
  const [servers, access] = [await resolveServers(options), await resolveAccess(options)];
  const answers = await askSite(servers, access);
  const triads = triadsIn(answers);
  if (triads.length > 0) {
    await rememberSite(servers, triads);
    return triads;
  }
  const remembered = await rememberedSite(servers);
  if (remembered.length === 0) throw noList(answers.flatMap((one) => ('error' in one ? [unwrapped(one.error)] : [])));
  printError("no server returned the site's list of triads; using the last known list");
  return surveyTriads(remembered, access.transports);
}

function noList(errors: readonly unknown[]): LicError {
  const advice =
    'If your site has license servers for another vendor, query those instead. Otherwise, run `lic status --all -c FILE` on a server.';
  return (
    errors.find(isServerTooOld) ??
    new LicError('NO_SERVER', `No server returned the site's list of triads: ${describeFailure(errors[0])}. ${advice}`)
  );
}

function showTriads(triads: readonly SiteTriad[]): void {
  printTable(['VENDOR', 'HEALTH', 'FULL', 'NEXT EXPIRY', 'CONSOLE'], triads.map(rowOf));
  if (triads.some(({ problem }) => problem !== undefined)) print('');
  for (const { vendor, problem } of triads)
    if (problem !== undefined)
      print(`${style(problem.severity === 'critical' ? 'red' : 'yellow', '!')} ${plain(`${vendor}: ${problem.text}`)}`);
}

function rowOf(triad: SiteTriad): readonly string[] {
  const { vendor, health, nextEnd, consoles } = triad;
  const { text, grants } = triadHealths[health];
  return [
    plain(vendor),
    style(health === 'healthy' ? 'green' : grants ? 'yellow' : 'red', text),
    plain(fullText(triad)) || '-',
    nextEnd === undefined ? '-' : `${endText(Date.parse(nextEnd.at))} (${plain(endingText(nextEnd))})`,
    consoles[0] === undefined ? '-' : plain(`${consoles[0]}?sign-in`),
  ];
}
