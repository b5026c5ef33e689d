import type { LedgerCommand } from '../commands/commands.ts';
import type { LedgerResult } from '../contract/replies.ts';
import type { Ledger } from '../ledger.ts';
import { type Key, keyOf } from './model/model-replies.ts';
import type { ModelCommand } from './model/reference-model.ts';

/**
 * Maps the ledger's ids of grants and queue entries to the reference model's keys, learning from the ledger's results.
 */
export class LedgerKeys {
  readonly #keys = new Map<string, Key>();
  readonly #ids = new Map<Key, string>();
  /** The clients' ids of all borrows. */
  readonly #borrows = new Set<string>();

  /** Called with each command that a ledger has applied. */
  learn(command: LedgerCommand, { events }: LedgerResult, ledger: Pick<Ledger, 'borrow'>): void {
    for (const event of events) {
      if (event.kind === 'granted') this.#add(event.grant.id, keyOf(event.grant.session, event.grant.checkoutSeq));
      if (event.kind === 'queued') this.#add(event.entry.id, keyOf(event.entry.session, event.entry.checkoutSeq));
      // The share of a named user's seat is named by its first use, which may be a borrow.
      if (event.kind === 'borrowed' && 'borrow' in command) this.#borrows.add(command.borrow);
    }
    const named = 'borrow' in command ? [command.borrow] : [];
    // A reset gives borrows new ids.
    const affected = command.kind === 'resetTime' ? this.#borrows : named;
    for (const id of affected) {
      const borrow = this.#borrows.has(id) ? ledger.borrow(id) : undefined;
      if (borrow !== undefined) this.#add(borrow.id.replace('b', 'g'), keyOf(id, 0));
    }
  }

  /** An unknown id maps to an unknown key, and vice versa. */
  keyOf = (id: string): Key => this.#keys.get(id) ?? keyOf(id, 0);

  /** Translates a command for the ledger. */
  withIds(command: LedgerCommand): LedgerCommand {
    const idOf = (key: string): string => this.#ids.get(key as Key) ?? 'g999999';
    if ('grants' in command) return { ...command, grants: command.grants.map(idOf) };
    if (command.kind === 'checkin') return { ...command, grant: idOf(command.grant) };
    return command.kind === 'assign' ? { ...command, entry: idOf(command.entry) } : command;
  }

  /**
   * Translates a command for the model. The ledger names the pool of an `assign` by its own serial, so the pool is
   * inferred from the granted seats.
   */
  withKeys(command: LedgerCommand, { reply }: LedgerResult): ModelCommand {
    if ('grants' in command) return { ...command, grants: command.grants.map(this.keyOf) };
    if (command.kind === 'checkin') return { ...command, grant: this.keyOf(command.grant) };
    if (command.kind !== 'assign') return command;
    const entry = this.keyOf(command.entry);
    if (command.pool === undefined || reply.kind !== 'granted') return { ...command, entry };
    const { feature, version } = reply.grant.takes ?? reply.grant;
    return { ...command, entry, from: `${feature} ${version}` };
  }

  #add(id: string, key: Key): void {
    this.#keys.set(id, key);
    this.#ids.set(key, id);
  }
}
