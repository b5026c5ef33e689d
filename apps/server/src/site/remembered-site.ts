// The last view of a site that this user has seen. With it, `lic status --all` still finds the other vendors when the
// triad that it is told to ask is down.
import { dirname, join } from 'node:path';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { readOwnFile } from '@lic/common/src/files/read-own-file.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import type { KnownServer } from '@lic/common/src/remote/server-list.ts';
import { homeDirectory } from '@lic/common/src/system/own-user.ts';
import { sha256Hex } from '@lic/core';
import { type SiteTriad, siteSchema } from '@lic/protocol/internal/api';

function pathFor(servers: readonly KnownServer[]): string | undefined {
  const home = homeDirectory();
  const cache = process.env['XDG_CACHE_HOME'] || (home && join(home, '.cache'));
  const asked = servers.map(({ address }) => address).sort();
  return cache && join(cache, 'lic', `site-${sha256Hex(asked.join()).slice(0, 16)}.json`);
}

/** Saves what these servers have answered. Errors are ignored, since a service's account may have no home. */
export async function rememberSite(servers: readonly KnownServer[], triads: readonly SiteTriad[]): Promise<void> {
  const path = pathFor(servers);
  if (path === undefined) return;
  await makeDirectory(dirname(path))
    .then(() => replaceFile(path, JSON.stringify({ triads }), 'private'))
    .catch(() => {});
}

/** What these servers answered last; empty if nothing is saved. */
export async function rememberedSite(servers: readonly KnownServer[]): Promise<readonly SiteTriad[]> {
  const path = pathFor(servers);
  try {
    return path === undefined ? [] : siteSchema.parse(JSON.parse(await readOwnFile(path))).triads;
  } catch {
    return [];
  }
}
