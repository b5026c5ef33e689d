import type { Logger, LogStore, Runtime, StateMachine } from '@lic/interfaces';
import { Applier, type EngineEvents } from '@lic/replication';
import { sleep } from '@lic/runtime/internal/async';
import type { RaftInput, Ready } from '../core/inputs.ts';
import { isResetting, termAt } from '../core/log.ts';
import { configurationAt } from '../core/membership.ts';
import type { RaftState } from '../core/state.ts';
import { encodeConfiguration } from '../wire/configuration.ts';
import { ApplyTimer } from './apply-timer.ts';
import type { RaftOptions } from './options.ts';
import { SnapshotRestorer } from './snapshot-restorer.ts';
import { Snapshotting, type SnapshottingParts } from './snapshotting.ts';
import type { Troubles } from './troubles.ts';

export interface MachineDriverParts<Result>
  extends Required<Pick<SnapshottingParts<Result>, 'phase' | 'historyFor' | 'lowestSent'>> {
  readonly machine: StateMachine<Result>;
  readonly store: LogStore;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly options: Required<RaftOptions>;
  readonly events: EngineEvents<Result>;
  /** The core's state, read only. */
  readonly state: RaftState;
  readonly troubles: Troubles;
  step(input: RaftInput): void;
  /** The state machine can't apply the log further. */
  onRefused(why: string): void;
  /** An entry was handed over out of order. */
  onGap(what: string): void;
}

/** Keeps the state machine at the committed entries: applies them, and takes and restores snapshots. */
export class MachineDriver<Result> {
  readonly applier: Applier<Result>;
  readonly #parts: MachineDriverParts<Result>;
  readonly #applyTimer: ApplyTimer;
  readonly #restorer: SnapshotRestorer<Result>;
  readonly #snapshotting: Snapshotting<Result>;
  readonly #restore = (): Promise<number> => this.#restorer.restore();
  #isStopped = false;

  constructor(parts: MachineDriverParts<Result>) {
    this.#parts = parts;
    const { machine, store, runtime, logger, options, events, state, phase, historyFor, lowestSent, step } = parts;
    this.applier = new Applier(machine, runtime, {
      onResult: (entry, result) => {
        this.#snapshotting.count(entry.data);
        events.onApplied(entry, result);
      },
      // A no-op or configuration entry is reported immediately, so that a leader becomes active before the commands
      // that follow are applied.
      onOwnEntry: ({ index }) => this.#onApplied(index),
      onApplied: (index) => this.#onApplied(index),
      // A command that needs preparing may take long. The followers must apply it at the same time, or they would take
      // the leader's silence for a failure. The pause lets the links write.
      onPreparing: () => {
        step({ kind: 'stalling' });
        return sleep(runtime, 0);
      },
      onPreparedApplied: (forMs) => step({ kind: 'stalled', forMs }),
      onRefused: parts.onRefused,
      onGap: parts.onGap,
    });
    this.#applyTimer = new ApplyTimer(runtime, state, () => this.applier.run());
    this.#restorer = new SnapshotRestorer({
      machine,
      store,
      runtime,
      isFollower: () => state.leader !== null && state.role !== 'leader',
      onRestored: (index, bytes) => this.#snapshotting.restored(index, bytes),
      onWaiting: (why) => this.#onRestoring(why),
    });
    this.#snapshotting = new Snapshotting({
      machine,
      store,
      runtime,
      logger,
      ...options,
      phase,
      metaAt: (at) => ({
        index: at,
        term: termAt(state.log, at),
        config: encodeConfiguration(configurationAt(state, at).members),
      }),
      historyFor,
      lowestSent,
      onDue: () => this.#snapshotIfDue(this.applier.index),
      onSaved: (meta) => step({ kind: 'snapshotSaved', meta }),
      onCompact: (through) => step({ kind: 'compact', through }),
    });
  }

  /** Replaces the state machine by the stored snapshot. */
  restore(): void {
    this.applier.add(this.#restore);
    this.applier.run();
  }

  /** Queues the snapshot and the committed entries of `ready`. */
  add(ready: Ready): void {
    if (ready.restore !== null) this.applier.add(this.#restore);
    if (ready.committed.length > 0) this.applier.add(ready.committed);
  }

  /** Applies what is queued: immediately if a client may wait for it, and otherwise a little later. */
  run(ready: Ready): void {
    const { role } = this.#parts.state;
    // A candidate applies entries while it waits for votes.
    const isUrgent = role === 'leader' || (role === 'candidate' && ready.write === null);
    if (isUrgent || ready.restore !== null) this.applier.run();
    else if (ready.committed.length > 0) this.#applyTimer.set();
  }

  stop(): void {
    this.#isStopped = true;
    this.applier.stop();
    this.#restorer.stop();
    this.#snapshotting.stop();
  }

  #onApplied(index: number): void {
    this.#parts.step({ kind: 'applied', index });
    this.#parts.events.onChange();
    this.#snapshotIfDue(index);
  }

  #snapshotIfDue(index: number): void {
    // While a snapshot from the leader is about to replace the state machine, the log already starts after it.
    const { log } = this.#parts.state;
    const isCurrent = index >= log.baseIndex && !isResetting(log) && !this.applier.isRestoring;
    if (isCurrent && !this.#isStopped) this.#snapshotting.maybe(index);
  }

  /**
   * Reports why the snapshot is unreadable, or that it was read (null). A leader that can't read it transfers
   * leadership.
   */
  #onRestoring(why: string | null): void {
    if (why === null) {
      if (this.#parts.troubles.clear('restoring')) this.#parts.events.onChange();
      return;
    }
    if (this.#parts.troubles.set('restoring', why))
      this.#parts.logger.warn('could not read the latest snapshot', { why });
    if (this.#parts.state.role === 'leader' && !this.#parts.troubles.has('disk')) {
      this.#parts.step({ kind: 'disk', state: 'full' });
      this.#parts.step({ kind: 'disk', state: 'well' });
    }
    this.#parts.events.onChange();
  }
}
