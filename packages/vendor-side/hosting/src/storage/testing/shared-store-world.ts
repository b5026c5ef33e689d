import type { LogEntry } from '@lic/interfaces';
import { expect } from 'vitest';
import type {
  Confirmation,
  CustomerChange,
  CustomerRow,
  LoadedCustomer,
  Operation,
  SharedStore,
  StoreEpoch,
  Takeover,
} from '../shared/shared-store.ts';
import { bytesOf } from './running-engine.ts';

/** An empty store. Whoever makes it closes it after the test. */
export interface SharedStoreWorld {
  readonly store: SharedStore;
  /** The same data, as another process has it. */
  readonly other: SharedStore;
  /** Makes all that has happened this much older, by the store's clock. */
  pass(ms: number): Promise<void>;
}

/** Commands at consecutive indexes. */
export function entriesAt(firstIndex: number, ...commands: readonly string[]): LogEntry[] {
  return commands.map((command, at) => ({ index: firstIndex + at, term: 1, kind: 'command', data: bytesOf(command) }));
}

/** Calls a store as one process, with defaults for all that a test does not care about. */
export class StoreUser {
  readonly store: SharedStore;
  readonly id: string;
  epoch: StoreEpoch = 0;
  #beat = 0;

  private constructor(store: SharedStore, id: string) {
    this.store = store;
    this.id = id;
  }

  static async start(store: SharedStore, id: string): Promise<StoreUser> {
    const user = new StoreUser(store, id);
    await user.confirm();
    return user;
  }

  /** Confirms, and adopts the store's epoch. */
  async confirm(labels: readonly string[] = []): Promise<Confirmation> {
    const process = { id: this.id, ledgerVersionMax: 1, isReady: true };
    const confirmation = await this.store.confirm({ process, knownBeat: this.#beat, labels });
    this.#beat = confirmation.beat;
    this.epoch = confirmation.state.epoch;
    return confirmation;
  }

  takeover(label: string, more: Partial<Takeover> = {}): Takeover {
    const token = `${this.id} ${label}`;
    return { label, epoch: this.epoch, expectedTerm: 0, token, owner: this.id, contests: 0, ...more };
  }

  change(label: string, operation: Operation, more: Partial<CustomerChange> = {}): CustomerChange {
    return { label, epoch: this.epoch, token: `${this.id} ${label}`, holdMs: undefined, operation, ...more };
  }

  /** Makes a takeover that must succeed. */
  async take(label: string, more?: Partial<Takeover>): Promise<void> {
    expect(await this.store.take([this.takeover(label, more)])).toEqual([true]);
  }

  /** Makes changes that must succeed, one after the other. */
  async write(label: string, ...operations: readonly Operation[]): Promise<void> {
    for (const operation of operations) expect(await this.store.write([this.change(label, operation)])).toEqual([true]);
  }

  async describe(label: string): Promise<CustomerRow> {
    return onlyOf(await this.store.describe([label]));
  }

  async load(label: string): Promise<LoadedCustomer> {
    return onlyOf(await this.store.load([label]));
  }

  async readFile(label: string, name: string, position = 0, length = 1_000): Promise<string> {
    return new TextDecoder().decode(await this.store.readFile(label, name, { position, length }));
  }

  async labels(): Promise<string[]> {
    const labels: string[] = [];
    for await (const label of this.store.labels()) labels.push(label);
    return labels.sort();
  }
}

function onlyOf<Row>(rows: readonly Row[]): Row {
  const [row] = rows;
  if (row === undefined || rows.length > 1) throw new Error(`Expected one row, but got ${rows.length}.`);
  return row;
}
