import type { HolderOptions, Identity } from '@lic/client';
import type { GrantView } from '@lic/core';
import { holderFieldsVersion } from '@lic/core/internal/ledger';
import type { FirstApplied } from './log-checks.ts';
import type { Fail } from './violation.ts';

/** The ledger books each grant to the holder that its product has named, however often the request was repeated. */
export class HolderChecks {
  readonly #fail: Fail;
  /** Keyed by id. */
  readonly #grants = new Map<string, GrantView>();
  #wasUpgradePending = false;

  constructor(fail: Fail) {
    this.#fail = fail;
  }

  /** A new triad begins with an older ledger version if a server dies before it has reported its own. */
  get wasUpgradePending(): boolean {
    return this.#wasUpgradePending;
  }

  applied({ command, result }: FirstApplied): void {
    if (command.kind === 'open' && command.ledgerVersion < holderFieldsVersion) this.#wasUpgradePending = true;
    for (const event of result.events) if (event.kind === 'granted') this.#grants.set(event.grant.id, event.grant);
  }

  /** Called when a client with this identity has got a grant for this holder. */
  granted(id: string, identity: Identity, holder: HolderOptions): void {
    const { user = identity.user, project = identity.project, label } = holder;
    const grant = this.#grants.get(id);
    const isLabelDropped = this.#wasUpgradePending && grant?.label === undefined;
    const expected = JSON.stringify([user, project, isLabelDropped ? undefined : label]);
    const booked = JSON.stringify([grant?.user, grant?.project, grant?.label]);
    if (booked !== expected) this.#fail('rules', `grant ${id} was requested for ${expected}, but booked to ${booked}`);
  }
}
