import { open } from 'node:fs/promises';

/**
 * Reads a UTF-8 file that a server has written. Node 26 hides a `readFile` of a path from `getActiveResourcesInfo`, so
 * a server could not tell that the call hangs, and would wait for it at its exit. Calls on an open file are listed.
 */
export async function readOwnFile(path: string): Promise<string> {
  const file = await open(path);
  try {
    return await file.readFile('utf8');
  } finally {
    await file.close();
  }
}
