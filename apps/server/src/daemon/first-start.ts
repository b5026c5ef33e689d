// `lic setup` can't pass `--new` to a service, and a unit that saved it would skip the wait after a wiped disk too
// (guarantee M1 Forming). So it leaves a note in the data directory, which counts for one start and only briefly.
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';

/** How long a service may take to start. */
export const startMsMax = 60_000;

const notePath = (data: string): string => join(data, 'first-start');

/** Declares that no client holds a seat, to the server that starts next in this data directory. */
export async function declareFirstStart(data: string, nowMs: number): Promise<void> {
  await makeDirectory(data);
  await writeFile(notePath(data), String(nowMs));
}

/** Removes the declaration, and returns whether it was valid. */
export async function takeFirstStart(data: string, nowMs: number): Promise<boolean> {
  try {
    const ageMs = nowMs - Number(await readFile(notePath(data), 'utf8'));
    await rm(notePath(data));
    return ageMs >= 0 && ageMs <= startMsMax;
  } catch {
    return false;
  }
}
