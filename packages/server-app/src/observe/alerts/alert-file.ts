import { parseBySchema } from '@lic/core/internal';
import { errorMessage } from '@lic/interfaces';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { readSmallFile, replaceSmallFile } from '../../usage/small-file.ts';
import { type AlertEntry, alertEntriesSchema } from './alert-registry.ts';

/** The file's name in the directory of the usage record. */
const name = 'alerts.json';

/**
 * Keeps the known alerts across a restart of all servers. No method rejects, because alerts must also go out when the
 * disk has failed.
 */
export class AlertFile {
  readonly #parts: Pick<ServerContext, 'options' | 'logger'>;
  #written = '[]';
  #writing = Promise.resolve();

  constructor(parts: Pick<ServerContext, 'options' | 'logger'>) {
    this.#parts = parts;
  }

  async read(): Promise<readonly AlertEntry[]> {
    const { usage } = this.#parts.options;
    try {
      this.#written = (usage && (await readSmallFile(usage.fileSystem, `${usage.folder}/${name}`))) ?? '[]';
      return parseBySchema(alertEntriesSchema, JSON.parse(this.#written));
    } catch (error) {
      this.#parts.logger.warn('could not read the file of sent alerts; some alerts may be sent again', {
        reason: errorMessage(error),
      });
      return [];
    }
  }

  /** Writes in the background, if the entries have changed. */
  write(entries: readonly AlertEntry[]): void {
    const { usage } = this.#parts.options;
    const text = JSON.stringify(entries);
    if (usage === undefined || text === this.#written) return;
    this.#written = text;
    this.#writing = this.#writing
      .then(() => replaceSmallFile(usage.fileSystem, usage.folder, { name, text }))
      .catch(() => {
        this.#written = '';
      });
  }

  /** Resolves when no write is in flight. */
  settled(): Promise<void> {
    return this.#writing;
  }
}
