import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Links } from './notes.ts';

/** Keeps each link in a file of this directory. */
export function linksIn(directory: string): Links {
  mkdirSync(directory, { recursive: true });
  const pathOf = (id: string): string => join(directory, encodeURIComponent(id));
  return {
    get: (id) => (existsSync(pathOf(id)) ? readFileSync(pathOf(id), 'utf8') : undefined),
    set(id, target) {
      // A note is read before it is replaced, so no repeat of an event could repair half a file.
      const draft = `${pathOf(id)}.draft`;
      writeFileSync(draft, target, { flush: true });
      renameSync(draft, pathOf(id));
    },
  };
}
