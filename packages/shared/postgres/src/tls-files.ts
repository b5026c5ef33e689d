import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { errorCode, LicError } from '@lic/interfaces';
import { looksLikeSecret, redactedPath, redactedPathAdvice } from '@lic/runtime/internal/files';
import { whyNoPem } from '@lic/runtime/internal/pem';
import type { ParameterName } from './parameters.ts';

/** The path of a file that libpq reads by default, such as `root.crt`. Undefined if the user has none. */
export function findDefaultFile(name: string): string | undefined {
  const paths = [join(homedir(), '.postgresql', name)];
  const applicationData = process.env['APPDATA'];
  if (process.platform === 'win32' && applicationData) paths.unshift(join(applicationData, 'postgresql', name));
  return paths.find((path) => existsSync(path));
}

/** Reads the file that a parameter names. Throws `USAGE`. */
export function readTlsFile(parameter: ParameterName, path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw unusableFile(parameter, path, `can't be read: ${errorCode(error)}`);
  }
}

/** Reads certificates or a key. Throws `USAGE`, also for a format that must be converted. */
export function readPemFile(parameter: ParameterName, path: string): Buffer {
  const bytes = readTlsFile(parameter, path);
  const why = whyNoPem(bytes);
  if (why !== undefined) throw unusableFile(parameter, path, `can't be read: ${why}`);
  return bytes;
}

/** The error for a file or directory that a parameter names. */
export function unusableFile(parameter: ParameterName, path: string, problem: string): LicError {
  const shownPath = parameter === 'sslkey' || looksLikeSecret(path) ? redactedPath(path) : path;
  const message = `The database's ${parameter}, ${shownPath}, ${problem}.`;
  return new LicError('USAGE', shownPath === path ? message : `${message} ${redactedPathAdvice}`);
}
