import { plain, printError } from '@lic/common/src/output/print.ts';
import type { Ask } from '@lic/common/src/remote/admin.ts';
import type { AskUsers } from '@lic/http-api/internal/users';
import { isLicError, LicError } from '@lic/interfaces';
import type { VerbResult } from '@lic/protocol/internal/api';
import { plural } from '@lic/runtime/internal/text';

/** Gives the results of the verbs for personal keys their types. */
export function askingUsers(ask: Ask, signal?: AbortSignal): AskUsers {
  return async (request) => (await ask(request, signal)).result as VerbResult<(typeof request)['verb']>;
}

/** The same error, with sentences that say how far the command has come. */
export function withProgress(error: unknown, sentences: readonly string[], facts: object): unknown {
  if (!isLicError(error)) return error;
  const details = { ...error.details, ...facts };
  return new LicError(error.code, [error.message, ...sentences].join(' '), { cause: error, details });
}

export function keysText(count: number): string {
  return plural(count, 'personal key');
}

export function warn(sentence: string): void {
  printError(`Warning: ${plain(sentence)}`);
}

/** Without this warning, an administrator would believe that a removal has locked somebody out. */
export function warnOfLicenseKey({ isRequired }: { readonly isRequired: boolean }): void {
  if (!isRequired)
    warn('The license key can still check out seats under any name. To prevent that, run: lic user require on');
}
