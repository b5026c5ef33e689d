// The changes that the configuration alone reveals. They apply from a server's first start with this release.
import { constants, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { hostIn } from '@lic/common/src/config/address.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { serviceOf } from '@lic/common/src/system/services/standard-place.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { timingProfiles } from '@lic/core/internal';
import { isLoopback, schemeOf } from '@lic/runtime/internal/addresses';
import { changed, type Finding } from '../finding.ts';

export async function configChanges(path: string, config: ServerConfig): Promise<readonly Finding[]> {
  const findings = [webPages(config), aliases(config), wanProfile(config), publicNames(config)];
  return [...findings, await privateFile(path, config)].filter((finding) => finding !== undefined);
}

function webPages({ listen, origins }: ServerConfig): Finding | undefined {
  const web = listen.find((address) => ['ws', 'wss'].includes(schemeOf(address) ?? ''));
  if (web === undefined || origins !== undefined) return undefined;
  return changed(
    'origins',
    `${web} now refuses web pages other than the servers' own. If pages take seats or read the status, list them, as in \`origins: [https://app.example.com]\`.`,
  );
}

function aliases({ listen, plain, origins = [], trustedProxies = [] }: ServerConfig): Finding | undefined {
  const isPlainHttp = (address: string): boolean =>
    schemeOf(address) === 'ws' || (schemeOf(address) === 'wss' && plain === 'accept');
  // A trusted proxy may ask for any host name.
  const isBehindProxy = (address: string): boolean => trustedProxies.length > 0 && isLoopback(hostIn(address));
  const exposed = listen.find((address) => isPlainHttp(address) && !isBehindProxy(address));
  const hasAliases = origins.some((origin) => origin === '*' || origin.startsWith('http://'));
  if (exposed === undefined || hasAliases) return undefined;
  return changed(
    'origins',
    `${exposed} now refuses HTTP without TLS at host names other than the servers' own. If a program such as Prometheus uses a DNS alias, add \`http://ALIAS:PORT\` to \`origins\`.`,
  );
}

function wanProfile({ profile }: ServerConfig): Finding | undefined {
  if (profile !== timingProfiles.wan) return undefined;
  return changed(
    'profile',
    'With `wan`, a silent leader is now replaced after 0.5 s instead of 1 s. To keep 1 s, set `profile: {round: 400ms, electionTimeoutMin: 1s, electionTimeoutMax: 4s}`.',
  );
}

function publicNames(config: ServerConfig): Finding | undefined {
  if (config.public !== 'names') return undefined;
  return changed(
    'public',
    "With `names`, everybody now also sees each request's project, service account and label. If these are confidential, remove the key.",
  );
}

/** The packages close their configurations, and a server closes one that has a webhook's URL. */
async function privateFile(path: string, { alerts }: ServerConfig): Promise<Finding | undefined> {
  if (process.platform === 'win32' || ((await stat(path)).mode & constants.S_IROTH) === 0) return undefined;
  const isReachable = ((await stat(dirname(path))).mode & constants.S_IXOTH) !== 0;
  const hasSecret = alerts.webhooks.some(({ url }) => url !== undefined);
  const isClosedByServer = isReachable && hasSecret;
  if (serviceOf(path) === undefined && !isClosedByServer) return undefined;
  return changed(
    'config',
    `${path} is world-readable, and becomes private. If another account needs it, add that account to the file's group, and run \`chmod g+r ${quoted(path)}\` after the upgrade.`,
  );
}
