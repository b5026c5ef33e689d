import type { Ledger } from '@lic/core';
import type { SurplusView } from '@lic/core/internal/ledger';
import type { Logger, Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { protocolLimits } from '@lic/protocol/internal';
import { SerialQueue } from '@lic/runtime/internal/async';
import { dayMs } from '@lic/runtime/internal/durations';
import type { HostControls } from '@lic/server-app';
import * as z from 'zod';
import type { CustomerStorage } from '../storage/hosting-storage.ts';
import { readDocument, writeDocument } from './json-document.ts';

/** How long a pool may have more seats in use than its license allows, ms. */
const surplusMsMax = dayMs;

const surplusDocument = 'surplus';
const storedSchema = z.object({ sinceMs: z.record(z.string(), z.int().min(0)) });

/** A pool above its count and overdraft, and the license time since which it has been so without a break. */
export interface Surplus extends SurplusView {
  readonly sinceMs: number;
}

interface SurplusWatchParts {
  readonly runtime: Pick<Runtime, 'now'>;
  readonly logger: Logger;
  readonly storage: Pick<CustomerStorage, 'read' | 'write'>;
  readonly ledger: () => Pick<Ledger, 'summary' | 'surpluses' | 'surplusGrants'>;
}

/**
 * Limits the exception of guarantee I2 Never oversold to a day. A smaller license ends no grant, so a program that keeps
 * running would keep its seat for ever. A document beside the log has the beginning of each surplus, so that neither a
 * restart nor a takeover begins its day anew.
 */
export class SurplusWatch {
  readonly #parts: SurplusWatchParts;
  readonly #writes = new SerialQueue();
  /** The beginning of each surplus, by the name of its pool. */
  #sinceMs = new Map<string, number>();
  #isOpen = false;
  #hasChanged = false;

  constructor(parts: SurplusWatchParts) {
    this.#parts = parts;
  }

  /** Reads the document. It is called before the server applies its log. */
  async load(): Promise<void> {
    const stored = await readDocument(this.#parts.storage, surplusDocument, storedSchema);
    this.#sinceMs = new Map(Object.entries(stored?.sinceMs ?? {}));
  }

  /** Tells that the ledger has reached the present. No day begins earlier, since nobody could have seen its notice. */
  opened(): void {
    this.#isOpen = true;
    this.applied();
  }

  /** Follows a command, also one that is replayed at the start. */
  applied(): void {
    this.#forgetEnded();
    if (!this.#isOpen) return;
    for (const surplus of this.list()) {
      if (this.#sinceMs.get(nameOf(surplus)) === surplus.sinceMs) continue;
      this.#sinceMs.set(nameOf(surplus), surplus.sinceMs);
      this.#hasChanged = true;
    }
    if (this.#hasChanged) void this.keep();
  }

  list(): readonly Surplus[] {
    const nowMs = Math.floor(this.#parts.runtime.now());
    // A beginning is in the future after a wrong clock was set back.
    return this.#pools().map((pool) => ({
      ...pool,
      sinceMs: Math.min(this.#sinceMs.get(nameOf(pool)) ?? nowMs, nowMs),
    }));
  }

  notices(): readonly Notice[] {
    return this.list().map(noticeOf);
  }

  /** Revokes the surplus grants of the pools whose day is over. A failure is logged, and the next call tries again. */
  async revokeOverdue(administer: HostControls['administer']): Promise<void> {
    const { runtime, logger, ledger } = this.#parts;
    // A provisional step ends no grant.
    const nowMs = runtime.now() - (ledger().summary().timeSteps.provisional?.stepMs ?? 0);
    const overdue = this.list().filter(({ sinceMs }) => nowMs >= sinceMs + surplusMsMax);
    for (const { feature, version, allowed } of overdue) {
      const grants = ledger().surplusGrants?.(feature, version).slice(-protocolLimits.grantsMax) ?? [];
      if (grants.length === 0) continue;
      const reason = `For a day, more seats were in use than the ${allowed} that the license allows. Older checkouts keep their seats.`;
      try {
        await administer({ verb: 'revoke', grants, reason });
        logger.info('surplus grants were revoked', { feature, version, grants: grants.length });
      } catch (error) {
        logger.warn('checkouts in excess of the license could not be revoked; retrying at the next pull', {
          feature,
          err: error,
        });
      }
    }
  }

  /** Stores the beginnings, if they have changed. Resolves once no write is in flight. A failure is logged. */
  keep(): Promise<void> {
    return this.#writes.run(async () => {
      if (!this.#hasChanged) return;
      this.#hasChanged = false;
      try {
        await writeDocument(this.#parts.storage, surplusDocument, { sinceMs: Object.fromEntries(this.#sinceMs) });
      } catch (error) {
        this.#hasChanged = true;
        this.#parts.logger.warn('could not store the time at which seat usage exceeded the license', { err: error });
      }
    });
  }

  /** The log also shows the ends that the document has missed, as in a crash. Its earlier commands prove nothing. */
  #forgetEnded(): void {
    if (this.#sinceMs.size === 0) return;
    const lasting = new Set(this.#pools().map(nameOf));
    const { licenseTimeMs } = this.#parts.ledger().summary();
    for (const [name, sinceMs] of this.#sinceMs) {
      const isEarlierCommand = !this.#isOpen && licenseTimeMs <= sinceMs;
      if (lasting.has(name) || isEarlierCommand) continue;
      this.#sinceMs.delete(name);
      this.#hasChanged = true;
    }
  }

  #pools(): readonly SurplusView[] {
    return this.#parts.ledger().surpluses?.() ?? [];
  }
}

const nameOf = ({ feature, version }: SurplusView): string => `${feature} ${version}`;

function noticeOf(surplus: Surplus): Notice {
  const { feature, inUse, allowed, sinceMs } = surplus;
  const name = nameOf(surplus);
  const due = new Date(sinceMs + surplusMsMax).toISOString().slice(0, 16).replace('T', ' ');
  const text = `${name} has more seats in use than the license allows: ${inUse} of ${allowed}. After ${due} UTC, the newest surplus grants will be revoked.`;
  return notice('LICENSE_EXCEEDED', text, { about: name, feature });
}
