import {
  type Applied,
  type ConfiguredMember,
  type Consensus,
  type ConsensusStatus,
  errorCode,
  type PeerId,
} from '@lic/interfaces';
import { expect } from '../suite/expect.ts';
import type { CapableWorld } from './consensus-world.ts';
import { command, RecordingMachine } from './recording-machine.ts';

/** How many leaders in a row may turn out to be deposed after a fault has ended. */
const deposedLeadersMax = 10;

/** The codes that a proposal may fail with at a leader that loses its leadership or its quorum. */
export const deposedCodes: readonly string[] = ['UNKNOWN', 'NOT_IN_CONTROL', 'NO_QUORUM'];

type CapableServer = CapableWorld['servers'][number];

/** One process of a server, with its engine and its machine. */
export interface Life {
  readonly server: CapableServer;
  readonly consensus: Consensus<string>;
  readonly machine: RecordingMachine;
  /** The engine's events, in order: `applied 3`, `gained 1`, `lost 1`, `transferring ID`. */
  readonly events: string[];
  /** The states, leaders and numbers of members that `onChange` reported, in order. */
  readonly changes: string[];
}

/** One election win: the term, the server, and how much it had applied. */
export interface Gain {
  readonly id: PeerId;
  readonly term: number;
  readonly applied: number;
}

/** The servers of a {@link CapableWorld} as the cases see them. */
export class Triad {
  readonly world: CapableWorld;
  /** The running processes, in start order. */
  up: readonly Life[] = [];
  readonly gains: Gain[] = [];
  readonly #makeMachine: () => RecordingMachine;

  constructor(world: CapableWorld, makeMachine = (): RecordingMachine => new RecordingMachine()) {
    this.world = world;
    this.#makeMachine = makeMachine;
  }

  /** Starts a process of each server, and returns the leader. */
  async bootAll(): Promise<Life> {
    for (const server of this.world.servers) await this.boot(server);
    return this.decided();
  }

  /** Starts a process of `server`. */
  async boot(server: CapableServer): Promise<Life> {
    const life = await this.prepare(server);
    await this.world.run(life.consensus.start(life.machine));
    return life;
  }

  /** Creates a process without starting its engine. */
  async prepare(server: CapableServer): Promise<Life> {
    const consensus = await this.world.run(server.boot());
    const machine = this.#makeMachine();
    const events: string[] = [];
    const changes: string[] = [];
    consensus.on({
      onApplied: (index) => events.push(`applied ${index}`),
      onControlGained: (term) => {
        events.push(`gained ${term}`);
        this.gains.push({ id: server.id, term, applied: machine.applied.length });
      },
      onControlLost: (term) => events.push(`lost ${term}`),
      onTransferring: (to) => events.push(`transferring ${to}`),
      onChange: (status) => changes.push(summaryOf(status)),
    });
    const life = { server, consensus, machine, events, changes };
    this.up = [...this.up, life];
    return life;
  }

  /** Kills the processes simultaneously. */
  async kill(...lives: readonly Life[]): Promise<void> {
    this.up = this.up.filter((life) => !lives.includes(life));
    await this.world.run(Promise.all(lives.map(({ server }) => server.kill())));
  }

  /** Kills the processes simultaneously, and starts new ones. */
  async restart(...lives: readonly Life[]): Promise<void> {
    await this.kill(...lives);
    for (const { server } of lives) await this.boot(server);
  }

  /** The running processes other than `lives`. */
  without(...lives: readonly Life[]): readonly Life[] {
    return this.up.filter((life) => !lives.includes(life));
  }

  /** Waits until one of `lives` is the leader and all of them know it. */
  async decided(lives: readonly Life[] = this.up): Promise<Life> {
    let found: Life | undefined;
    await this.#untilOrFault(() => {
      found = lives.find(({ consensus }) => consensus.status().state === 'in-control');
      const id = found?.server.id;
      return id !== undefined && lives.every(({ consensus }) => consensus.status().leader === id);
    });
    return found as Life;
  }

  /** Like `decided`, for the time after a fault, when a status may be outdated: a read barrier confirms the leader. */
  async confirmed(lives: readonly Life[] = this.up): Promise<Life> {
    for (let deposed = 0; deposed < deposedLeadersMax; deposed++) {
      const leader = await this.decided(lives);
      if ((await this.outcome(leader.consensus.readBarrier())) === 'done') return leader;
      await this.world.pass(this.world.timing.roundMs);
    }
    throw new Error(`${deposedLeadersMax} leaders in a row could not confirm a read`);
  }

  /** Waits until all running servers have applied the same, complete log. Returns the commands' texts. */
  async agreed(): Promise<readonly string[]> {
    const inControl = await this.decided();
    await this.world.run(inControl.consensus.readBarrier());
    await this.#untilOrFault(() => this.up.every(({ machine }) => machine.hash() === inControl.machine.hash()));
    return inControl.machine.texts;
  }

  /** Proposes a command and waits for its result. */
  propose(life: Life, text: string): Promise<Applied<string>> {
    return this.world.run(life.consensus.propose(command(text)));
  }

  /** Proposes commands, and waits for all of them together. */
  proposeAll(life: Life, texts: readonly string[]): Promise<readonly Applied<string>[]> {
    return this.world.run(begin(life, texts));
  }

  /** Waits for a call. Returns its error code, or `done`. */
  outcome(call: Promise<unknown>): Promise<string> {
    return this.world.run(outcomeOf(call));
  }

  /** Waits for `condition`, but throws as soon as a machine has found a fault, which says more than a timeout. */
  async #untilOrFault(condition: () => boolean): Promise<void> {
    const faults = (): string[] => this.up.flatMap(({ machine }) => machine.faults);
    await this.world.until(() => faults().length > 0 || condition());
    expect(faults()).toEqual([]);
  }
}

/** The members that a server knows, sorted by id. */
export function membersOf({ consensus }: Life): readonly ConfiguredMember[] {
  return [...consensus.status().members].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** `members`, in which the server of `learner` has no vote. */
export function withLearner(members: readonly ConfiguredMember[], learner: Life): readonly ConfiguredMember[] {
  return members.map((member) => (member.id === learner.server.id ? { ...member, voter: false } : member));
}

/** One line with the parts of the status that `onChange` reports. */
export function summaryOf({ state, leader, members, isChangingMembers }: ConsensusStatus): string {
  const voters = members.filter(({ voter }) => voter).length;
  return `${state} under ${leader ?? 'nobody'}, ${voters} voters${isChangingMembers ? ' perhaps' : ''}`;
}

/** Proposes commands in order without advancing time, which is left to the caller. */
export function begin(life: Life, texts: readonly string[]): Promise<readonly Applied<string>[]> {
  const answers = Promise.all(texts.map((text) => life.consensus.propose(command(text))));
  // Avoids an unhandled rejection if they fail before the caller awaits them.
  answers.catch(() => {});
  return answers;
}

/** The code that a call fails with, or `done`. */
export function outcomeOf(call: Promise<unknown>): Promise<string> {
  return call.then(() => 'done', errorCode);
}

/** `count` texts that begin with `word`. */
export function numbered(word: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, at) => `${word} ${at + 1}`);
}
