import { writeFile } from 'node:fs/promises';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { plain, print, printError, writeOut } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { encodingNotes, type ImportedLicense, importLicense, importOptions } from '@lic/flexnet';
import { errorMessage } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { addSchemaTo } from '@lic/setup/src/schemas/schema-files.ts';
import { readFlexnetFile } from './flexnet-file.ts';

/** Options of `lic import flexnet-options`. */
export interface ImportOptionsOptions {
  /** The policy file to write. Default: standard output. */
  readonly out?: string;
  /** A FlexNet license file, used to expand packages and to find rules that have no effect. */
  readonly license?: string;
  readonly json?: boolean;
}

/** `lic import flexnet-options FILE`: converts a FlexNet options file to a policy, with notes on the differences. */
export async function importFlexnetOptions(file: string, options: ImportOptionsOptions): Promise<number> {
  const license = options.license === undefined ? undefined : await readLicense(options.license);
  const read = await readFlexnetFile(file, fileKinds.flexnetOptions);
  const imported = importOptions(read.text, license);
  if (imported === undefined)
    throw usageError(
      `${file} is not a FlexNet options file: no line begins with an options keyword such as INCLUDE or RESERVE.`,
    );
  const { policy } = imported;
  const notes = [...encodingNotes(read), ...imported.notes];
  if (options.out !== undefined) await writePolicy(options.out, policy);
  if (options.json === true) {
    print(JSON.stringify({ policy, notes }));
    return 0;
  }
  if (options.out === undefined) writeOut(policy);
  for (const { line, keyword, why } of notes) printError(plain(`line ${line}: ${keyword}: ${why}`));
  return 0;
}

async function writePolicy(path: string, policy: string): Promise<void> {
  try {
    await writeFile(path, policy, { mode: 0o640 });
    await addSchemaTo('policy', path);
  } catch (error) {
    throw usageError(`Could not write the policy to ${path}: ${errorMessage(error)}`);
  }
}

async function readLicense(file: string): Promise<ImportedLicense> {
  const { text } = await readFlexnetFile(file, fileKinds.flexnetLicense);
  const license = importLicense(text, { nowMs: runtime.now() });
  if (license !== undefined && license.terms.features.length > 0) return license;
  throw usageError(`${file} is not a FlexNet license file: it contains no licensed features.`);
}
