import type { HolderOptions, Identity } from '@lic/client';
import type { GrantView } from '@lic/core';
import type { FirstApplied } from './log-checks.ts';
import type { Fail } from './violation.ts';

/** The ledger books each grant to the holder that its product has named, however often the request was repeated. */
export class HolderChecks {
  readonly #fail: Fail;
  /** Keyed by id. */
  readonly #grants = new Map<string, GrantView>();

  constructor(fail: Fail) {
    this.#fail = fail;
  }

  applied({ result }: FirstApplied): void {
    for (const event of result.events) if (event.kind === 'granted') this.#grants.set(event.grant.id, event.grant);
  }

  /** Called when a client with this identity has got a grant for this holder. */
  granted(id: string, identity: Identity, holder: HolderOptions): void {
    const { user = identity.user, project = identity.project, label } = holder;
    const expected = JSON.stringify([user, project, label]);
    const grant = this.#grants.get(id);
    const booked = JSON.stringify([grant?.user, grant?.project, grant?.label]);
    if (booked !== expected) this.#fail('rules', `grant ${id} was requested for ${expected}, but booked to ${booked}`);
  }
}
