import { statSync } from 'node:fs';
import { join } from 'node:path';
import { officeMoved } from '../store/office-store.ts';
import { readBytes, withLines } from './journal-files.ts';
import { copyOf, rootJournal } from './layout.ts';

const lineStart = '{"type":"moved","to":';

/**
 * The root journal's line that closes an office permanently. Git carries it to the clones, and older releases refuse
 * it.
 */
export class MovedLine {
  readonly #office: string;
  /** The root journal and its acknowledged copy. */
  readonly #paths: readonly string[];
  /** The stamp of the root journal when it last had no such line. Before a migration, that journal is long. */
  #openStamp = '';

  constructor(office: string) {
    this.#office = office;
    this.#paths = [rootJournal, copyOf(rootJournal)].map((file) => join(office, file));
  }

  /** Throws `OFFICE_MOVED` if the root journal has the line. */
  assertAbsent(): void {
    const stamp = this.#paths
      .map((path) => statSync(path, { throwIfNoEntry: false }))
      .map((stats) => `${stats?.ino} ${stats?.size} ${stats?.ctimeMs}`)
      .join();
    if (stamp === this.#openStamp) return;
    const root = Buffer.concat(this.#paths.flatMap((path) => [Buffer.from('\n'), readBytes(path)]));
    const at = root.indexOf(`\n${lineStart}`);
    if (at !== -1) {
      const [to = '"another place"'] =
        /^"(?:[^"\\\n]|\\.)*"/.exec(root.toString('utf8', at + 1 + lineStart.length)) ?? [];
      throw officeMoved(this.#office, String(JSON.parse(to)));
    }
    this.#openStamp = stamp;
  }

  /** The root journal with the line. */
  added(root: Buffer, target: string): Buffer {
    return withLines(root, [`${lineStart}${JSON.stringify(target)}}`]);
  }
}
