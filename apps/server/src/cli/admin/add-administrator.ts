import { rm } from 'node:fs/promises';
import type { AdminResult } from '@lic/client';
import { isRegularFile, writeNew } from '@lic/common/src/keys/key-files.ts';
import { print } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { type AdminOptions, type Ask, administering, printAnswer } from '@lic/common/src/remote/admin.ts';
import { isOutcomeUnknown } from '@lic/common/src/remote/requests.ts';
import { readToken } from '@lic/common/src/remote/server-list.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { AdminRole } from '@lic/core';
import { adminKeyOf, adminNamePattern } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { verbResults } from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { readGivenSecret } from './given-secret.ts';
import { isSameValidity, validityOf } from './validity.ts';

const secretBytes = 32;

/** Options of `lic admin add`. */
export type AddOptions = AdminOptions & {
  readonly role: AdminRole;
  readonly expires?: string;
  /** Where a generated secret is written. Default: it is printed. */
  readonly out?: string;
  /** A file with the secret to use. */
  readonly secretFile?: string;
  readonly renew?: boolean;
};

/** The access that the command asks for. */
interface Access {
  readonly name: string;
  readonly role: AdminRole;
  readonly forMs?: number;
}

/** `lic admin add NAME`. The servers get only the public key that is derived from the secret. */
export function addAdministrator(name: string, options: AddOptions): Promise<number> {
  const { role, expires, out, secretFile, renew, json } = options;
  if (!adminNamePattern.test(name))
    throw usageError(
      `${JSON.stringify(name)} is not a valid administrator name: use letters and digits, optionally separated by . _ - or @.`,
    );
  if (renew === true && (secretFile === undefined || expires === undefined))
    throw usageError('--renew requires --secret-file and --expires.');
  const access = { name, role, ...validityOf(expires) };
  if (secretFile !== undefined) return addWithGivenSecret(access, secretFile, options);
  if (json === true && out === undefined) throw usageError('--json requires -o FILE or --secret-file FILE.');
  if (out !== undefined && isRegularFile(out)) return confirmRepeat(access, out, options);
  return addWithNewSecret(access, options);
}

async function addWithGivenSecret(access: Access, file: string, options: AddOptions): Promise<number> {
  const { publicKey: key } = await adminKeyOf(await readGivenSecret(file));
  return administering(options, async (ask) => {
    const repeat = options.renew === true ? undefined : await answerToRepeat(ask, access, key);
    printAnswer(repeat ?? asChanged(await ask({ verb: 'adminAdd', key, ...access })), options, () => {});
    return 0;
  });
}

/** A file that is left over never becomes valid again by accident: its administrator may have been removed. */
async function confirmRepeat(access: Access, out: string, options: AddOptions): Promise<number> {
  const { publicKey: key } = await adminKeyOf(await readToken(out));
  return administering(options, async (ask) => {
    const repeat = await answerToRepeat(ask, access, key);
    if (repeat === undefined)
      throw usageError(
        `${out} already exists, but does not give ${access.name} this role and expiry, and secrets are never overwritten. ` +
          'For a new secret, choose another path. To give this access to the secret in that file, use --secret-file instead of -o.',
      );
    printAnswer(repeat, options, () => print(`The secret is in ${out}`));
    return 0;
  });
}

/** The secret is discarded only if the request has certainly failed. */
async function addWithNewSecret(access: Access, options: AddOptions): Promise<number> {
  const { name } = access;
  const { out } = options;
  const secret = Buffer.from(runtime.random(secretBytes)).toString('base64url');
  const { publicKey: key } = await adminKeyOf(secret);
  const showSecret = (): void =>
    print(
      out === undefined
        ? `Secret for ${name} (it will not be shown again):\n${secret}`
        : `The secret was saved to ${out}`,
    );
  return administering(options, async (ask) => {
    using interrupted = untilInterrupted();
    // The secret is written first, so that no role is assigned to a secret that is then lost.
    if (out !== undefined) await writeNew(out, `${secret}\n`, 'private');
    const answer = await ask({ verb: 'adminAdd', key, ...access }, interrupted.signal).catch(async (error: unknown) => {
      if (!isOutcomeUnknown(error)) {
        if (out !== undefined) await rm(out, { force: true });
        throw error;
      }
      if (out === undefined) showSecret();
      throw withAdvice(error, name, out);
    });
    printAnswer(asChanged(answer), options, showSecret);
    return 0;
  });
}

/** The answer for an administrator who already has this access with this key, or else undefined. */
async function answerToRepeat(ask: Ask, { name, role, forMs }: Access, key: string): Promise<AdminResult | undefined> {
  const { administrators } = verbResults.admins.parse((await ask({ verb: 'admins' })).result);
  const present = administrators.find((one) => one.name === name && one.key === key && one.role === role);
  if (present === undefined || present.hasEnded === true || !isSameValidity(present, forMs)) return undefined;
  const { until } = present;
  const end = until === undefined ? '' : ` until ${momentText(until)}`;
  const hint = until === undefined ? '' : ' To extend the access, use --secret-file and --renew.';
  return {
    message: `${name} already has the role ${role}${end}. Nothing has changed.${hint}`,
    result: { name, role, until, changed: false },
  };
}

function asChanged({ message, result }: AdminResult): AdminResult {
  return { message, result: { ...result, changed: true } };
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
