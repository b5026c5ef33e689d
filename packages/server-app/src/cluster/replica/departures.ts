import type { ConsensusTiming, PeerId } from '@lic/interfaces';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { PeerRoster } from '../roster/peer-roster.ts';
import { factsTimeoutMs } from './server-facts.ts';

export interface DeparturesParts {
  readonly timing: ConsensusTiming;
  readonly self: PeerId;
  readonly calls: PeerCalls;
  readonly roster: Pick<PeerRoster, 'voters'>;
}

/**
 * Keeps two instances from joining each other (guarantee M9 One instance grants). A server marks itself as leaving
 * before it looks for the instance to join, and an instance that has no quorum without its leaving servers can't be
 * joined. So of two rejoins in opposite directions, at least one sees the other.
 */
export class Departures {
  readonly #parts: DeparturesParts;
  #rejoins = 0;

  constructor(parts: DeparturesParts) {
    this.#parts = parts;
    parts.calls.handle('rivals.isLeaving', () => this.#rejoins > 0);
  }

  /** This server counts as leaving while `rejoin` runs, and from its success until the restart that follows. */
  async leave<Result>(rejoin: () => Promise<Result>): Promise<Result> {
    this.#rejoins++;
    try {
      return await rejoin();
    } catch (error) {
      this.#rejoins--;
      throw error;
    }
  }

  /** Whether a majority of the voters confirms that it stays. A server that has just left does not answer. */
  async keepsQuorum(): Promise<boolean> {
    const { voters } = this.#parts.roster;
    const answers = await Promise.all(voters.map((voter) => this.#stays(voter)));
    return 2 * answers.filter(Boolean).length > voters.length;
  }

  async #stays(voter: PeerId): Promise<boolean> {
    const { calls, self, timing } = this.#parts;
    if (voter === self) return this.#rejoins === 0;
    try {
      return (await calls.call(voter, 'rivals.isLeaving', null, factsTimeoutMs(timing))) === false;
    } catch {
      return false;
    }
  }
}
