import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { homeDirectory } from '../directories.ts';
import { parseServers } from '../parse-servers.ts';

/** The servers and license files that a customer's setting names: the result of {@link parseSetting}. */
export interface Setting {
  /** The servers' addresses, each with its scheme and port. */
  readonly addresses: readonly string[];
  /** The paths of license files and directories, as they were written. */
  readonly paths: readonly string[];
}

/**
 * Parses a list of servers, license files and directories (docs/reference/local-licenses.md).
 *
 * @param text The setting, as the customer has typed it.
 * @param source Where the text is from, for the error message.
 * @param directory The directory of the settings file, in which relative paths are also looked up.
 * @throws `ADDRESS_INVALID` if an entry is neither a path nor a server address.
 */
export function parseSetting(text: string, source?: string, directory?: string): Setting {
  const exists = (piece: string): boolean => existsSync(locate(piece, directory));
  const isPath = (piece: string): boolean =>
    !piece.includes('://') && (/^[./]|\\|\/\S/.test(piece) || (/\.lic$/i.test(piece) && exists(piece)));
  const pieces = text
    .split(/[\r\n]/)
    .flatMap((line) => (isPath(bare(line)) && exists(bare(line)) ? [line] : piecesOf(line, isPath)))
    .map(bare);
  const paths = new Set(pieces.filter(isPath));
  return { addresses: parseServers(pieces.filter((piece) => !paths.has(piece)).join(), source), paths: [...paths] };
}

/** The absolute path that a path of a setting stands for. */
export function locate(path: string, directory = ''): string {
  if (existsSync(path)) return resolve(path);
  const home = /^~[/\\]/.test(path) && homeDirectory();
  return home ? resolve(join(home, path.slice(2))) : resolve(directory, path);
}

const bare = (piece: string): string => piece.trim().replace(/^"(.*)"$/, '$1');

function piecesOf(line: string, isPath: (piece: string) => boolean): readonly string[] {
  const pieces: string[] = [];
  for (let rest = line; rest !== ''; ) {
    const [quoted = '', inside = ''] = /^\s*"([^"]*)"/.exec(rest) ?? [];
    const kept = isPath(inside) ? quoted.length : 0;
    const end = kept + rest.slice(kept).search(/[,;#]|$/);
    pieces.push(rest.slice(0, end));
    rest = rest[end] === '#' ? '' : rest.slice(end + 1);
  }
  return pieces;
}
