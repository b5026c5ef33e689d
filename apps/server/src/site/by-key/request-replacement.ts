import { dirname, join } from 'node:path';
import { endpointOf } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';
import type { ServerAnswer, ServerBody } from '@lic/vendor';
import type { IdentityFile } from '../../keys/key-files.ts';
import { plain, print } from '../../output/print.ts';
import { typedCommand } from '../../system/own-command.ts';
import { quoted } from '../../system/shell-words.ts';
import { Questions } from '../setup/questions.ts';
import { unitOf } from '../setup/start-command.ts';
import { checkedRank, type OwnRank, type OwnRankOptions } from './own-rank.ts';
import { type ReplacementOptions, replacedRank, typedList } from './replaced-rank.ts';
import { admitCommand } from './take-over.ts';
import { callVendor, reportingOutages, type VendorRoute } from './vendor-calls.ts';
import { waitFor } from './wait-for.ts';

/** A clerk may take days, and each request takes the customer's lock. */
const pollMs = 2_000;

const singleNote =
  'Once the vendor has accepted, the single server must stop. Its borrows, administrators and policy are lost.';

type Task = VendorRoute & ReplacementOptions & { readonly first: string; readonly dir?: string };

/** A machine that has the key of a license which is issued already. */
export interface Applicant extends Pick<OwnRankOptions, 'others' | 'clockOffsetMs'> {
  /** The addresses of the license's servers, by rank. */
  readonly licensed: readonly string[];
  readonly identity: IdentityFile;
  sign(call: 'register' | 'replace', ownRank: OwnRank): Promise<ServerBody<'register'>>;
}

/**
 * Gets an issued license. Unless that names this machine, or if a single server shall become three, it leaves a request
 * with the vendor, and waits for a clerk. Throws `NEEDS_CLERK` if the clerk declines, or the service is too old.
 */
export async function obtainIssued(task: Task, applicant: Applicant) {
  const { licensed, identity, sign } = applicant;
  const typed = typedList(task.servers, licensed);
  const isGrowth = licensed.length === 1 && typed.length > 1;
  // For a server of the license, only the identity key decides.
  const anyRank = { servers: licensed.slice(0, 1), rank: 1 };
  const named = isGrowth
    ? undefined
    : await answerTo(task, 'register', await sign('register', anyRank)).catch(unless('NEEDS_CLERK'));
  if (named !== undefined)
    return (await answerTo(task, 'replace', await sign('replace', anyRank)).catch(unless('NOT_FOUND'))) ?? named;

  const wanted = isGrowth ? { servers: typed.join(), as: task.as } : await replacement(task, licensed);
  const ownRank = await checkedRank({ ...applicant, ...wanted, runningKey: identity.publicKey });
  if (licensed.length === 1) print(singleNote);
  print(plain(`This machine has the identity key ${identity.publicKey}`));
  const issued = await answerTo(task, 'replace', await sign('replace', ownRank)).catch(unless('NOT_FOUND'));
  if (issued !== undefined) return issued;
  throw new LicError('NEEDS_CLERK', adviceByMail(task, applicant, ownRank));
}

async function replacement(task: Task, licensed: readonly string[]) {
  using questions = new Questions(process.stdin);
  const { servers, rank } = await replacedRank(task, licensed, questions);
  return { servers: servers.join(), as: servers[rank - 1] };
}

const unless =
  (code: 'NEEDS_CLERK' | 'NOT_FOUND') =>
  (error: unknown): undefined => {
    if (!isLicError(error, code)) throw error;
  };

function answerTo(route: VendorRoute, call: 'register' | 'replace', body: ServerBody<'register'>) {
  return waitFor(pollMs, () =>
    reportingOutages(async () => {
      const { issued, former, message }: ServerAnswer<'replace'> = await callVendor(route, call, body);
      return issued === undefined ? message : { ...issued, isFirst: false, former, key: body.identity };
    }),
  );
}

/** A service up to 0.5.0 takes no requests. */
function adviceByMail({ first, dir }: Task, { licensed, identity }: Applicant, { servers, rank }: OwnRank): string {
  const directory = dirname(identity.path);
  const words = ['--identity', directory, '--address', servers[rank - 1] ?? '', '-o', join(directory, 'request.json')];
  const account = dir === undefined && unitOf(first) !== undefined ? 'sudo -u lic ' : '';
  const isGrowth = servers.length > licensed.length;
  const wish = isGrowth ? `is number ${rank} of a new triad` : `replaces ${endpointOf(licensed[rank - 1] ?? '')}`;
  return [
    "The vendor's service is too old to take this request. Write it into a file:",
    `  ${account}${typedCommand()} request ${words.map(quoted).join(' ')}`,
    `Send that file, and tell the vendor that this machine ${wish}. Once the vendor has issued the license,`,
    ...(licensed.length === 1
      ? ['stop the single server. If that is on this machine, move all its files but identity.key away,']
      : ['confirm it on one of the other servers:', `  ${admitCommand(identity.publicKey, dir)}`]),
    `and repeat this command with --servers ${servers.map(endpointOf).join()} as its list.`,
  ].join('\n');
}
