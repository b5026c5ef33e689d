import type { ProposeOptions } from '@lic/interfaces';
import { expect } from '../suite/expect.ts';
import { bulkyCommand, type Recorded, textOf } from './recording-machine.ts';
import { type Life, outcomeOf, type Triad } from './triad.ts';

/** How many findings an error names. After a burst there may be thousands. */
const shownMax = 5;

const certainlyNotApplied = ['REJECTED', 'NOT_IN_CONTROL', 'NO_QUORUM', 'BUSY'];
const contractOutcomes = ['done', 'UNKNOWN', ...certainlyNotApplied];

interface Proposal {
  readonly life: Life;
  readonly text: string;
  /** `pending`, `done` or an error code. */
  outcome: string;
  /** The log index that the answer named. */
  index?: number;
}

/** Records the calls of a case whose outcomes may vary, and checks that the contract allows them for the final log. */
export class History {
  readonly #triad: Triad;
  readonly #proposals: Proposal[] = [];
  readonly #pending = new Set<{ readonly life: Life; readonly name: string }>();
  readonly #faults: string[] = [];
  /** How many calls have been answered. */
  answers = 0;

  constructor(triad: Triad) {
    this.#triad = triad;
  }

  /** Proposes a command that differs from all others, without advancing time. Resolves with its code, or `done`. */
  async propose(life: Life, bytes = bulkyCommand(this.#proposals.length), options?: ProposeOptions): Promise<string> {
    const proposal: Proposal = { life, text: textOf(bytes), outcome: 'pending' };
    this.#proposals.push(proposal);
    const applied = life.consensus.propose(bytes, options).then(({ index }) => {
      proposal.index = index;
      proposal.outcome = 'done';
    });
    proposal.outcome = await this.call(life, 'a proposal', applied);
    return proposal.outcome;
  }

  /** Tracks a call that must be answered, with a code of `propose` or one of `moreCodes`. Resolves with it, or `done`. */
  async call(life: Life, name: string, answer: Promise<unknown>, moreCodes: readonly string[] = []): Promise<string> {
    const call = { life, name };
    this.#pending.add(call);
    const outcome = await outcomeOf(answer);
    this.#pending.delete(call);
    this.answers += 1;
    const isAllowed = contractOutcomes.includes(outcome) || moreCodes.includes(outcome);
    if (!isAllowed && this.#triad.up.includes(life))
      this.#faults.push(`${name} failed with ${outcome}, which is no code of the contract`);
    return outcome;
  }

  /** Waits until the running servers have answered all calls. */
  async answered(): Promise<void> {
    const open = (): string[] =>
      [...this.#pending]
        .filter(({ life }) => this.#triad.up.includes(life))
        .map(({ life, name }) => `${name} at ${life.server.id}`);
    const isWaiting = (): boolean => {
      for (const { life } of this.#pending) if (this.#triad.up.includes(life)) return true;
      return false;
    };
    try {
      // The world's timeout starts again after each answer, so that a slow engine can work off a burst.
      while (isWaiting()) {
        const before = this.answers;
        await this.#triad.world.until(() => this.answers > before || !isWaiting());
      }
    } catch (cause) {
      throw new Error(`never answered: ${shortened(open()).join(', ')}`, { cause });
    }
  }

  /** Proposes one command after another while `goesOn` holds, until one fails or `count` are answered. */
  async write(life: Life, count: number, goesOn = (): boolean => true): Promise<void> {
    for (let written = 0; written < count && goesOn(); written++) if ((await this.propose(life)) !== 'done') return;
  }

  /** Has the leader of `lives` write so much that a snapshot covers all earlier entries, and waits one round. */
  async compact(lives?: readonly Life[]): Promise<void> {
    const { world } = this.#triad;
    await world.run(this.write(await this.#triad.confirmed(lives), 2 * world.snapshotEntries + 1));
    await world.pass(world.timing.roundMs);
  }

  /** Calls a read barrier. If it resolves, the machine must have each command that was answered before the call. */
  async read(life: Life): Promise<void> {
    const { consensus, machine, server } = life;
    const answered = this.#proposals.filter(({ outcome }) => outcome === 'done');
    if ((await this.call(life, 'a read barrier', consensus.readBarrier())) !== 'done') return;
    const texts = new Set(machine.texts);
    const missed = answered.find(({ text }) => !texts.has(text));
    if (missed !== undefined) this.#faults.push(`${server.id} confirmed a read without "${missed.text}"`);
  }

  /** Waits until the running servers agree, and throws if their log contradicts a call. Returns the commands' texts. */
  async verify(): Promise<readonly string[]> {
    const { machine } = await this.#triad.confirmed();
    const texts = await this.#triad.agreed();
    const faults = [...this.#faults];
    const proposed = new Set(this.#proposals.map(({ text }) => text));
    for (const text of texts) if (!proposed.has(text)) faults.push(`"${text}" was applied, but never proposed`);
    const entriesByText = new Map<string, Recorded[]>();
    for (const entry of machine.applied)
      entriesByText.set(entry.text, [...(entriesByText.get(entry.text) ?? []), entry]);
    const lastIndexes = new Map<Life, number>();
    for (const { life, text, outcome, index } of this.#proposals) {
      const [entry, again] = entriesByText.get(text) ?? [];
      if (outcome === 'done' && entry?.index !== index)
        faults.push(`"${text}" was answered, but is not entry ${index}`);
      if (entry === undefined) continue;
      if (again !== undefined) faults.push(`"${text}" was applied twice`);
      if (certainlyNotApplied.includes(outcome)) faults.push(`"${text}" failed with ${outcome}, but was applied`);
      if (entry.index < (lastIndexes.get(life) ?? 0)) faults.push(`"${text}" overtook an earlier proposal`);
      lastIndexes.set(life, entry.index);
    }
    const terms = this.#triad.gains.map(({ term }) => term);
    if (new Set(terms).size < terms.length) faults.push(`a term was won twice: ${terms.join(', ')}`);
    expect(shortened(faults)).toEqual([]);
    return texts;
  }
}

function shortened(findings: readonly string[]): readonly string[] {
  if (findings.length <= shownMax) return findings;
  return [...findings.slice(0, shownMax), `and ${findings.length - shownMax} more`];
}
