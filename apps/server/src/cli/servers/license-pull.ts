import { dirname } from 'node:path';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { withProof } from '@lic/vendor/internal';
import { plain, print, printError } from '../../output/print.ts';
import { loadUnattended } from '../../site/by-key/load-unattended.ts';
import { firstConfigIn, type LocalServer, localServers, type SetupRecord } from '../../site/by-key/local-site.ts';
import { OwnServer } from '../../site/by-key/own-server.ts';
import { callVendor, laterProxy, namedProxy } from '../../site/by-key/vendor-calls.ts';
import { actAsOwnerOf } from '../../system/as-owner.ts';
import { usageError } from '../../system/usage-error.ts';

/** Options of `lic license pull`. */
export interface PullOptions {
  readonly dir?: string;
  readonly proxy?: string;
  readonly json?: boolean;
}

/** `lic license pull`: asks each vendor of this machine. Exit code 2: a file needs an administrator. */
export async function pullLicenses({ dir, json, ...options }: PullOptions): Promise<number> {
  namedProxy(options);
  const first = firstConfigIn(dir);
  const exitCodes: number[] = [];
  for (const server of await localServers(first)) {
    const { vendor, record } = server;
    if (record === undefined) continue;
    try {
      const outcome = await pull(server, { ...record, ...laterProxy(options, record) });
      print(json === true ? JSON.stringify({ ok: true, vendor, ...outcome }) : plain(`${vendor}: ${outcome.message}`));
      exitCodes.push(0);
    } catch (error) {
      const [code, message, details] = [errorCode(error), errorMessage(error), isLicError(error) ? error.details : {}];
      if (json === true) print(JSON.stringify({ ok: false, vendor, code, message, details }));
      else printError(plain(`${vendor}: ${message} (${code})`));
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
  return await loadUnattended(server, (await callVendor(record, 'pull', body)).license);
}
