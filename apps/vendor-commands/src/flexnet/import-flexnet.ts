import { extname } from 'node:path';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { plain, print, printError, style } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { Terms } from '@lic/core';
import type { ImportedLicense, ImportNote } from '@lic/flexnet';
import { encodingNotes, groupNotes, importLicense } from '@lic/flexnet';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { pluralForm } from '@lic/runtime/internal/text';
import { addSchemaTo } from '@lic/setup/src/schemas/schema-files.ts';
import { readFlexnetFile } from './flexnet-file.ts';

/**
 * `lic import flexnet FILE… [-o TERMS]`: converts FlexNet license files to terms, and lists everything that has no
 * counterpart.
 */
export async function importFlexnet(
  paths: readonly string[],
  options: { readonly out?: string; readonly json?: boolean },
): Promise<number> {
  const { terms, moreTerms, notes } = await importFiles(paths);
  if (terms.features.length === 0) {
    printNotes(notes);
    throw usageError(`No licensed features were found in ${paths.join(', ')}, so there are no terms to write.`);
  }
  if (moreTerms.length > 0 && options.out === undefined && options.json !== true)
    throw usageError(
      `These seats need ${moreTerms.length + 1} licenses, whose terms can't be printed as one file. Use -o FILE to write a terms file for each license, or --json to print them all.`,
    );
  const files = options.out === undefined ? [] : await writeTerms(options.out, [terms, ...moreTerms]);
  if (options.json === true) {
    print(JSON.stringify({ terms, ...(moreTerms.length === 0 ? {} : { moreTerms }), notes }));
    return 0;
  }
  if (options.out === undefined) print(JSON.stringify(terms, null, 2));
  for (const [i, path] of files.entries())
    print(
      `Wrote ${path}. Fill in the missing fields, then run: lic sign ${path} -k vendor.key -o ${numbered('acme.lic', i)}`,
    );
  if (files.length > 0)
    print("To sell license keys instead of files, add the imported features to your office's product catalog.");
  printError(
    'FlexNet versions are decimal numbers. A release must request 6.15 as 6.1.5, so that it stays older than 6.3.',
  );
  if ([terms, ...moreTerms].some(({ features }) => features.some((one) => one.expiresAt ?? one.startsAt)))
    printError(
      'Dates are in UTC. A feature starts at 00:00 UTC on its first day, and expires at 24:00 UTC on its last day.',
    );
  printNotes(notes);
  return 0;
}

/** Imports files together. Notes name their file only if there are several. */
async function importFiles(paths: readonly string[]): Promise<ImportedLicense> {
  const files = await Promise.all(
    paths.map(async (name) => ({ name, ...(await readFlexnetFile(name, fileKinds.flexnetLicense)) })),
  );
  const options = { nowMs: runtime.now() };
  // Each file is tried alone, so that a wrong one does not pass as comments of the others.
  const alone = files.map((file) => {
    const imported = importLicense(file.text, options);
    if (imported === undefined) throw notFlexnet(file.name);
    return { ...imported, notes: [...encodingNotes(file), ...imported.notes] };
  });
  const [only, second] = alone;
  if (only !== undefined && second === undefined) return only;
  const together = importLicense(files, options);
  if (together === undefined) throw notFlexnet(paths.join(', '));
  const onEncodings = files.flatMap((file) => encodingNotes(file).map((note) => ({ file: file.name, ...note })));
  return { ...together, notes: [...onEncodings, ...together.notes] };
}

function notFlexnet(path: string): Error {
  return usageError(
    `${path} is not a FlexNet license file: no line begins with SERVER, VENDOR, FEATURE, INCREMENT, PACKAGE or UPGRADE. For an options file use lic import flexnet-options.`,
  );
}

/** Writes the terms to `terms.json`, `terms-2.json` and so on. */
async function writeTerms(path: string, all: readonly Terms[]): Promise<readonly string[]> {
  const files: string[] = [];
  for (const [i, terms] of all.entries()) {
    const file = numbered(path, i);
    await replaceFile(file, `${JSON.stringify(terms, null, 2)}\n`).catch((error: unknown) => {
      throw new LicError(errorCode(error), `Could not write the terms file ${file}: ${errorMessage(error)}`);
    });
    await addSchemaTo('terms', file);
    files.push(file);
  }
  return files;
}

/** The name of one of several files, by its index: `terms.json`, `terms-2.json` and so on. */
function numbered(path: string, index: number): string {
  const ending = extname(path);
  return index === 0 ? path : `${path.slice(0, path.length - ending.length)}-${index + 1}${ending}`;
}

/** Notes that apply to many lines are printed once, with the line numbers. */
function printNotes(notes: readonly ImportNote[]): void {
  if (notes.length > 0) printError(style('bold', 'Please check these lines:', process.stderr));
  for (const { file, keyword, why, lines } of groupNotes(notes)) {
    const ofFile = file === undefined ? '' : ` of ${file}`;
    printError(plain(`  ${pluralForm(lines.length, 'line')} ${spans(lines)}${ofFile}  ${keyword}: ${why}`));
  }
}

/** The maximum number of line ranges in a printed note. Further lines are only counted; `--json` lists all. */
const spansMax = 20;

/** Formats line numbers: `4, 5, 7 to 90`. */
function spans(lines: readonly number[]): string {
  const found: { first: number; last: number }[] = [];
  for (const line of lines) {
    const before = found.at(-1);
    if (before !== undefined && line === before.last + 1) before.last = line;
    else found.push({ first: line, last: line });
  }
  const texts = found
    .slice(0, spansMax)
    .map(({ first, last }) => (first === last ? `${first}` : `${first}${last === first + 1 ? ',' : ' to'} ${last}`));
  const others = found.slice(spansMax).reduce((sum, { first, last }) => sum + last - first + 1, 0);
  return `${texts.join(', ')}${others === 0 ? '' : ` and ${others} more`}`;
}
