import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import {
  type ConfiguredMember,
  type ConsensusContext,
  errorMessage,
  type LogEntry,
  type StateMachine,
} from '@lic/interfaces';
import { Applier, type EngineEvents } from '@lic/replication';
import { type Database, firstLease, type Lease, type Page, type Position } from './database.ts';

export interface EngineParts<Result> {
  readonly database: Database;
  readonly context: ConsensusContext;
  readonly machine: StateMachine<Result>;
  readonly events: EngineEvents<Result>;
  readonly snapshotEntries: number;
}

interface ReplicaEvents {
  onOwnEntry(entry: LogEntry): void;
  onApplied(): void;
  onFenced(why: string): void;
}

/** This server's copy of the state: it follows the log, and saves and loads snapshots. */
export class Replica<Result> {
  readonly #parts: EngineParts<Result>;
  readonly #events: ReplicaEvents;
  #snapshotIndex = 0;
  readonly applier: Applier<Result>;
  members: readonly ConfiguredMember[];
  /** The lease as this server last saw it. */
  lease = firstLease;
  /** The last entry that the applier was given. */
  position: Position = firstLease;

  constructor(parts: EngineParts<Result>, events: ReplicaEvents) {
    this.#parts = parts;
    this.#events = events;
    this.members = parts.context.formation.members.map((member) => ({ ...member, voter: true }));
    this.applier = new Applier(parts.machine, parts.context.runtime, {
      onResult: (entry, result) => parts.events.onApplied(entry, result),
      onOwnEntry: (entry) => {
        if (entry.kind === 'config') this.members = JSON.parse(textOf(entry)) as ConfiguredMember[];
        events.onOwnEntry(entry);
      },
      onApplied: () => events.onApplied(),
      onRefused: (why) => events.onFenced(why),
      onGap: (why) => events.onFenced(why),
    });
  }

  get hasAppliedAll(): boolean {
    return this.applier.index === this.lease.index;
  }

  /** Reads the lease and the next entries, or the snapshot if they are compacted. */
  async poll(): Promise<void> {
    const page = await this.#read();
    if (page === null) return;
    const hasGap = page.entries.some(({ index }, at) => index !== this.position.index + 1 + at);
    this.accept(page.lease, hasGap ? [] : page.entries);
    if (hasGap) await this.#loadSnapshot();
  }

  /** Takes a lease and the next committed entries. */
  accept(lease: Lease, entries: readonly LogEntry[]): void {
    this.lease = lease;
    if (entries.length === 0) return;
    for (const entry of entries)
      this.position = { index: entry.index, termId: entry.kind === 'noop' ? textOf(entry) : this.position.termId };
    this.applier.add(entries);
    this.applier.run();
  }

  /** Saves a snapshot if one is due. Only the server in control calls this, so the applied entry is of the lease's term. */
  async compact(): Promise<void> {
    const { database, machine, context, snapshotEntries } = this.#parts;
    const { index } = this.applier;
    if (index < this.#snapshotIndex + snapshotEntries) return;
    this.#snapshotIndex = index;
    try {
      // The index, the members and the state are taken together, with no `await` between them.
      const head = { index, termId: this.lease.termId, members: this.members };
      const state = await buffer(machine.snapshot());
      // The newest entries stay, so that a follower that is one poll behind needs no snapshot.
      await database.save({ ...head, state }, index - snapshotEntries);
    } catch (error) {
      context.logger.warn('a snapshot could not be saved', { index, why: errorMessage(error) });
    }
  }

  /** Returns null, and fences the server, if the log does not contain this server's position any more. */
  async #read(): Promise<Page | null> {
    const { index, termId } = this.position;
    const page = await this.#parts.database.read(index);
    if (page.lease.index >= index && page.termId === termId) return page;
    this.#events.onFenced(
      `The log in the database has lost entry ${index}, which this server has read: an older copy may have been restored.`,
    );
    return null;
  }

  async #loadSnapshot(): Promise<void> {
    const { database, machine } = this.#parts;
    const { index, termId, members, state } = await database.load();
    // The database may have been restored since the last read.
    if ((await this.#read()) === null) return;
    if (index <= this.position.index) throw new Error('the log has a gap after its snapshot');
    this.position = { index, termId };
    this.#snapshotIndex = index;
    this.applier.add(async () => {
      await machine.restore(Readable.from([state]));
      this.members = members;
      return index;
    });
    this.applier.run();
  }
}

function textOf({ data }: LogEntry): string {
  return new TextDecoder().decode(data);
}
