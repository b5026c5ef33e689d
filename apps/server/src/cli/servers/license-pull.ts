import { rm } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { withProof } from '@lic/vendor/internal';
import { pullFailuresPath } from '../../config/data-paths.ts';
import { withPriority } from '../../output/journal.ts';
import { plain, print, printError } from '../../output/print.ts';
import { loadUnattended } from '../../site/by-key/load-unattended.ts';
import {
  firstConfigIn,
  type LocalServer,
  localServerAt,
  localServers,
  type SetupRecord,
} from '../../site/by-key/local-site.ts';
import { OwnServer } from '../../site/by-key/own-server.ts';
import { callVendor, laterProxy, namedProxy } from '../../site/by-key/vendor-calls.ts';
import { actAsOwnerOf } from '../../system/as-owner.ts';
import { usageError } from '../../system/usage-error.ts';

/** Options of `lic license pull`. */
export interface PullOptions {
  readonly dir?: string;
  readonly config?: string;
  readonly proxy?: string;
  readonly json?: boolean;
}

/** `lic license pull`: asks each vendor of this machine. Exit code 2: a file needs an administrator. */
export async function pullLicenses({ dir, config, json, ...options }: PullOptions): Promise<number> {
  namedProxy(options);
  const first = config === undefined ? firstConfigIn(dir) : resolve(config);
  const exitCodes: number[] = [];
  for (const server of await (config === undefined ? localServers(first) : localServerAt(first))) {
    const { vendor, record } = server;
    if (record === undefined) continue;
    try {
      const outcome = await pull(server, { ...record, ...laterProxy(options, record) });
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
  throw usageError(`No server in ${dirname(first)} knows its vendor's service. Run lic setup URL KEY, or pass --dir.`);
}

async function pull({ path, vendor }: LocalServer, record: SetupRecord) {
  using _account = await actAsOwnerOf(dirname(path));
  const server = await OwnServer.of(path);
  const body = await withProof('pull', { vendor, customer: record.customer, atMs: runtime.now() }, server.identity);
  const { license } = await callVendor(record, 'pull', body);
  const endFailures = () => rm(pullFailuresPath(server.config.data), { force: true });
  const outcome = await loadUnattended(server, license).catch(async (error: unknown) => {
    if (isLicError(error, 'NOT_CONFIRMED')) await endFailures();
    throw error;
  });
  await endFailures();
  return outcome;
}
