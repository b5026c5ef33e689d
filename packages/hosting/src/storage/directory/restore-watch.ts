import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type FileSystem, LicError, type Runtime } from '@lic/interfaces';
import * as z from 'zod';
import { readFile, replaceFile, unlessMissing } from './files.ts';
import { layoutOf } from './layout.ts';

// The state names an empty file, the anchor, with its inode and birth time, which no copy keeps. Each start and stop
// replaces the anchor, so a restore in place has to create the old one anew.

const format = 1;
const formatSchema = z.object({ format: z.number() });
const stateSchema = z.object({ anchor: z.string().regex(/^\w+$/), stamp: z.string(), lossNoticedAtMs: z.number() });

/** The state of a backup. It names no anchor, so the directory counts as restored, even if it is only renamed. */
export const stateOfBackup = new TextEncoder().encode(`${JSON.stringify({ format })}\n`);

/** What the anchor says about a directory. */
export type Continuity =
  | { readonly kind: 'new' | 'copy' }
  | { readonly kind: 'original'; readonly lossNoticedAtMs: number };

/** Throws `STORE_VERSION` for the directory of a newer version. A damaged state counts as a copy. */
export async function readContinuity(fileSystem: FileSystem, root: string): Promise<Continuity> {
  const layout = layoutOf(root);
  const bytes = await readFile(fileSystem, layout.state);
  if (bytes === undefined) return { kind: 'new' };
  const json = parseJson(bytes);
  const found = formatSchema.safeParse(json).data?.format ?? format;
  if (found !== format)
    throw new LicError('STORE_VERSION', `${root} has format version ${found}. Start the version of lic that wrote it.`);
  const state = stateSchema.safeParse(json).data;
  if (state === undefined || state.stamp !== (await stampOf(join(layout.anchors, state.anchor))))
    return { kind: 'copy' };
  return { kind: 'original', lossNoticedAtMs: state.lossNoticedAtMs };
}

/** Replaces the anchor, so that all copies made so far are recognized. */
export async function renewAnchor(
  { fileSystem, runtime }: { readonly fileSystem: FileSystem; readonly runtime: Pick<Runtime, 'random'> },
  root: string,
  lossNoticedAtMs: number,
): Promise<void> {
  const layout = layoutOf(root);
  const anchor = Buffer.from(runtime.random(8)).toString('hex');
  const path = join(layout.anchors, anchor);
  await replaceFile(fileSystem, path, new Uint8Array(0));
  const state = { format, anchor, stamp: await stampOf(path), lossNoticedAtMs };
  await replaceFile(fileSystem, layout.state, new TextEncoder().encode(`${JSON.stringify(state)}\n`));
  for (const name of await fileSystem.list(layout.anchors))
    if (name !== anchor) await fileSystem.remove(join(layout.anchors, name));
}

async function stampOf(path: string): Promise<string | undefined> {
  const stats = await unlessMissing(stat(path, { bigint: true }));
  return stats && `${stats.ino} ${stats.birthtimeNs || stats.ctimeNs}`;
}

function parseJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    return undefined;
  }
}
