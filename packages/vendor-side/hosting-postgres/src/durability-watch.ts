import type { Logger, Runtime } from '@lic/interfaces';
import { type Database, durabilityWarnings } from '@lic/postgres';

/** A standby may be added, or a setting changed, while the process runs. */
const checkEveryMs = 60_000;

/** Logs each setting under which the database can lose a commit, once for as long as it lasts. */
export class DurabilityWatch {
  readonly #database: Database;
  readonly #runtime: Runtime;
  readonly #logger: Logger;
  #warnings: readonly string[] = [];
  #dueAtMs = Number.NEGATIVE_INFINITY;

  constructor(database: Database, { runtime, logger }: { readonly runtime: Runtime; readonly logger: Logger }) {
    this.#database = database;
    this.#runtime = runtime;
    this.#logger = logger;
  }

  /** Never rejects, since the calls that need the database report why it can't be used. */
  async checkIfDue(): Promise<void> {
    if (this.#runtime.monotonic() < this.#dueAtMs) return;
    this.#dueAtMs = this.#runtime.monotonic() + checkEveryMs;
    const warnings = await this.#read().catch(() => this.#warnings);
    for (const warning of warnings) if (!this.#warnings.includes(warning)) this.#logger.warn(warning);
    this.#warnings = warnings;
  }

  #read(): Promise<string[]> {
    return this.#database.transaction(
      async () => {
        // Each write turns this setting on, so its default deserves no warning.
        await this.#database.query('set local synchronous_commit = on');
        return durabilityWarnings(this.#database);
      },
      { isReadOnly: true },
    );
  }
}
