import { errorCode } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import type * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { readSmallFile, replaceSmallFile } from '../../usage/small-file.ts';

export interface KeptValueParts extends Pick<ServerContext, 'logger'> {
  readonly options: Pick<ServerContext['options'], 'usage'>;
}

/** A value that survives a restart, in a file beside the usage record. If the disk fails, it is only in memory. */
export class KeptValue<Value> {
  readonly #parts: KeptValueParts;
  readonly #name: string;
  readonly #schema: z.ZodType<Value>;
  readonly #work = new SerialQueue();
  #value: Value | undefined;

  constructor(parts: KeptValueParts, name: string, schema: z.ZodType<Value>) {
    this.#parts = parts;
    this.#name = name;
    this.#schema = schema;
  }

  get value(): Value | undefined {
    return this.#value;
  }

  /** Never rejects. */
  read(): Promise<void> {
    return this.#withDisk(async ({ fileSystem, folder }) => {
      const text = await readSmallFile(fileSystem, `${folder}/${this.#name}`);
      if (text !== undefined) this.#value ??= this.#schema.parse(JSON.parse(text));
    });
  }

  set(value: Value): void {
    this.#value = value;
    const file = { name: this.#name, text: JSON.stringify(value) };
    void this.#withDisk(({ fileSystem, folder }) => replaceSmallFile(fileSystem, folder, file));
  }

  async #withDisk(work: (usage: NonNullable<KeptValueParts['options']['usage']>) => Promise<void>): Promise<void> {
    const { options, logger } = this.#parts;
    const { usage } = options;
    try {
      if (usage !== undefined) await this.#work.run(() => work(usage));
    } catch (error) {
      logger.debug('a file beside the usage record could not be used', { file: this.#name, code: errorCode(error) });
    }
  }
}
