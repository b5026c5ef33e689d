import { statSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { canonicalize, sha256Hex } from '@lic/core';
import * as z from 'zod';
import { ifMissing, replaceDurably, writeDurably } from '../journal/durable-files.ts';
import { readBytes } from '../journal/journal-files.ts';
import { workName } from '../journal/layout.ts';
import type { OfficeDirectory } from '../journal/office-directory.ts';
import type { SaleState } from './sale.ts';

const home = `${workName}/restores`;
const stateFile = `${home}/state.json`;
const witnesses = `${home}/customers`;

const stateSchema = z.object({
  anchor: z.string().regex(/^anchor-\w+$/, 'expected the name of an anchor'),
  stamp: z.string(),
  /** The last restore. A clerk may have approved all sales since. */
  restore: z.object({ id: z.string(), at: z.string(), isApproved: z.boolean() }).optional(),
});

const witnessSchema = z.object({
  /** Hashes of the journal's lines that this copy has acted on. */
  marks: z.array(z.string()),
  /** The id of the restore after which the sale was made. */
  soldAfter: z.string().optional(),
  /** The id of the restore after which a clerk has approved the sale. It is empty if only lines were lost. */
  approvedAfter: z.string().optional(),
});

type State = z.infer<typeof stateSchema>;
type Witness = z.infer<typeof witnessSchema>;

/**
 * Notices that an office may have forgotten activations. Callers of the asynchronous methods hold the office's lock.
 *
 * The state names an empty file, the anchor, with its inode and birth time, which no copy keeps. Each activation
 * replaces the anchor, so a restore in place has to create the old one anew. Git changes journals and leaves the state
 * alone, so each customer also has a witness, which lists the lines that the journal must still have.
 */
export class Restores {
  readonly #directory: OfficeDirectory;

  constructor(directory: OfficeDirectory) {
    this.#directory = directory;
  }

  /** Records a restore if this directory is a copy, or if one is declared. A new office has nothing to forget. */
  async notice({ isNew = false, isDeclared = false } = {}): Promise<State['restore']> {
    const state = this.#state();
    if (state !== undefined && !isDeclared) return state.restore;
    const restore = { id: this.#directory.randomHex(8), at: this.#directory.now(), isApproved: false };
    return this.#save(isNew && !isDeclared ? undefined : restore);
  }

  /** Whether a sale's new machines wait for a clerk. */
  needsApproval(sale: SaleState): boolean {
    const [state, witness] = [this.#state(), this.#witness(sale.customer)];
    if (state === undefined || this.hasLostLines(sale)) return true;
    const { restore } = state;
    return isOlder(sale, restore, witness) && restore?.isApproved === false && witness.approvedAfter !== restore.id;
  }

  /** Whether the journal has everything that was ever done with a sale. No approval makes that certain again. */
  isComplete(sale: SaleState): boolean {
    const witness = this.#witness(sale.customer);
    const isDoubtful = witness.approvedAfter !== undefined || isOlder(sale, this.#state()?.restore, witness);
    return !isDoubtful && !this.needsApproval(sale);
  }

  /** Whether a sale's journal lacks lines that this copy has acted on. */
  hasLostLines(sale: SaleState): boolean {
    const marks = new Set(marksOf(sale));
    return this.#witness(sale.customer).marks.some((mark) => !marks.has(mark));
  }

  /** Remembers a sale's lines. The service calls it after a change, and before it answers. */
  async remember(sale: SaleState): Promise<void> {
    const witness = this.#witness(sale.customer);
    const marks = [...new Set([...witness.marks, ...marksOf(sale)])];
    if (marks.length === witness.marks.length) return;
    await this.#save(await this.notice());
    await this.#update(sale.customer, { marks });
  }

  /** Records that a sale is newer than the last restore, since timestamps within one second can't show that. */
  async noteSale(customer: string): Promise<void> {
    const restore = await this.notice();
    if (restore !== undefined) await this.#update(customer, { soldAfter: restore.id });
  }

  /** Accepts a sale's journal as it is. */
  async approve(sale: SaleState): Promise<void> {
    const approvedAfter = (await this.notice())?.id ?? '';
    if (this.needsApproval(sale)) await this.#update(sale.customer, { marks: marksOf(sale), approvedAfter });
  }

  /** Accepts the last restore for all sales, and returns the customers who have a witness, in lower case. */
  async approveRestore(): Promise<string[]> {
    const restore = await this.notice();
    if (restore !== undefined) await this.#save({ ...restore, isApproved: true });
    return readdir(join(this.#directory.path, witnesses)).catch(ifMissing([]));
  }

  /** The state, unless it is missing or was copied. */
  #state(): State | undefined {
    const state = this.#read(stateFile, stateSchema);
    if (state === undefined || state.stamp === this.#stamp(state.anchor)) return state;
    // A reader without the lock may have seen the state just before its anchor was replaced.
    return this.#read(stateFile, stateSchema)?.anchor === state.anchor ? undefined : this.#state();
  }

  async #save(restore: State['restore']): Promise<State['restore']> {
    const [path, anchor] = [join(this.#directory.path, home), `anchor-${this.#directory.randomHex(8)}`];
    await mkdir(path, { recursive: true });
    await writeDurably(join(path, anchor), '');
    const text = JSON.stringify({ anchor, stamp: this.#stamp(anchor), restore });
    await replaceDurably(this.#directory, { file: stateFile, text });
    for (const name of await readdir(path))
      if (name.startsWith('anchor-') && name !== anchor) await rm(join(path, name));
    return restore;
  }

  #stamp(anchor: string): string | undefined {
    const stats = statSync(join(this.#directory.path, home, anchor), { bigint: true, throwIfNoEntry: false });
    return stats && `${stats.ino} ${stats.birthtimeNs || stats.ctimeNs}`;
  }

  #witness(customer: string): Witness {
    return this.#read(witnessFile(customer), witnessSchema) ?? { marks: [] };
  }

  #update(customer: string, change: Partial<Witness>): Promise<void> {
    const text = JSON.stringify({ ...this.#witness(customer), ...change });
    return replaceDurably(this.#directory, { file: witnessFile(customer), text });
  }

  /** Reads a JSON file. A damaged file counts as missing. */
  #read<Value>(file: string, schema: z.ZodType<Value>): Value | undefined {
    const text = readBytes(join(this.#directory.path, file)).toString();
    try {
      return schema.parse(JSON.parse(text));
    } catch {
      return undefined;
    }
  }
}

function witnessFile(customer: string): string {
  return `${witnesses}/${customer.toLowerCase()}`;
}

function isOlder({ start }: SaleState, restore: State['restore'], { soldAfter }: Witness): boolean {
  return restore !== undefined && start.at <= restore.at && soldAfter !== restore.id;
}

function marksOf({ history: { licenses, activity = [] } }: SaleState): string[] {
  const machines = activity.filter(({ type }) => type === 'machine');
  const lines = [...machines, ...licenses.filter(({ reasons }) => reasons.includes('activate'))];
  return lines.map((line) => sha256Hex(canonicalize(line)).slice(0, 12));
}
