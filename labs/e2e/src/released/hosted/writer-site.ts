import { keyIdOf } from '@lic/core';
import { askHttp } from '@lic/support/http-client';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';
import { activationOf } from '../sales.ts';
import type { HostedSale } from './hosted-sample.ts';

/** So many checkouts and checkins make a hosted server replace the beginning of its log by a snapshot. */
export const roundsUntilSnapshot = 32;

/** A vendor with an office service, and its commands on one machine. */
export interface Site {
  readonly scratch: TemporaryDirectory;
  readonly url: string;
  readonly vendorKey: string;
  readonly run: Run;
}

/** Runs a command that must succeed, and resolves to its output. */
export type Run = (args: readonly string[], variables?: Readonly<Record<string, string>>) => Promise<string>;

/** Posts a request that must succeed to the office's service, and resolves to the answer. */
export async function post({ url }: Site, path: string, body: object, token?: string) {
  const answer = await askHttp(url + path, { body, headers: { connection: 'close' }, ...(token && { token }) });
  if (answer.status !== 200) throw new Error(`${path}: ${JSON.stringify(answer.body)}`);
  return answer.body;
}

/** Activates the machine `desk`, and resolves to its access if the key is for hosted seats. */
export async function accessOf(site: Site, key: string): Promise<HostedSale['access']> {
  const body = { ...activationOf(key, 'desk', keyIdOf(site.vendorKey)), hosted: true };
  return (await post(site, '/v1/activate', body)).access;
}

/** The key in the output of `lic user add`. */
export const personalKeyIn = (output: string): string => String(/lic-user-\S+/.exec(output));
