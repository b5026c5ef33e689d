import { existsSync } from 'node:fs';
import { dirname } from 'node:path';

/** An absolute path itself, or else its nearest parent that exists. */
export function nearestExisting(path: string): string {
  return existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path));
}
