import type { AdminResult } from '@lic/client';
import { isLicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { jsonError } from '../output/json-error.ts';
import { outputFailure, plain, print } from '../output/print.ts';
import { usageErrorCodes } from '../system/usage-error.ts';
import { askAdmin } from './requests.ts';
import { type KnownServer, resolveAccess, resolveServers, type ServerListOptions } from './server-list.ts';

/** Options of every administrative command. */
export type AdminOptions = ServerListOptions & { readonly json?: boolean };

type Result = Readonly<Record<string, unknown>>;

/** Sends an admin request and prints the answer. `show` prints details below the answer's message. */
export async function admin(
  request: AdminRequest,
  options: AdminOptions,
  show: (result: Result) => void = () => {},
): Promise<number> {
  return administer(await resolveServers(options), request, options, show);
}

/** Like {@link admin}, but tries the given servers in order. */
export async function administer(
  servers: readonly KnownServer[],
  request: AdminRequest,
  options: AdminOptions,
  show: (result: Result) => void = () => {},
): Promise<number> {
  const run: AdminWork = async (ask) => {
    printAnswer(await ask(request), options, show);
    return 0;
  };
  return administering(options, run, servers);
}

/** Prints an answer as JSON, or prints its message and then calls `show`. */
export function printAnswer(
  { message, result }: AdminResult,
  { json }: AdminOptions,
  show: (result: Result) => void,
): void {
  if (json === true) print(JSON.stringify({ ok: true, message, ...result }));
  else {
    print(plain(message));
    show(result);
  }
}

/** Sends a request to the first server that accepts it. */
export type Ask = (request: AdminRequest, signal?: AbortSignal) => Promise<AdminResult>;
type AdminWork = (ask: Ask) => Promise<number>;

/** Runs a command that sends requests, and returns its exit code. With `--json` a refusal is printed as JSON. */
export async function administering(
  options: AdminOptions,
  work: AdminWork,
  servers?: readonly KnownServer[],
): Promise<number> {
  const asked = servers ?? (await resolveServers(options));
  const access = await resolveAccess(options);
  return reportingRefusals(options, () => work((request, signal) => askAdmin(asked, access, request, signal)));
}

/** Returns the exit code of `work`. With `--json` a refusal is printed as JSON. */
export async function reportingRefusals(options: AdminOptions, work: () => Promise<number>): Promise<number> {
  try {
    return await work();
  } catch (error) {
    if (options.json !== true || !isLicError(error) || usageErrorCodes.has(error.code)) throw error;
    print(jsonError(error));
    if ((await outputFailure()) !== undefined) throw error;
    return 1;
  }
}
