import { existsSync } from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { asInvoker } from '@lic/common/src/system/as-owner.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { type License, parseLicense, splitLicenses } from '@lic/core';
import { errorCode, errorMessage, isLicError, LicError } from '@lic/interfaces';
import { assertKeepsFilesPrivate, type FileAccess, protectSecret } from '@lic/runtime/internal/files';
import { plain } from '@lic/runtime/internal/text';

const beginnings = {
  license: /^\s*\{\s*"lic":/,
  request: /^\s*\{\s*"licRequest":/,
  statement: /^\s*\{\s*"licStatement":/,
  customers: /^customer,licensee,.*,has_servers\r?\n/,
};

/** Throws unless the path is free or has a file of this kind, so that no key, catalog or journal is overwritten. */
export async function checkOutput(path: string, kind: keyof typeof beginnings): Promise<void> {
  if (!existsSync(dirname(path))) throw usageError(`${path} can't be written: the directory does not exist.`);
  if (!existsSync(path)) return;
  const text = await asInvoker(() => readText(path, fileKinds[kind]));
  if (text !== '' && !beginnings[kind].test(text))
    throw usageError(
      `${path} exists and is not a ${kind === 'customers' ? 'previous export' : kind}. Choose another path.`,
    );
}

/** Whose license file is written. */
export interface LicenseOutput {
  readonly office: string;
  readonly customer: string;
  /** Ids of the customer's licenses that were signed outside the office. */
  readonly supersedes?: readonly string[] | undefined;
  /** Allows replacing the file of somebody else. */
  readonly yes?: boolean | undefined;
}

/** As {@link checkOutput}. It also protects the office's own files, and those of other customers. */
export async function checkLicenseOutput(
  path: string,
  { office, customer, supersedes = [], yes }: LicenseOutput,
): Promise<void> {
  await checkOutput(path, 'license');
  if (resolve(path).startsWith(resolve(office, 'licenses') + sep))
    throw usageError(`${path} is one of the office's own license files. Choose another path.`);
  if (yes === true || !existsSync(path)) return;
  const other = licensesIn(await asInvoker(() => readText(path, fileKinds.license))).find(
    ({ id }) => id.replace(/-(?:\d{4,}(?:\.\d+)?|m[\da-f]{12})$/, '') !== customer && !supersedes.includes(id),
  );
  if (other === undefined) return;
  throw usageError(
    plain(
      `${path} contains the license ${other.id} of ${other.licensee}, not a license of ${customer}. Choose another path, or overwrite it with --yes.`,
    ),
  );
}

/** A damaged file has none that would be lost. */
function licensesIn(text: string): License[] {
  try {
    return splitLicenses(text).map((one) => parseLicense(one));
  } catch (error) {
    if (isLicError(error, 'LICENSE_INVALID')) return [];
    throw error;
  }
}

/** Writes the file that `--out` names. Throws `SECRET_PATH_UNSAFE` for a private file that others could get. */
export async function writeOutput(path: string, text: string, mode?: FileAccess): Promise<void> {
  if (mode === 'private') {
    await asInvoker(() => assertKeepsFilesPrivate(dirname(path)));
    await asInvoker(() => protectSecret(path));
  }
  await asInvoker(() => replaceFile(path, text, mode)).catch((cause: unknown) => {
    throw new LicError(errorCode(cause), `${path} can't be written: ${errorMessage(cause)}`, { cause });
  });
}
