import type { EndReason, GrantView } from '@lic/core';

/** The maximum number of operators' notes in a message that lists a session's grants, so that it fits a frame. */
export const notesMax = 500;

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
  readonly #bySession = new Map<string, Map<string, EndingNotice>>();

  constructor(grants: Iterable<GrantView>) {
    for (const grant of grants) this.add(grant);
  }

  of(session: string): readonly EndingNotice[] {
    const notices = this.#bySession.get(session);
    if (notices === undefined) return none;
    return [...notices.values()].map((one, at) => (at < notesMax ? one : { grant: one.grant, reason: one.reason }));
  }

  /** Adds a grant that is ending, and returns the notice for its client. Returns undefined for any other grant. */
  add({ id, session, ending }: GrantView): EndingNotice | undefined {
    if (ending === undefined) return undefined;
    const notice = { grant: id, ...ending };
    const notices = this.#bySession.get(session) ?? new Map<string, EndingNotice>();
    this.#bySession.set(session, notices.set(id, notice));
    return notice;
  }

  /** Removes a grant that has ended. Does nothing for a grant that was not ending. */
  delete({ id, session, ending }: GrantView): void {
    if (ending === undefined) return;
    const notices = this.#bySession.get(session);
    notices?.delete(id);
    if (notices?.size === 0) this.#bySession.delete(session);
  }
}

const none: readonly EndingNotice[] = [];
