import type { LogEntry, PeerId } from '@lic/interfaces';
import { termAt } from '../core/log.ts';
import { configuration, quorumOf } from '../core/membership.ts';
import type { Message } from '../core/messages.ts';
import type { Configuration, RaftState } from '../core/state.ts';
import type { HarnessDisk } from '../harness/harness-disk.ts';
import { entryText } from '../harness/message-text.ts';

/**
 * Checks Raft's safety properties (paper, figure 3) and further invariants throughout a run of a {@link CoreCluster}.
 * Throws on a violation.
 */
export class CoreInvariants {
  /** The leader of each term, as `id/incarnation`. */
  readonly #leaders = new Map<number, string>();
  /** For each entry ever seen, by index and term: what it is, and the term before it. */
  readonly #entries = new Map<string, string>();
  /** The proposed commands and configurations, by index and term. */
  readonly #asked = new Map<string, string>();
  /** The servers that have had each entry on disk, as `id/incarnation`. */
  readonly #copies = new Map<string, Set<string>>();
  /** The committed entry at each index. */
  readonly #committed = new Map<number, LogEntry>();
  readonly #applied = new Map<PeerId, number>();
  readonly #commits = new Map<PeerId, number>();
  readonly #terms = new Map<PeerId, number>();
  readonly #seen = new Map<PeerId, string>();
  /** The highest index that anybody knows to be committed. */
  committed = 0;
  /** The newest committed configuration. */
  configuration: Configuration;

  constructor(founded: Configuration) {
    this.configuration = founded;
  }

  /** A restarted server begins at its snapshot, and has forgotten any term that was not on its disk. */
  restarted(id: PeerId, index: number): void {
    this.#applied.set(id, index);
    this.#commits.delete(id);
    this.#terms.delete(id);
    this.#seen.delete(id);
  }

  restored(id: PeerId, index: number): void {
    this.#demand(index >= this.#applied.get(id)!, `${id} was set back to ${index}`);
    this.#applied.set(id, index);
  }

  /** Records a proposal. No log may have a command or configuration that was not proposed (no phantom entries). */
  asked(entry: LogEntry): void {
    this.#asked.set(keyOf(entry), entryText(entry));
  }

  /** Entries are on a disk now. */
  stored(who: string, entries: readonly LogEntry[]): void {
    for (const entry of entries) {
      const copies = this.#copies.get(keyOf(entry));
      if (copies === undefined) this.#copies.set(keyOf(entry), new Set([who]));
      else copies.add(who);
    }
  }

