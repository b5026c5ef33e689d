import { existsSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { parseBySchema, sha256Hex } from '@lic/core';
import { errorMessage, LicError } from '@lic/interfaces';
import * as z from 'zod';
import { ifMissing, moveDurably, replaceDurably } from '../journal/durable-files.ts';
import type { OfficeDirectory } from '../journal/office-directory.ts';
import { type ShopOrder, shopOrderSchema } from './shop-order.ts';

/** The most orders that may wait for a clerk. The shop has to repeat further ones later. */
export const waitingOrdersMax = 1_000;

const waitingSchema = z.object({ at: z.iso.datetime(), order: shopOrderSchema, reasons: z.array(z.string()) });

/** A shop's order that is not recorded yet, with the time of its arrival and the reasons why it waits. */
export type WaitingOrder = z.infer<typeof waitingSchema>;

const nameOf = ({ customer, reference }: ShopOrder): string =>
  `${customer}+${sha256Hex(`${customer} ${reference}`).slice(0, 16)}.json`;

/**
 * The directory `shop` of an office. Each order has a file of its own, so that git merges the work of several clones.
 */
export class ShopFiles {
  readonly #directory: OfficeDirectory;

  constructor(directory: OfficeDirectory) {
    this.#directory = directory;
  }

  /** The hash of the shop's token. It is empty if there is no token. */
  async tokenHash(): Promise<string> {
    return (await readFile(this.#at('token.sha256'), 'utf8').catch(ifMissing(''))).trim();
  }

  setTokenHash(hash: string): Promise<void> {
    return this.#write('token.sha256', hash);
  }

  async count(): Promise<number> {
    return (await this.#names()).length;
  }

  /** The waiting orders of one customer or of all, the oldest first. Throws `JOURNAL_INVALID`. */
  async waiting(customer?: string): Promise<WaitingOrder[]> {
    const all: WaitingOrder[] = [];
    for (const name of await this.#names()) {
      if (customer !== undefined && !name.startsWith(`${customer}+`)) continue;
      const path = this.#at('waiting', name);
      const text = await readFile(path, 'utf8').catch(ifMissing(undefined));
      try {
        if (text !== undefined) all.push(parseBySchema(waitingSchema, JSON.parse(text)));
      } catch (cause) {
        throw new LicError('JOURNAL_INVALID', `${path} is damaged. Restore or delete it: ${errorMessage(cause)}`);
      }
    }
    return all.sort((a, b) => a.at.localeCompare(b.at));
  }

  save(waiting: WaitingOrder): Promise<void> {
    return this.#write(`waiting/${nameOf(waiting.order)}`, JSON.stringify(waiting));
  }

  remove(order: ShopOrder): Promise<void> {
    return rm(this.#at('waiting', nameOf(order)), { force: true });
  }

  dismiss(order: ShopOrder): Promise<void> {
    const name = nameOf(order);
    return moveDurably(this.#at('waiting', name), this.#at('dismissed', name), this.#directory.runtime);
  }

  isDismissed(order: ShopOrder): boolean {
    return existsSync(this.#at('dismissed', nameOf(order)));
  }

  #at(...path: readonly string[]): string {
    return join(this.#directory.path, 'shop', ...path);
  }

  async #names(): Promise<string[]> {
    this.#directory.assertExists();
    return (await readdir(this.#at('waiting')).catch(ifMissing([]))).filter((name) => name.endsWith('.json'));
  }

  #write(name: string, text: string): Promise<void> {
    return this.#directory.exclusively(() => replaceDurably(this.#directory, { file: `shop/${name}`, text }));
  }
}
