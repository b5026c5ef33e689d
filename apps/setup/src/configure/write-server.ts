import { existsSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeConfig } from '@lic/common/src/config/private-config.ts';
import { parseServerConfig } from '@lic/common/src/config/server-config.ts';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { readPrivateKey } from '@lic/common/src/keys/key-files.ts';
import { readLicenses } from '@lic/common/src/keys/license-input.ts';
import { print, printError } from '@lic/common/src/output/print.ts';
import { prepareDirectory } from '@lic/common/src/system/services/standard-place.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { errorMessage } from '@lic/interfaces';
import { checkServer } from '@lic/server/src/check/check-server.ts';
import { type Finding, hasErrors, printFindings } from '@lic/server/src/check/finding.ts';
import { writeSchemaFor } from '../schemas/schema-files.ts';
import { licenseName } from './draft-config.ts';

/** The texts of a new server's files. */
export interface ServerFiles {
  /** The path of the configuration. The license is written beside it. */
  readonly config: string;
  readonly yaml: string;
  readonly licenseText: string;
  /** An earlier run has written the files, so they stay as they are. */
  readonly isRepeat?: boolean;
  /** A key to check, and to copy to the configuration's `identity`. */
  readonly identityFrom?: string;
}

interface WriteOptions {
  readonly force?: boolean;
  readonly json?: boolean;
  /** What to do after a failed check. */
  readonly advice?: string;
}

interface Written {
  readonly license: string;
  readonly findings: readonly Finding[];
  readonly changed: boolean;
}

const forceAdvice = 'Fix the errors, or use --force to write the configuration anyway.';

/** Checks a new server's files and shows the findings. Writes the files, or else resolves to undefined. */
export async function checkAndWrite(
  { config, yaml, licenseText, isRepeat, identityFrom }: ServerFiles,
  { force = false, json = false, advice = forceAdvice }: WriteOptions,
): Promise<Written | undefined> {
  const license = join(dirname(config), licenseName);
  if (isRepeat === true) return { license, findings: [], changed: false };
  if (!force && existsSync(license) && (await readLicenses([license])).trim() !== licenseText.trim())
    throw usageError(`${license} contains a different license. Move it away, or replace it with --force.`);

  const parsed = parseServerConfig(yaml, config);
  const findings = await checkServer({ ...parsed, identity: identityFrom ?? parsed.identity }, { licenseText });
  if (!json) printFindings(findings);
  if (hasErrors(findings) && !force) {
    const message = `Nothing was written. ${advice}`;
    if (json) print(JSON.stringify({ ok: false, code: 'CONFIG_INVALID', message, findings }));
    printError(`\n${message}`);
    return undefined;
  }
  prepareDirectory(dirname(config));
  const changed = !(await hasText(config, yaml)) || !(await hasText(license, licenseText));
  await write(license, async () => {
    await replaceFile(license, licenseText, statSync(license, { throwIfNoEntry: false })?.mode);
    await services.keepReadable(license);
  });
  if (identityFrom !== undefined) {
    const { privateKeyPem } = await readPrivateKey(identityFrom);
    await write(parsed.identity, () => replaceFile(parsed.identity, privateKeyPem, 'private'));
  }
  await writeSchemaFor('config', config);
  await write(config, () => writeConfig(config, yaml));
  return { license, findings, changed };
}

async function hasText(path: string, text: string): Promise<boolean> {
  return (await readFile(path, 'utf8').catch(() => undefined)) === text;
}

async function write(path: string, replace: () => Promise<void>): Promise<void> {
  try {
    await makeDirectory(dirname(path));
    await replace();
  } catch (error) {
    throw usageError(`${path} can't be written: ${errorMessage(error)}`);
  }
}