  /**
   * State-machine safety: every server applies the same entry at each index, without a gap. Durability: a quorum had it
   * on disk before any server applied it, or had a later entry of its leader.
   */
  applied(id: PeerId, entry: LogEntry, state: RaftState): void {
    this.#demand(
      entry.index === this.#applied.get(id)! + 1,
      `${id} applied ${entry.index} after ${this.#applied.get(id)}`,
    );
    this.#applied.set(id, entry.index);
    const known = this.#committed.get(entry.index);
    if (known !== undefined) {
      this.#demand(
        known.term === entry.term && entryText(known) === entryText(entry),
        `two entries committed at ${entry.index}: ${entryText(known)} and ${entryText(entry)}`,
      );
      return;
    }
    this.#committed.set(entry.index, entry);
    const copies = this.#copies.get(keyOf(entry))?.size ?? 0;
    const needed = Math.min(...state.configurations.map(quorumOf));
    this.#demand(copies >= needed, `${entryText(entry)} was committed with ${copies} copies on disks, not ${needed}`);
    const active = state.configurations.find((each) => each.index === entry.index);
    if (entry.kind === 'config' && active !== undefined) this.configuration = active;
  }

  /** A confirmed read must see everything that any server had committed when the read was requested. */
  read(id: PeerId, applied: number, committedThen: number): void {
    this.#demand(
      applied >= committedThen,
      `a read at ${id} saw ${applied}, but ${committedThen} was committed before it`,
    );
  }

  /** A message may promise only what is on disk. */
  sent(id: PeerId, message: Message, disk: HarnessDisk): void {
    const { vote, entries, snapshot } = disk;
    if (message.type === 'appendReply') {
      const last = entries[entries.length - 1]?.index ?? snapshot?.index ?? 0;
      this.#demand(
        Math.max(last, snapshot?.index ?? 0) >= message.match,
        `${id} acknowledged ${message.match} before its disk had it`,
      );
      this.#demand(
        vote.term >= message.term,
        `${id} acknowledged in term ${message.term} before its disk knew that term`,
      );
    }
    const isVote = message.type === 'voteReply' && message.granted;
    if (isVote || message.type === 'vote') {
      const isKept = vote.term > message.term || (vote.term === message.term && vote.votedFor !== null);
      this.#demand(isKept, `${id} voted in term ${message.term} before its disk knew it`);
    }
  }

  /** Checks one server after a step. */
  check(id: PeerId, incarnation: string, state: RaftState, last: number): void {
    this.#demand(state.term >= (this.#terms.get(id) ?? 0), `the term of ${id} fell to ${state.term}`);
    this.#terms.set(id, state.term);
    this.#demand(state.commit >= (this.#commits.get(id) ?? 0), `the commit index of ${id} fell to ${state.commit}`);
    this.#commits.set(id, state.commit);
    this.#demand(!state.mutes.has('rolledBack'), `${id} takes its own disk for an older copy`);
    if (state.commit > this.committed) this.committed = state.commit;
    const seen = `${state.role} ${state.term} ${last} ${state.log.baseIndex} ${state.log.entries[state.log.entries.length - 1]?.term}`;
    if (this.#seen.get(id) === seen) return;
    this.#seen.set(id, seen);
    this.#checkLog(id, state);
    this.#checkConfigurations(id, state);
    if (state.role !== 'leader') return;
    const other = this.#leaders.get(state.term);
    const who = `${id}/${incarnation}`;
    this.#demand(other === undefined || other === who, `${who} and ${other} both lead term ${state.term}`);
    if (other === undefined) this.#checkLeader(id, state);
    this.#leaders.set(state.term, who);
  }

  /** After healing, every state machine must hold all committed commands, whether from the log or from a snapshot. */
  checkMachine(id: PeerId, commands: readonly string[]): void {
    const all = [...this.#committed].sort(([a], [b]) => a - b).filter(([, entry]) => entry.kind === 'command');
    const expected = all.map(([, entry]) => Buffer.from(entry.data).toString());
    const at = expected.findIndex((command, place) => commands[place] !== command);
    this.#demand(
      commands.length === expected.length && at < 0,
      `the machine of ${id} has ${commands.length} commands of ${expected.length}, and differs at ${at}`,
    );
  }

  /**
   * Log matching: entries with the same index and term are equal and have the same predecessor. Also checks for phantom
   * entries.
   */
  #checkLog(id: PeerId, { log }: RaftState): void {
    let termBefore = log.baseTerm;
    for (const entry of log.entries) {
      const key = keyOf(entry);
      const what = `behind term ${termBefore}: ${entryText(entry)}`;
      const known = this.#entries.get(key);
      if (known === undefined) {
        if (entry.kind !== 'noop') {
          this.#demand(
            this.#asked.get(key) === entryText(entry),
            `${id} has ${entryText(entry)}, which was never proposed`,
          );
        }
        this.#entries.set(key, what);
      } else this.#demand(known === what, `${id} has another entry ${key}: ${what}, not ${known}`);
      this.#demand(entry.term >= termBefore, `${id} has ${entryText(entry)} behind term ${termBefore}`);
      termBefore = entry.term;
    }
  }

  /**
   * Configuration safety: consecutive configurations differ by at most one voter, so majorities overlap. Readmitting a
   * server after a lost disk is allowed too.
   */
  #checkConfigurations(id: PeerId, { configurations }: RaftState): void {
    configurations.slice(1).forEach((next, at) => {
      const before = votersOf(configurations[at]!);
      const after = votersOf(next);
      const gone = before.filter((each) => !after.includes(each));
      const come = after.filter((each) => !before.includes(each));
      const isReplaced = gone.length === 1 && come.length === 1 && gone[0]!.split('/')[0] === come[0]!.split('/')[0];
      this.#demand(gone.length + come.length <= 1 || isReplaced, `${id} goes from [${before}] to [${after}] at once`);
    });
  }

  /**
   * Leader completeness: a new leader has every entry that was ever committed, and therefore every acknowledged write.
   */
  #checkLeader(id: PeerId, state: RaftState): void {
    const { log, term } = state;
    for (const [index, entry] of this.#committed) {
      if (index <= log.baseIndex || entry.term >= term) continue;
      this.#demand(termAt(log, index) === entry.term, `${id} leads term ${term} without the committed entry ${index}`);
    }
    const { index } = this.configuration;
    const own = configuration(state).index;
    const isLater = (this.#committed.get(index)?.term ?? 0) < term;
    this.#demand(!isLater || own >= index, `${id} leads term ${term} by the configuration of ${own}, not ${index}`);
  }

  #demand(holds: boolean, what: string): asserts holds {
    if (!holds) throw new Error(`Raft is broken: ${what}`);
  }
}

function keyOf({ index, term }: LogEntry): string {
  return `${term}.${index}`;
}

function votersOf({ members }: Configuration): string[] {
  return members.filter(({ voter }) => voter).map(({ id, incarnation }) => `${id}/${incarnation}`);
}
