import type { ServiceLink } from '../../memory-consensus/memory-consensus.ts';
import { type Poll, type PollAnswer, SharedLog } from '../../memory-consensus/shared-log.ts';
import type { Breakage } from './broken-engine.ts';

/** What a deposed leader can still write. */
type Unfenced = 'entries' | 'entries in compacted places' | 'members';

/** Trusts the term that a server has read in an earlier request. */
class TrustingLog extends SharedLog {
  /** The newest state, as a server that knows nothing would read it. */
  newest: PollAnswer | undefined;
  /** The term that the sender of the current request has read before. */
  checkedTerm: number | undefined;
  readonly #unfenced: Unfenced;

  constructor(unfenced: Unfenced) {
    super();
    this.#unfenced = unfenced;
  }

  override take(turn: Poll, nowMs: number): PollAnswer {
    const { writes } = turn;
    const { control, lastIndex = 0, snapshot } = this.newest ?? {};
    if (writes !== null && writes.term === this.checkedTerm && control && control.term > writes.term) {
      const isAccepted = (index: number): boolean =>
        this.#unfenced === 'entries' || (this.#unfenced !== 'members' && index <= (snapshot?.index ?? 0));
      const entries = writes.entries
        .filter(({ index }) => isAccepted(index))
        .map((entry, at) => ({ ...entry, index: lastIndex + 1 + at }));
      const members = this.#unfenced === 'members' ? writes.members : null;
      super.take(
        { ...turn, server: control.holder, writes: { ...writes, term: control.term, entries, members } },
        nowMs,
      );
    }
    const answer = super.take(turn, nowMs);
    this.newest = super.take({ ...turn, knownIndex: 0, writes: null, isCampaigning: false }, nowMs);
    return answer;
  }
}

/** Splits each transaction into `requests` requests. The last one writes, and the one before it checks the term. */
export function checksTermFirst(unfenced: Unfenced, requests = 2): Breakage {
  return () => {
    const log = new TrustingLog(unfenced);
    const link = (inner: ServiceLink): ServiceLink => ({
      ...inner,
      async ask(deed, limitMs) {
        let term: number | undefined;
        for (let request = 1; request < requests; request++) {
          term = await inner.ask(() => log.newest?.control?.term ?? 0, limitMs);
          if (term === undefined) return undefined;
        }
        return inner.ask((_log, nowMs) => {
          log.checkedTerm = term;
          return deed(log, nowMs);
        }, limitMs);
      },
    });
    return { log, link };
  };
}
