import type { LedgerResult } from '@lic/core';
import { type Consensus, errorMessage, type PeerId } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { PeriodicTask } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { FailbackController } from '../leadership/failback-controller.ts';
import type { MemberContext } from '../replica/context.ts';
import { type HashNote, hashNoteEntries } from '../replica/ledger-state-machine.ts';
import type { LogRules } from '../replica/log-rules.ts';
import { quietRounds } from '../replica/quiet-rounds.ts';
import { factsTimeoutMs, type ServerFacts, serverFactsSchema } from '../replica/server-facts.ts';
import { compareStates, isOddOne, type StateDifference, type StateHashes } from './compare-states.ts';

export interface StateHashMonitorParts
  extends Pick<MemberContext, 'runtime' | 'logger' | 'calls' | 'self' | 'roster' | 'facts' | 'timing'> {
  readonly logRules: Pick<LogRules, 'canReplayState'>;
  readonly consensus: Pick<Consensus<LedgerResult>, 'status'>;
  readonly failback: Pick<FailbackController, 'yieldLeadership'>;
  /**
   * Called with a sentence for status and log when this server's state is wrong: the server must withdraw from
   * consensus, and has to be resynced.
   */
  readonly onOdd: (why: string) => void;
}

const differenceSchema = z.object({ index: z.int(), hashes: z.record(z.string(), z.string()) });

/** States are compared at least this often while they change, in rounds: 10 s in profile `lan`. */
const everyRounds = 100;
const callMs = 2_000;

/**
 * Compares the state hashes of all reachable servers while this server is the leader: after 1 024 log entries, and
 * every ten seconds in which something has changed (guarantee M7 States that differ). A server that
 * differs from two others is resynced. If only two can be compared, neither grants until a third one decides. With a
 * shared log, both replay the log instead. Only a difference in two comparisons in a row counts, since the hash and the
 * index of a restored snapshot are set one after the other.
 */
export class StateHashMonitor extends PeriodicTask {
  readonly #parts: StateHashMonitorParts;
  #isBusy = false;
  #comparedIndex = 0;
  #comparedMs = Number.NEGATIVE_INFINITY;
  /** The number of servers in the last conclusive comparison. */
  #comparedServers = 0;
  /** The difference that the last comparison has found. */
  #suspected = '';
  #difference: StateDifference | null = null;
  #isOdd = false;

  constructor(parts: StateHashMonitorParts) {
    super(parts.runtime, quietRounds * parts.timing.roundMs);
    this.#parts = parts;
    parts.calls.handle('state.odd', async (params) => {
      const difference = differenceSchema.parse(params);
      if (parts.logRules.canReplayState || isOddOne(parts.self, difference, notesOf(await parts.facts())))
        this.#beOdd(difference);
      return null;
    });
    parts.calls.handle('state.split', (params) => {
      this.#setDifference(params === null ? null : differenceSchema.parse(params));
      return null;
    });
  }

  /** Whether nothing may be granted here, since the states of servers differ. */
  get isHalted(): boolean {
    return this.#difference !== null || this.#isOdd;
  }

  notices(): readonly Notice[] {
    return this.#difference === null ? [] : [notice('STATE_DIFFERS', splitText(this.#difference.index))];
  }

