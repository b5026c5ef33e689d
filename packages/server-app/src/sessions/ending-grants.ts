import type { EndReason, GrantView } from '@lic/core';

/** An *ending* grant as it is sent to its client. */
export interface EndingNotice {
  readonly grant: string;
  readonly reason: EndReason;
  /** The reason that the operator gave for ending the grant. */
  readonly note?: string;
}

/**
 * An index of the *ending* grants by session. A grant is ending from its revocation until its client acknowledges that
 * or its hold passes. Each answer to a heartbeat lists these grants.
 */
export class EndingGrants {
  readonly #bySession = new Map<string, EndingNotice[]>();

  constructor(grants: Iterable<GrantView>) {
    for (const grant of grants) this.add(grant);
  }

  of(session: string): readonly EndingNotice[] {
    return this.#bySession.get(session) ?? none;
  }

  /** Adds a grant that is ending, and returns the notice for its client. Returns undefined for any other grant. */
  add({ id, session, ending }: GrantView): EndingNotice | undefined {
    if (ending === undefined) return undefined;
    const notice = { grant: id, ...ending };
    const notices = this.#bySession.get(session);
    if (notices === undefined) this.#bySession.set(session, [notice]);
    else notices.push(notice);
    return notice;
  }

  /** Removes a grant that has ended. Does nothing for a grant that was not ending. */
  delete({ id, session, ending }: GrantView): void {
    if (ending === undefined) return;
    const left = this.of(session).filter(({ grant }) => grant !== id);
    if (left.length > 0) this.#bySession.set(session, left);
    else this.#bySession.delete(session);
  }
}

const none: readonly EndingNotice[] = [];
