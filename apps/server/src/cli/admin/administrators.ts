import { rm } from 'node:fs/promises';
import type { AdminRole } from '@lic/core';
import { adminKeyOf, adminNamePattern } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { protocolLimits } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { parseDurationMs } from '../../config/duration.ts';
import { writeNew } from '../../keys/key-files.ts';
import { plain, print, printTable, style } from '../../output/print.ts';
import { momentText } from '../../output/readable.ts';
import { isOutcomeUnknown } from '../../remote/requests.ts';
import { untilInterrupted } from '../../system/interrupted.ts';
import { quoted } from '../../system/shell-words.ts';
import { usageError } from '../../system/usage-error.ts';
import { type AdminOptions, admin, administering, printAnswer } from './admin.ts';

const secretBytes = 32;

/** Options of `lic admin add`. */
export type AddOptions = AdminOptions & {
  readonly role: AdminRole;
  readonly expires?: string;
  /** Where the secret is written. Default: it is printed. */
  readonly out?: string;
};

/**
 * `lic admin add NAME`: generates a secret, and sends the servers only the public key derived from it. The secret is
 * discarded only if the request has certainly failed.
 */
export async function addAdministrator(name: string, { role, expires, out, ...options }: AddOptions): Promise<number> {
  if (!adminNamePattern.test(name))
    throw usageError(
      `${JSON.stringify(name)} is not a valid administrator name: use letters and digits, optionally separated by . _ - or @.`,
    );
  if (options.json === true && out === undefined) throw usageError('--json requires -o FILE for the secret.');
  const validity = validityOf(expires);
  const secret = Buffer.from(runtime.random(secretBytes)).toString('base64url');
  const { publicKey: key } = await adminKeyOf(secret);
  const request = { verb: 'adminAdd' as const, name, key, role, ...validity };
  const showSecret = (): void =>
    print(
      out === undefined
        ? `Secret for ${name} (it will not be shown again):\n${secret}`
        : `The secret was saved to ${out}`,
    );
  return administering(options, async (ask) => {
    using interrupted = untilInterrupted();
    // The secret is written first, so that no role is assigned to a secret that is then lost.
    if (out !== undefined) await writeNew(out, `${secret}\n`, 0o600);
    const answer = await ask(request, interrupted.signal).catch(async (error: unknown) => {
      if (!isOutcomeUnknown(error)) {
        if (out !== undefined) await rm(out, { force: true });
        throw error;
      }
      if (out === undefined) showSecret();
      throw withAdvice(error, name, out);
    });
    printAnswer(answer, options, showSecret);
    return 0;
  });
}

/** The field of a request for the option `--expires`. */
export function validityOf(expires: string | undefined): { readonly forMs?: number } {
  if (expires === undefined) return {};
  const forMs = parseDurationMs(expires);
  if (forMs === undefined || forMs < 1 || forMs > protocolLimits.rightMsMax)
    throw usageError(
      `--expires must be a duration of at most ten years, such as 90d or 12h, not ${JSON.stringify(expires)}.`,
    );
  return { forMs };
}

/**
 * Adds advice on how to find out whether the new secret is valid. If it is, it has replaced any earlier secret for this
 * name.
 */
function withAdvice(error: LicError, name: string, out: string | undefined): LicError {
  const advice = [
    out === undefined ? 'Save the new secret above in a file.' : `Keep the new secret, which is in ${out}.`,
    `Once the servers have a quorum, run \`lic admin list --token-file ${out === undefined ? 'FILE' : quoted(out)}\`.`,
    `If that command succeeds, the new secret is valid and has replaced any previous secret for ${name}.`,
    'If that command rejects the secret, nothing has changed: delete the secret file and rerun `lic admin add`.',
  ];
  const details = { ...error.details, ...(out === undefined ? {} : { secretFile: out }) };
  return new LicError(error.code, [error.message, ...advice].join(' '), { cause: error, details });
}

interface AdministratorFacts {
  readonly name: string;
  readonly role: string;
  readonly until?: string;
  readonly hasEnded?: boolean;
}

/** `lic admin list`. */
export function listAdministrators(options: AdminOptions): Promise<number> {
  return admin({ verb: 'admins' }, options, ({ administrators, signIns }) => {
    printRoles('NAME', administrators);
    printRoles('SIGNED IN', signIns);
  });
}

function printRoles(title: string, rows: unknown): void {
  if (!Array.isArray(rows) || rows.length === 0) return;
  print('');
  printTable(
    [title, 'ROLE', 'UNTIL'],
    (rows as AdministratorFacts[]).map(({ name, role, until, hasEnded }) => {
      const end = until === undefined ? '-' : momentText(until);
      return [plain(name), plain(role), hasEnded === true ? style('yellow', `expired ${end}`) : end];
    }),
  );
}
