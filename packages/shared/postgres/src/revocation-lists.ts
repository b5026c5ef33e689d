import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { errorCode, isLicError } from '@lic/interfaces';
import { readTlsFile, unusableFile } from './tls-files.ts';

/** Where the certificate revocation lists are: libpq's `sslcrl` and `sslcrldir`. */
export interface RevocationSources {
  readonly file?: string | undefined;
  readonly directory?: string | undefined;
}

const listPattern = /-----BEGIN X509 CRL-----[^-]*-----END X509 CRL-----/g;

/** The name that `openssl rehash` gives to a list. libpq reads no other file of a directory. */
const hashedName = /^[\da-f]{8}\.r\d+$/;

/**
 * The certificate revocation lists that a server's certificate is checked against. As in libpq, they are read for each
 * connection, because a list expires within days, and a service runs for months.
 */
export class RevocationLists {
  readonly #sources: RevocationSources;
  #lists: string[];

  /** Throws `USAGE` if a source is missing or has no list. libpq would then check nothing, without a word. */
  constructor(sources: RevocationSources) {
    this.#sources = sources;
    this.#lists = readLists(sources);
  }

  /** Each list in PEM. The array stays the same while the files do, so that the driver keeps its TLS context. */
  current(): string[] {
    try {
      const lists = readLists(this.#sources);
      if (!isDeepStrictEqual(lists, this.#lists)) this.#lists = lists;
    } catch (error) {
      // Somebody may be replacing a file. The last lists apply until they expire, and then connections fail.
      if (!isLicError(error, 'USAGE')) throw error;
    }
    return this.#lists;
  }
}

function readLists({ file, directory }: RevocationSources): string[] {
  const lists: string[] = [];
  if (file !== undefined) lists.push(...listsInFile('sslcrl', file));
  if (directory !== undefined) lists.push(...filesIn(directory).flatMap((path) => listsInFile('sslcrldir', path)));
  return lists;
}

/** Splits a file into its lists, because Node.js reads only the first list of a text. */
function listsInFile(parameter: 'sslcrl' | 'sslcrldir', path: string): string[] {
  const lists = readTlsFile(parameter, path).toString().match(listPattern);
  if (lists === null || !areValid(lists)) throw unusableFile(parameter, path, 'is not a PEM revocation list');
  return lists;
}

function areValid(lists: string[]): boolean {
  try {
    // Without `ca`, Node.js would load all of its own authorities for this test.
    createSecureContext({ ca: [], crl: lists });
    return true;
  } catch {
    return false;
  }
}

function filesIn(directory: string): string[] {
  let names: string[];
  try {
    names = readdirSync(directory).filter((name) => hashedName.test(name));
  } catch (error) {
    throw unusableFile('sslcrldir', directory, `can't be read: ${errorCode(error)}`);
  }
  if (names.length === 0) {
    throw unusableFile('sslcrldir', directory, 'contains no revocation list processed by openssl rehash');
  }
  return names.map((name) => join(directory, name));
}