  /** The last comparison has found no difference. */
  get #isSettled(): boolean {
    return this.#difference === null && this.#suspected === '';
  }

  protected run(): number {
    const pauseMs = this.#parts.timing.roundMs * (this.#isSettled ? quietRounds : 1);
    this.#compareIfDue();
    return pauseMs;
  }

  #compareIfDue(): void {
    const { consensus, runtime, timing } = this.#parts;
    const { state, appliedIndex, peers } = consensus.status();
    if (state !== 'in-control') {
      this.#suspected = '';
      return;
    }
    if (this.#isBusy || this.#isOdd) return;
    const isLong = runtime.monotonic() - this.#comparedMs >= everyRounds * timing.roundMs;
    const hasChanged = appliedIndex !== this.#comparedIndex || peers.length + 1 > this.#comparedServers;
    const isDue = appliedIndex - this.#comparedIndex >= hashNoteEntries || (isLong && hasChanged) || !this.#isSettled;
    if (isDue) void this.#compare();
  }

  async #compare(): Promise<void> {
    const { runtime, logger, consensus } = this.#parts;
    this.#isBusy = true;
    try {
      const { appliedIndex } = consensus.status();
      const servers = await this.#gather();
      if (consensus.status().state !== 'in-control') return;
      const verdict = compareStates(servers);
      this.#comparedMs = runtime.monotonic();
      if (verdict.kind === 'unknown') return;
      this.#comparedIndex = appliedIndex;
      this.#comparedServers = servers.length;
      if (verdict.kind === 'same') {
        this.#suspected = '';
        // A difference is over once the compared servers agree.
        if (this.#difference !== null) this.#notifySplit(null, servers);
        return;
      }
      const suspicion = JSON.stringify([verdict.kind, verdict.kind === 'odd' ? verdict.servers : verdict.hashes]);
      if (suspicion !== this.#suspected) {
        this.#suspected = suspicion;
        return;
      }
      const all = servers.map(({ id }) => id);
      if (verdict.kind === 'odd') await this.#notifyOdd(verdict.servers, verdict, servers);
      // The log decides which state is right.
      else if (this.#parts.logRules.canReplayState) await this.#notifyOdd(all, verdict, servers);
      else this.#notifySplit(verdict, servers);
    } catch (error) {
      logger.warn("could not compare the servers' states", { reason: errorMessage(error) });
    } finally {
      this.#isBusy = false;
    }
  }

  async #gather(): Promise<readonly StateHashes[]> {
    const { calls, facts, roster, self } = this.#parts;
    const answers = roster.voters.map(async (id): Promise<StateHashes | undefined> => {
      if (id === self) return { id, notes: notesOf(await facts()) };
      try {
        const answer = serverFactsSchema.parse(
          await calls.call(id, 'status.facts', null, factsTimeoutMs(this.#parts.timing)),
        );
        // Servers in other states have stopped applying, and may be about to be resynced.
        return answer.state === 'standby' || answer.state === 'in-control' ? { id, notes: notesOf(answer) } : undefined;
      } catch {
        return undefined;
      }
    });
    return (await Promise.all(answers)).flatMap((answer) => answer ?? []);
  }

  async #notifyOdd(
    odd: readonly PeerId[],
    { index, hashes }: StateDifference,
    servers: readonly StateHashes[],
  ): Promise<void> {
    const { logger, calls, roster, self } = this.#parts;
    const difference = { index, hashes };
    logger.error('STATE HASH DIFFERS: some servers have a different state than the others', {
      servers: odd.map((id) => roster.nameOf(id)),
      ...difference,
    });
    if (this.#difference !== null) this.#notifySplit(null, servers);
    const sent = odd.filter((id) => id !== self).map((id) => calls.call(id, 'state.odd', difference, callMs));
    await Promise.allSettled(sent);
    if (odd.includes(self)) this.#beOdd(difference);
    this.#suspected = '';
  }

  #notifySplit(difference: StateDifference | null, servers: readonly StateHashes[]): void {
    const { calls, self } = this.#parts;
    const sent = difference === null ? null : { index: difference.index, hashes: difference.hashes };
    this.#setDifference(sent);
    for (const { id } of servers) if (id !== self) void calls.call(id, 'state.split', sent, callMs).catch(() => {});
  }

  #setDifference(difference: StateDifference | null): void {
    const { logger } = this.#parts;
    if ((difference === null) !== (this.#difference === null)) {
      if (difference === null) logger.info("the servers' states match again; checkouts have resumed");
      else logger.error(splitText(difference.index), { hashes: difference.hashes });
    }
    this.#difference = difference;
  }

  /** Transfers leadership if this server is the leader, and then withdraws from consensus. */
  #beOdd(difference: StateDifference): void {
    if (this.#isOdd) return;
    this.#isOdd = true;
    const why =
      `STATE HASH DIFFERS: this server's state at log index ${difference.index} differs from that of the others. It is out of service ` +
      'until it is resynced, which starts automatically.';
    this.#parts.logger.error(why, { hashes: difference.hashes });
    this.#parts.failback.yieldLeadership().then(
      () => this.#parts.onOdd(why),
      () => this.#parts.onOdd(why),
    );
  }
}

function notesOf({ hashNotes, lastApplied, stateHash }: ServerFacts): readonly HashNote[] {
  return [...hashNotes, { index: lastApplied, hash: stateHash }];
}

function splitText(index: number): string {
  return (
    `STATE HASH DIFFERS between servers at log index ${index}. The third server is needed to decide which is right. Nothing is granted ` +
    '(STATE_DIFFERS) until it is started and the differing server is resynced.'
  );
}
