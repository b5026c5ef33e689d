import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type FileSystem, LicError, type Runtime } from '@lic/interfaces';
import * as z from 'zod';
import { copyRecordSchema, type PlaceState } from '../copy/storage-place.ts';
import { readFile, replaceFile, unlessMissing } from './files.ts';
import { layoutOf } from './layout.ts';

// The state names an empty file, the anchor, with its inode and birth time, which no copy keeps. Each start and stop
// replaces the anchor, so a restore in place has to create the old one anew.

const format = 1;
const formatSchema = z.object({ format: z.number() });
const stateSchema = z.object({ anchor: z.string().regex(/^\w+$/), stamp: z.string(), lossNoticedAtMs: z.number() });
const closedSchema = z.object({ kind: z.enum(['unfinished', 'retired']), copy: copyRecordSchema });

interface AnchorParts {
  readonly fileSystem: FileSystem;
  readonly runtime: Pick<Runtime, 'random'>;
}

/**
 * Undefined for a new directory. One that is a copy, or whose state is damaged, has no `lossNoticedAtMs`. Throws
 * `STORE_VERSION` for the directory of a newer version.
 */
export async function readPlaceState(fileSystem: FileSystem, root: string): Promise<PlaceState | undefined> {
  const layout = layoutOf(root);
  const bytes = await readFile(fileSystem, layout.state);
  if (bytes === undefined) return undefined;
  const json = parseJson(bytes);
  const found = formatSchema.safeParse(json).data?.format ?? format;
  if (found !== format)
    throw new LicError('STORE_VERSION', `${root} has format version ${found}. Use the version of lic that wrote it.`);
  const closed = closedSchema.safeParse(json).data;
  if (closed !== undefined) return closed;
  const state = stateSchema.safeParse(json).data;
  if (state === undefined || state.stamp !== (await stampOf(join(layout.anchors, state.anchor))))
    return { kind: 'live' };
  return { kind: 'live', lossNoticedAtMs: state.lossNoticedAtMs };
}

/** Replaces the state durably. That of a backup names no anchor, so it counts as restored even if it is only renamed. */
export function writePlaceState(parts: AnchorParts, root: string, state: PlaceState): Promise<void> {
  if (state.kind !== 'live') return writeState(parts.fileSystem, root, state);
  if (state.lossNoticedAtMs === undefined) return writeState(parts.fileSystem, root, {});
  return renewAnchor(parts, root, state.lossNoticedAtMs);
}

/** Replaces the anchor, so that all copies made so far are recognized. */
export async function renewAnchor(
  { fileSystem, runtime }: AnchorParts,
  root: string,
  lossNoticedAtMs: number,
): Promise<void> {
  const layout = layoutOf(root);
  const anchor = Buffer.from(runtime.random(8)).toString('hex');
  const path = join(layout.anchors, anchor);
  await replaceFile(fileSystem, path, new Uint8Array(0));
  await writeState(fileSystem, root, { anchor, stamp: await stampOf(path), lossNoticedAtMs });
  for (const name of await fileSystem.list(layout.anchors))
    if (name !== anchor) await fileSystem.remove(join(layout.anchors, name));
}

function writeState(fileSystem: FileSystem, root: string, state: object): Promise<void> {
  const text = `${JSON.stringify({ format, ...state })}\n`;
  return replaceFile(fileSystem, layoutOf(root).state, new TextEncoder().encode(text));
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
