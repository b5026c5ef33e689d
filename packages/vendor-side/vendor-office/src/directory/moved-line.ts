import { statSync } from 'node:fs';
import { join } from 'node:path';
import { officeMoved } from '../store/office-store.ts';
import { readBytes, withLines } from './journal-files.ts';
import { rootJournal } from './layout.ts';

const lineStart = '{"type":"moved","to":';

/** The root journal's line that closes an office for good. Git carries it to the clones, and older releases refuse it. */
export class MovedLine {
  readonly #office: string;
  readonly #path: string;
  /** The stamp of the root journal when it last had no such line. Before a migration, that journal is long. */
  #openStamp = '';

  constructor(office: string) {
    this.#office = office;
    this.#path = join(office, rootJournal);
  }

  /** Throws `OFFICE_MOVED` if the root journal has the line. */
  assertAbsent(): void {
    const stats = statSync(this.#path, { throwIfNoEntry: false });
    const stamp = `${stats?.ino} ${stats?.size} ${stats?.ctimeMs}`;
    if (stamp === this.#openStamp) return;
    const root = Buffer.concat([Buffer.from('\n'), readBytes(this.#path)]);
    const at = root.indexOf(`\n${lineStart}`);
    if (at !== -1) {
      const [to = '"another place"'] =
        /^"(?:[^"\\\n]|\\.)*"/.exec(root.toString('utf8', at + 1 + lineStart.length)) ?? [];
      throw officeMoved(this.#office, String(JSON.parse(to)));
    }
    this.#openStamp = stamp;
  }

  /** The root journal with the line. */
  added(target: string): Buffer {
    return withLines(readBytes(this.#path), [`${lineStart}${JSON.stringify(target)}}`]);
  }
}
