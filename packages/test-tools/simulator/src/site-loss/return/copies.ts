import { readUsageFileName } from '@lic/core/internal';
import { usageFilesOf } from '../../checks/usage-checks.ts';
import { Violation } from '../../checks/violation.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type ClusterServer, usageDirectory } from '../../cluster/cluster-server.ts';
import { instanceOf } from '../stage.ts';

interface Seen {
  /** Each instance that the server has belonged to. */
  readonly instances: Set<string>;
  readonly records: Set<string>;
  /** How many copies of its log it had at first. */
  readonly logCopies: number;
}

/** No server may discard data without a copy. */
export class Copies {
  readonly #cluster: Cluster;
  readonly #seen = new Map<ClusterServer, Seen>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Notes what each server has now. */
  async note(): Promise<void> {
    for (const server of this.#cluster.servers) {
      const first = { instances: new Set<string>(), records: new Set<string>(), logCopies: await logCopiesOf(server) };
      const seen = this.#seen.get(server) ?? first;
      this.#seen.set(server, seen);
      seen.instances.add(instanceOf(server));
      for (const record of await recordsIn(server, usageDirectory)) seen.records.add(record);
    }
  }

  /** A loss of power may take the last usage records, which the log still has. */
  lostPower(server: ClusterServer): void {
    this.#seen.get(server)?.records.clear();
  }

  /** Each server must still have every usage record that it had, and a log of each instance that it has left. */
  async check(): Promise<void> {
    await this.note();
    for (const [server, { instances, records, logCopies }] of this.#seen) {
      if ((await logCopiesOf(server)) - logCopies < instances.size - 1)
        throw new Violation('usage', `${server.name} has left an instance without a copy of its log`);
      const names = await server.disk.fileSystem().list(usageDirectory);
      const copies = names
        .filter((name) => name.startsWith('records-aside-'))
        .map((name) => `${usageDirectory}/${name}`);
      const kept = new Set(
        (await Promise.all([usageDirectory, ...copies].map((one) => recordsIn(server, one)))).flat(),
      );
      const lost = [...records].find((record) => !kept.has(record));
      if (lost !== undefined)
        throw new Violation('usage', `${server.name} has discarded a usage record without a copy: ${lost}`);
    }
  }
}

async function logCopiesOf({ disk }: ClusterServer): Promise<number> {
  return (await disk.fileSystem().list('/')).filter((name) => name.startsWith('store-aside-')).length;
}

async function recordsIn(server: ClusterServer, directory: string): Promise<readonly string[]> {
  const files = await usageFilesOf(server, (name) => readUsageFileName(name) !== undefined, directory);
  return [...files.values()].flatMap((text) => text.split('\n').slice(0, -1));
}
