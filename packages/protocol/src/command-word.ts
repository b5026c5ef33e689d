/**
 * A name as one word of an advised command. The reader's shell is unknown, so double quotes are preferred: POSIX shells
 * and those of Windows all know them.
 */
export function commandWord(name: string): string {
  if (/^[\p{L}\p{N}_./:@+-]+$/u.test(name)) return name;
  return /["$`\\!]/.test(name) ? `'${name.replaceAll("'", "'\\''")}'` : `"${name}"`;
}
