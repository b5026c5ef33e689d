import { inWords, schemaProblems } from '@lic/core/internal';
import { errorMessage, LicError, type LogStore, type Runtime } from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';
import * as z from 'zod';

const formationSchema = z.strictObject({
  instance: z.string().min(1).max(64),
  members: z
    .array(z.strictObject({ id: z.string().min(1).max(128), incarnation: z.string().min(1).max(64) }))
    .min(1)
    .max(9),
});

/** How a triad began: its formation, and the content of its first log entry. */
export const formedSchema = z.strictObject({
  formation: formationSchema,
  licenseHash: z.string().min(1).max(128),
  /** All servers were started `--new`. */
  isNew: z.boolean(),
});
export type FormedRecord = z.infer<typeof formedSchema>;

/** The fields of all formats. */
const fields = {
  /** A random id, generated when the directory was created or found damaged. */
  incarnation: z.string().min(1).max(64),
  /** An offer that was stored but not confirmed: the directory still counts as empty. */
  offer: formedSchema.optional(),
  formed: formedSchema.optional(),
};
const fieldsOfFormat2 = {
  ...fields,
  /** The server that has made an offer without the third server. Only that server may change it. */
  offeredBy: z.string().min(1).max(128).optional(),
  /** An operator's `lic recover` is not in the log yet: this server goes on alone, whatever its log says. */
  recovering: z.literal(true).optional(),
};
const formats = {
  1: z.strictObject({ format: z.literal(1), ...fields }),
  2: z.strictObject({ format: z.literal(2), ...fieldsOfFormat2 }),
  3: z.strictObject({
    format: z.literal(3),
    ...fieldsOfFormat2,
    /** After `lic repair --join`, the only instance that this directory may join. It stays until the server votes. */
    rejoining: z
      .strictObject({
        instance: z.string().min(1).max(64),
        /** The name of the server that the operator has chosen. */
        server: z.string(),
        /** The ending of the copies' names, while the directory still has data of its former instance. */
        copyName: z.string().optional(),
      })
      .optional(),
  }),
} as const;

/** The record of a data directory: which triad it belongs to. The store keeps it as its owner record, in JSON. */
export type DirectoryRecord = Omit<z.infer<(typeof formats)[3]>, 'format'>;

/**
 * Decodes a directory record. Throws `FOLDER_FORMAT_UNKNOWN` for a record of a newer version, and
 * `FOLDER_RECORD_INVALID` for anything else.
 */
export function decodeDirectoryRecord(bytes: Uint8Array): DirectoryRecord {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch (cause) {
    throw invalid(errorMessage(cause), cause);
  }
  const format = typeof value === 'object' && value !== null && 'format' in value ? value.format : undefined;
  if (format !== undefined && format !== 1 && format !== 2 && format !== 3) {
    throw new LicError(
      'FOLDER_FORMAT_UNKNOWN',
      `The data directory was written in format ${JSON.stringify(format)}; this version supports formats 1 to 3. Start the version that wrote it.`,
      { details: { format } },
    );
  }
  const parsed = formats[format ?? 1].safeParse(value, inWords);
  if (!parsed.success) throw invalid(schemaProblems(parsed.error).join('; '), parsed.error);
  const { format: _, ...record } = parsed.data;
  return record;
}

/** Encodes a record in the newest format. */
export function encodeDirectoryRecord(record: DirectoryRecord): Uint8Array {
  return new TextEncoder().encode(JSON.stringify({ format: 3, ...record }));
}

/** Whether an offer leaves out a server that was missing when two of three formed (`lic form`). */
export function isPartial(offer: FormedRecord | undefined): boolean {
  return offer?.formation.members.some(({ incarnation }) => incarnation === absentIncarnation) ?? false;
}

/** Reads the directory record of an open store; undefined for an empty one. Throws as {@link decodeDirectoryRecord}. */
export async function readDirectoryRecord(store: LogStore): Promise<DirectoryRecord | undefined> {
  const bytes = await store.readOwner();
  return bytes === undefined ? undefined : decodeDirectoryRecord(bytes);
}

/** Whether both are the same formation. */
export function isSameFormed(one: FormedRecord | undefined, other: FormedRecord | undefined): boolean {
  if (one === undefined || other === undefined) return false;
  return (
    one.formation.instance === other.formation.instance &&
    one.licenseHash === other.licenseHash &&
    one.isNew === other.isNew &&
    one.formation.members.length === other.formation.members.length &&
    one.formation.members.every(({ id, incarnation }, at) => {
      const member = other.formation.members[at];
      return member?.id === id && member.incarnation === incarnation;
    })
  );
}

/** A random id of 22 characters of base64url: an incarnation, or a triad instance. */
export function generateId(runtime: Runtime): string {
  return Buffer.from(runtime.random(16)).toString('base64url');
}

function invalid(why: string, cause: unknown): LicError {
  return new LicError(
    'FOLDER_RECORD_INVALID',
    `The triad record in the data directory can't be read: ${why}. To save a copy of the data and resync this server from another one, run \`lic repair SERVER --join OTHER\`.`,
    { cause },
  );
}
