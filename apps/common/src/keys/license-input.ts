import { joinLicenses, parseJson } from '@lic/core';
import { licenseLimits } from '@lic/core/internal';
import { yamlProblem } from '@lic/core/internal/yaml';
import { isLicError, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { fileKinds } from '../files/file-kinds.ts';
import { parseYaml } from '../files/parse-yaml.ts';
import { readLicenseText, readText } from '../files/read-file.ts';

/** The licenses in these files as one text. Throws a usage error for a file that can't be read. */
export async function readLicenses(files: readonly string[]): Promise<string> {
  return joinLicenses(await Promise.all(files.map(readLicenseFile)));
}

/** Reads a file of licenses. Throws `LICENSE_INVALID`, and names the maker, if it belongs to another license manager. */
export async function readLicenseFile(path: string): Promise<string> {
  const text = await readLicenseText(path);
  const why = text.trimStart().startsWith('{') ? undefined : await whyForeign(text);
  if (why !== undefined) throw new LicError('LICENSE_INVALID', `${path} is ${why}`);
  return text;
}

async function whyForeign(text: string): Promise<string | undefined> {
  const { importLicense, otherMakerOf } = await import('@lic/flexnet');
  const other = otherMakerOf(text);
  if (other !== undefined) return `${other.kind}, which lic can't use. Ask the vendor for a lic license.`;
  return (
    importLicense(text) &&
    'a FlexNet license file. Its vendor can convert it with "lic import flexnet", and sign the result.'
  );
}

/**
 * Reads terms in JSON or YAML, whatever the file's name. YAML is returned as a value. JSON is returned as text, so that
 * the caller parses it strictly; so is invalid text that begins like JSON.
 */
export async function readTermsFile(path: string): Promise<unknown> {
  const text = await readText(path, fileKinds.terms);
  const isBraced = text.trimStart().startsWith('{');
  if (isBraced && isJson(text)) return text;
  try {
    return parseYaml(text);
  } catch (error) {
    if (isBraced && !isLicError(error, 'NUMBER_AMBIGUOUS')) return text;
    throw new LicError('LICENSE_INVALID', `The terms file ${path} ${yamlProblem(error)}`, { cause: error });
  }
}

function isJson(text: string): boolean {
  try {
    parseJson(text, { ...licenseLimits, isHandWritten: true });
    return true;
  } catch {
    return false;
  }
}

/** A random license id. */
export function generateLicenseId(): string {
  return `lic-${Buffer.from(runtime.random(6)).toString('hex')}`;
}

/** The current time, to the second. */
export function issuedNow(): string {
  return `${new Date(runtime.now()).toISOString().slice(0, 19)}Z`;
}
