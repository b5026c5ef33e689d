import type { Grant } from '@lic/client';
import type { LedgerResult } from '@lic/core';
import type { StateMachine } from '@lic/interfaces';
import { checkAddress } from '../checks/address-checks.ts';
import { asCounted, Beliefs } from '../checks/beliefs.ts';
import { checkBookings } from '../checks/booking-checks.ts';
import { ConsensusChecks } from '../checks/consensus-checks.ts';
import { CoverageChecks } from '../checks/coverage-checks.ts';
import { HolderChecks } from '../checks/holder-checks.ts';
import { KeptChecks } from '../checks/kept-checks.ts';
import { LogChecks } from '../checks/log-checks.ts';
import { MeterChecks } from '../checks/meter-checks.ts';
import { RuleChecks } from '../checks/rule-checks.ts';
import { UsageChecks } from '../checks/usage-checks.ts';
import { type BrokenPromise, Violation } from '../checks/violation.ts';
import { History } from '../history/history.ts';
import { checkHistory } from '../history/history-check.ts';
import type { Coverage } from '../rare-paths/rare-paths.ts';
import { RulePaths } from '../rare-paths/rule-paths.ts';
import { describeCommand } from './command-text.ts';
import { clientWayMsMax, electionTimeouts } from './liveness.ts';
import type { Schedule } from './schedule.ts';
import type { Trace } from './trace.ts';

export interface RunChecksParts {
  readonly schedule: Schedule;
  readonly nowMs: () => number;
  readonly trace: Trace;
  readonly coverage: Coverage;
  /** The number of disks that have synced exactly this entry. */
  readonly copiesOf: (index: number, command: Uint8Array) => number;
  /** Since when these hosts have reached a running quorum, with no fault anywhere. Undefined if they don't. */
  readonly calmSinceMs: (hosts: readonly string[]) => number | undefined;
  /** A server proposes a command. */
  readonly onProposed: (command: Uint8Array) => void;
  /** Wraps a server's state machine. */
  readonly watchMachine: (server: string, machine: StateMachine<LedgerResult>) => StateMachine<LedgerResult>;
}

/** All checks of a run. The first violation is noted in the trace, and thrown after the event in which it was found. */
export class RunChecks {
  readonly log: LogChecks;
  readonly consensus: ConsensusChecks;
  readonly beliefs: Beliefs;
  readonly history: History;
  readonly meters: MeterChecks;
  readonly usage: UsageChecks;
  readonly rightful: CoverageChecks;
  readonly holders: HolderChecks;
  readonly #kept: KeptChecks;
  readonly #coverage: Coverage;
  readonly #trace: Trace;
  #violation: Violation | undefined;

  constructor(parts: RunChecksParts) {
    const { schedule, nowMs, trace, coverage, copiesOf, onProposed } = parts;
    const { plan, actions, faults } = schedule;
    const { fail } = this;
    this.#coverage = coverage;
    this.#trace = trace;
    const isHeld = (grant: string): boolean => this.beliefs.isHeld(grant);
    this.beliefs = new Beliefs((feature) => this.log.seatsOf(feature), fail);
    this.history = new History({ nowMs, isHeld });
    this.usage = new UsageChecks(fail);
    this.meters = new MeterChecks(fail);
    this.rightful = new CoverageChecks(fail);
    this.holders = new HolderChecks(fail);
    const rules = new RuleChecks(fail);
    const rulePaths = new RulePaths(coverage);
    this.log = new LogChecks({
      fail,
      quorum: plan.servers === 1 ? 1 : 2,
      isHeld,
      released: (grant) => this.beliefs.release(grant),
      copiesOf,
      nowMs,
      leadership: () => this.consensus.leadership,
      onEntry: (entry) => {
        const { index, command, result, by } = entry;
        trace.add(by, `entry ${index}: ${describeCommand(command, result)}`);
        this.history.applied(entry);
        this.usage.applied(result);
        this.meters.applied(result);
        this.rightful.applied(entry);
        this.holders.applied(entry);
        checkAddress(entry, fail);
        checkBookings(entry, fail);
        rules.applied(entry);
        rulePaths.applied(entry, rules.model);
      },
    });
    this.consensus = new ConsensusChecks({
      fail,
      note: (server, what) => trace.add(server, what),
      nowMs,
      electionTimeoutMaxMs: plan.timing.electionTimeoutMaxMs,
      newestIndex: () => this.log.newestIndex,
      onProposed,
      watchMachine: (server, machine) => parts.watchMachine(server, machine as StateMachine<LedgerResult>),
    });
    this.#kept = new KeptChecks({
      nowMs,
      fail,
      calmSinceMs: parts.calmSinceMs,
      leadership: () => this.consensus.leadership,
      isSteady: plan.failback === 'sticky' && actions.length === 0 && faults.every(({ kind }) => kind !== 'clockStep'),
      backMsMax: electionTimeouts * plan.timing.electionTimeoutMaxMs + clientWayMsMax,
    });
  }

  /** The first violation. */
  get violation(): Violation | undefined {
    return this.#violation;
  }

  readonly fail = (promise: BrokenPromise, message: string): void => {
    if (this.#violation !== undefined) return;
    this.#violation = new Violation(promise, message);
    this.#trace.add('VIOLATION', this.#violation.message);
  };

  /** Records a thrown violation, or an error of the product or the simulator. */
  caught(error: unknown): void {
    const stack = error instanceof Error ? `${error.stack}` : String(error);
    this.#violation ??= error instanceof Violation ? error : new Violation('bug', stack);
  }

  throwViolation(): void {
    if (this.#violation !== undefined) throw this.#violation;
  }

  /** Follows a grant that a client was told of. */
  granted(client: string, grant: Grant): void {
    this.log.answered(grant.id, client);
    this.beliefs.add(client, asCounted(grant, this.log.grant(grant.id)));
    this.rightful.granted(client, grant);
    let wasLost = false;
    grant.on('lost', () => {
      wasLost = true;
      this.#kept.lost(client, grant.id);
    });
    grant.on('resumed', () => {
      if (wasLost) this.#coverage.sometimes('lostThenResumed');
      wasLost = false;
    });
    grant.on('ended', ({ code }) => {
      if (code === 'reclaimed') {
        this.#coverage.sometimes('reclaimedWhileAway');
        this.#kept.reclaimed(client, grant.id);
      }
      if (code === 'idle') this.#coverage.sometimes('endedIdle');
    });
  }

  /** Discards the beliefs of a client whose process has died. */
  died(client: string): void {
    this.beliefs.forget(client);
    this.history.died(client);
  }

  /** Called after every event. */
  check(): void {
    this.beliefs.check();
    this.history.sample();
    this.consensus.check();
    this.#kept.check();
  }

  /** Called at the end, when all calls have been answered. */
  checkHistory(): void {
    const unexplained = checkHistory(this.history.records);
    if (unexplained !== undefined) this.fail(unexplained.promise, unexplained.message);
  }
}
