import { existsSync } from 'node:fs';
import { parseServers } from '../parse-servers.ts';

/** What a customer's setting names. */
export interface Setting {
  readonly addresses: readonly string[];
  /** License files and directories, as written. */
  readonly paths: readonly string[];
}

const isPath = (piece: string): boolean =>
  !piece.includes('://') && (/^[./]|\\|\/\S/.test(piece) || (/\.lic$/i.test(piece) && existsSync(piece)));

/**
 * Reads a list of servers, license files and directories (docs/reference/local-licenses.md). Throws `ADDRESS_INVALID`.
 *
 * @param source Where the text is from, for the message.
 */
export function parseSetting(text: string, source?: string): Setting {
  const pieces = text
    .replace(/#.*/g, '')
    .split(/[,;\r\n]/)
    .map((piece) => piece.trim().replace(/^"(.*)"$/, '$1'));
  const paths = new Set(pieces.filter(isPath));
  return { addresses: parseServers(pieces.filter((piece) => !paths.has(piece)).join(), source), paths: [...paths] };
}
