import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { membersIn, siteFiles, vendorConfigName } from '@lic/common/src/config/site-members.ts';
import { failureCause } from '@lic/common/src/files/failure-cause.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { serviceOf } from '@lic/common/src/system/services/standard-place.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { parseBySchema } from '@lic/core/internal';
import { errorMessage } from '@lic/interfaces';
import type { SiteMember } from '@lic/protocol/internal/api';
import * as z from 'zod';

const recordSchema = z.object({
  url: z.string(),
  proxy: z.string().optional(),
  /** The proxy came from `HTTPS_PROXY`, so a direct request follows its failure. */
  isSiteProxy: z.boolean().optional(),
  customer: z.string(),
  /** Lets a repeated command find its server without the vendor. The key itself is not stored. */
  keyHash: z.string(),
  needsAdministrator: z.boolean(),
  /** The `--servers` with which this server has replaced another, or has come back with a new machine beside it. */
  joinedBy: z.string().optional(),
  /** This server was configured in place of another, and `lic setup` has not seen it get a vote. */
  isTakingOver: z.boolean().optional(),
  /** Records of 0.6.0 have this while a server waits to join. */
  joinSteps: z.array(z.string()).optional(),
  /** The server pulls automatically. Absent in records up to 0.5.0. */
  pulls: z.boolean().optional(),
});

/** What `lic setup` remembers beside a server's configuration. */
export type SetupRecord = z.infer<typeof recordSchema>;

/** Whether the set-up of a server that replaces another is unfinished. */
export const isReplacing = (record: SetupRecord | undefined): boolean =>
  record?.isTakingOver === true || record?.joinSteps !== undefined;

/** A server that is configured on this machine. */
export interface LocalServer extends SiteMember {
  /** The path of its configuration. */
  readonly path: string;
  readonly record: SetupRecord | undefined;
}

const defaultDirectory = 'lic-server';

/** The absolute path of the first vendor's configuration, which need not exist yet. */
export function firstConfigIn(dir: string | undefined): string {
  if (dir === undefined && usesStandardPlace()) return services.firstConfig;
  const directory = resolve(dir ?? defaultDirectory);
  // `lic init` writes this name by default.
  return join(directory, existsSync(join(directory, 'lic.yaml')) ? 'lic.yaml' : vendorConfigName);
}

function usesStandardPlace(): boolean {
  const { firstConfig, isSelfInstalled } = services;
  if (!isSelfInstalled) return existsSync(firstConfig);
  // A server that was set up in the working directory keeps its keys and data.
  return !existsSync(defaultDirectory) && (existsSync(firstConfig) || serviceOf(firstConfig) !== undefined);
}

/** The servers of this machine, the first vendor's first. */
export async function localServers(first: string): Promise<readonly LocalServer[]> {
  const servers: LocalServer[] = [];
  for (const { path } of await siteFiles(first))
    for (const member of await membersIn(path, { first, isOwn: false }))
      servers.push({ ...member, path, record: await readRecord(path) });
  return servers;
}

/** Like {@link localServers}, but only the server of one configuration. */
export async function localServerAt(path: string): Promise<readonly LocalServer[]> {
  const record = await readRecord(path);
  return (await membersIn(path, { first: path, isOwn: true })).map((member) => ({ ...member, path, record }));
}

/** The vendor's public key, for the commands of administrators. */
export const vendorKeyPath = (config: string): string => join(dirname(config), 'vendor.pub');

const recordPath = (config: string): string => join(dirname(config), 'setup.json');

/** The record beside a configuration, if there is one. A running server calls this, so nothing is synchronous. */
export async function readRecord(config: string): Promise<SetupRecord | undefined> {
  const path = recordPath(config);
  const text = await readText(path, fileKinds.configuration).catch((error: unknown) => {
    if (failureCause(error) !== 'absent') throw error;
  });
  if (text === undefined) return undefined;
  try {
    return parseBySchema(recordSchema, JSON.parse(text));
  } catch (error) {
    throw usageError(`${path} is damaged. Delete it, and rerun lic setup: ${errorMessage(error)}`, 'CONFIG_INVALID');
  }
}

/** Saves the record privately, since the proxy may have a password. */
export function writeRecord(config: string, record: SetupRecord): Promise<void> {
  return replaceFile(recordPath(config), `${JSON.stringify(record, null, 2)}\n`, 'private');
}
