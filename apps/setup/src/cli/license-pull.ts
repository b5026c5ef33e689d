import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { withPriority } from '@lic/common/src/output/journal.ts';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { actAsOwnerOf } from '@lic/common/src/system/as-owner.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { pulledPath } from '@lic/server/src/daemon/pulled-license.ts';
import {
  firstConfigIn,
  type LocalServer,
  localServerAt,
  localServers,
  type SetupRecord,
} from '@lic/server/src/site/local-site.ts';
import { type Loaded, loadUnattended } from '../by-key/load-unattended.ts';
import { OwnServer } from '../by-key/own-server.ts';
import { pullLicense } from '../by-key/pull-license.ts';
import { laterProxy, namedProxy } from '../by-key/vendor-calls.ts';

/** Options of `lic license pull`. */
export interface PullOptions {
  readonly dir?: string;
  readonly config?: string;
  readonly proxy?: string;
  /** Tries the file that an earlier pull has saved, without the vendor. */
  readonly saved?: boolean;
  readonly json?: boolean;
}

/** `lic license pull`: asks each vendor of this machine. Exit code 2: a file is held back. */
export async function pullLicenses({ dir, config, saved, json, ...options }: PullOptions): Promise<number> {
  namedProxy(options);
  const first = config === undefined ? firstConfigIn(dir) : resolve(config);
  const exitCodes: number[] = [];
  for (const server of await (config === undefined ? localServers(first) : localServerAt(first))) {
    const { vendor, record } = server;
    if (record === undefined) continue;
    try {
      const outcome =
        saved === true ? await loadSaved(server) : await pull(server, { ...record, ...laterProxy(options, record) });
      print(json === true ? JSON.stringify({ ok: true, vendor, ...outcome }) : plain(`${vendor}: ${outcome.message}`));
      exitCodes.push(0);
    } catch (error) {
      const [code, message, details] = [errorCode(error), errorMessage(error), isLicError(error) ? error.details : {}];
      if (json === true) print(JSON.stringify({ ok: false, vendor, code, message, details }));
      else printError(withPriority(plain(`${vendor}: ${message} (${code})`), 'error'));
      exitCodes.push(code === 'NOT_CONFIRMED' ? 2 : 1);
    }
  }
  if (exitCodes.length > 0) return Math.max(...exitCodes);
  throw usageError(
    `No server in ${dirname(first)} is configured to download licenses from a vendor. Run \`lic setup URL KEY\`, or pass --dir.`,
  );
}

async function loadSaved({ path }: LocalServer): Promise<Loaded> {
  using _account = await actAsOwnerOf(dirname(path));
  const server = await OwnServer.of(path);
  const file = pulledPath(server.config.data);
  if (!existsSync(file)) return { changed: false, message: 'There is no downloaded license file to load.' };
  return await loadUnattended(server, await readFile(file, 'utf8'), { isSaved: true });
}

async function pull({ path, vendor }: LocalServer, record: SetupRecord): Promise<Loaded> {
  using _account = await actAsOwnerOf(dirname(path));
  return await pullLicense(await OwnServer.of(path), vendor, record);
}
