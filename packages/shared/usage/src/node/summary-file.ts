import { closeSync, openSync, readSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { crc32, gunzipSync, gzipSync } from 'node:zlib';
import { runtime } from '@lic/runtime';
import { replaceFileWith } from '@lic/runtime/internal/files';
import * as z from 'zod';

/** Raise it with every change to what summaries hold or mean. Summaries of another format are made again. */
export const format = 11;
/** The oldest format whose states a tracker can go on from. */
export const stateFormatMin = 7;
/** The start of a file: the length of the header, and its checksum. */
const prefixBytes = 8;
const headerBytesMax = 1_048_576;

const headerSchema = z.object({
  format: z.int().max(format),
  /** The size, times and inode of the record file. While they stay the same, the file is not read. */
  stamp: z.string(),
  /** SHA-256 over the lines of the record file, and so over the hashes of its records. */
  digest: z.string(),
  /** The ends of the file's hash chain. Null: it is broken. Absent: the file is empty. */
  chain: z.object({ after: z.string(), last: z.string() }).nullish(),
  /** Digests of the states before and after the file. A summary is valid only after the state that it was made from. */
  opening: z.string(),
  closing: z.string(),
  /** How much later summaries may store as changes of the state, before one stores it whole again. */
  changeCharsLeft: z.number().optional(),
  /** Of a month: it has too many names, so it leaves its people to the summaries of its files. */
  lacksPeople: z.boolean().optional(),
  /** A digest of the corrections of its records' dates, which a later reset of license time changes. */
  shifts: z.string().optional(),
  /** What the server knows to be active was considered for the state before the file. */
  isSeeded: z.boolean(),
  /** The time that it covers: from the last record of the previous file to its own last record. Null: none. */
  span: z.object({ fromMs: z.number(), toMs: z.number() }).nullable(),
  incidents: z.array(
    z.object({
      code: z.string(),
      times: z.int(),
      first: z.string(),
      last: z.string(),
      record: z.int(),
      text: z.string().exactOptional(),
    }),
  ),
  /** The offset after the header and the length of each section. A wrong one fails the section's checksum. */
  sections: z.custom<Record<string, readonly [number, number]>>((value) => typeof value === 'object' && value !== null),
});

export type Header = z.infer<typeof headerSchema>;
export type Facts = Omit<Header, 'format' | 'sections'>;

/** Sections by name. Each is bytes, a text, or an object that is stored as JSON. */
export type Sections = Readonly<Record<string, unknown>>;

/**
 * A summary on disk, or in memory if it can't be written. Its sections are read separately, and each has a checksum.
 * Small reads are synchronous, because a query opens hundreds of files and waiting would take longer than reading.
 */
export class SummaryFile {
  readonly header: Header;
  readonly #path: string;
  readonly #bodyAt: number;
  readonly #body: Buffer | undefined;

  private constructor(path: string, header: Header, body: Buffer | number) {
    this.#path = path;
    this.header = header;
    [this.#bodyAt, this.#body] = typeof body === 'number' ? [body, undefined] : [0, body];
  }

  /** Undefined if the file is missing, damaged, or of a format before `formatMin` or after this program's. */
  static open(path: string, formatMin = format): SummaryFile | undefined {
    try {
      return withFile(path, (read) => {
        const prefix = read(0, prefixBytes);
        const text = read(prefixBytes, Math.min(prefix.readUInt32LE(0), headerBytesMax));
        if (crc32(text) !== prefix.readUInt32LE(4)) return undefined;
        const header = headerSchema.parse(JSON.parse(text.toString()));
        return header.format < formatMin ? undefined : new SummaryFile(path, header, prefixBytes + text.length);
      });
    } catch {
      return undefined;
    }
  }

  /** Writes a summary, if that is allowed and possible. */
  static async make(path: string, content: { facts: Facts; sections: Sections; mayWrite: boolean }) {
    const { sections, body } = packed(content.sections, 0);
    const made = new SummaryFile(path, { format, ...content.facts, sections }, body);
    return content.mayWrite ? made.#saved() : made;
  }

  get isInMemory(): boolean {
    return this.#body !== undefined;
  }

  /** The same summary with other facts, and with further sections. Throws if it can't be read. */
  async with(facts: Partial<Facts>, more: Sections = {}): Promise<SummaryFile> {
    const length = Object.values(this.header.sections).reduce((end, [at, bytes]) => Math.max(end, at + bytes), 0);
    const { sections, body } = packed(more, length);
    const header = { ...this.header, ...facts, sections: { ...this.header.sections, ...sections } };
    return new SummaryFile(this.#path, header, Buffer.concat([this.#read(0, length), body])).#saved();
  }

  /** Undefined if there is no such section. Throws if it is damaged, or if the file was replaced or deleted. */
  bytes(name: string): Buffer | undefined {
    const [at, length] = this.header.sections[name] ?? [];
    return at === undefined || length === undefined ? undefined : gunzipSync(this.#read(at, length));
  }

  #read(at: number, length: number): Buffer {
    return this.#body?.subarray(at, at + length) ?? withFile(this.#path, (read) => read(this.#bodyAt + at, length));
  }

  async #saved(): Promise<SummaryFile> {
    const [prefix, text] = [Buffer.alloc(prefixBytes), Buffer.from(JSON.stringify(this.header))];
    prefix.writeUInt32LE(text.length, 0);
    prefix.writeUInt32LE(crc32(text), 4);
    const isSaved = await writeCacheFile(this.#path, Buffer.concat([prefix, text, this.#body ?? Buffer.alloc(0)]));
    return isSaved ? new SummaryFile(this.#path, this.header, prefixBytes + text.length) : this;
  }
}

let drafts = 0;

/** Returns false if the disk is full or read-only. Queries are then slower, and still right. */
export async function writeCacheFile(path: string, content: Buffer): Promise<boolean> {
  // Several processes may write the same file.
  const draft = `${path}.${process.pid}-${++drafts}.tmp`;
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await replaceFileWith(path, { runtime, draft, mode: 0o600, syncsDirectory: false }, (file) =>
      file.writeFile(content),
    );
    return true;
  } catch {
    return false;
  }
}

/** Compresses sections, which will be at `start` in a summary's body. */
function packed(content: Sections, start: number): { readonly sections: Header['sections']; readonly body: Buffer } {
  const sections: Header['sections'] = {};
  let at = start;
  const parts = Object.entries(content).map(([name, value]) => {
    const part = value instanceof Uint8Array ? gzipSync(value, { level: 0 }) : gzipSync(jsonOf(value), { level: 1 });
    sections[name] = [at, part.length];
    at += part.length;
    return part;
  });
  return { sections, body: Buffer.concat(parts) };
}

const jsonOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

/** This program wrote the section, in the format that the header states, and its checksum has been verified. */
export const jsonIn = <Value>(section: Buffer | undefined): Value | undefined =>
  section && (JSON.parse(section.toString()) as Value);

function withFile<Result>(path: string, use: (read: (at: number, length: number) => Buffer) => Result): Result {
  const file = openSync(path, 'r');
  try {
    return use((at, length) => {
      const bytes = Buffer.allocUnsafe(length);
      return bytes.subarray(0, readSync(file, bytes, 0, length, at));
    });
  } finally {
    closeSync(file);
  }
}
