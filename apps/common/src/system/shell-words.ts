import { relative } from 'node:path';

/** A path for a shell command: relative if it is inside the working directory, and quoted if necessary. */
export function typed(path: string): string {
  try {
    const near = relative(process.cwd(), path);
    return quoted(near.startsWith('..') || near === '' ? path : near);
  } catch {
    // The working directory was deleted.
    return quoted(path);
  }
}

/** A word for a shell, quoted if necessary. */
export function quoted(word: string): string {
  // cmd.exe knows only double quotes, and no path can contain one.
  if (process.platform === 'win32') return /^[\w./:\\+-]+$/.test(word) ? word : `"${word}"`;
  return /^[\w./:@%+,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
