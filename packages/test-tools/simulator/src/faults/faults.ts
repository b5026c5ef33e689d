import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { ScheduledFault } from '../simulation/schedule.ts';
import { clientFaults } from './client-faults.ts';
import { clockFaults } from './clock-faults.ts';
import { DiskCopies, diskFaults } from './disk-faults.ts';
import {
  type FaultInjector,
  type FaultTools,
  type Injected,
  leaderOf,
  type TriggeredFault,
  type Undo,
} from './fault.ts';
import type { FaultKind } from './fault-kinds.ts';
import { floodFaults } from './flood-faults.ts';
import { networkFaults } from './network-faults.ts';
import { processFaults } from './process-faults.ts';

export interface FaultsParts extends FaultTools {
  readonly seed: number;
  readonly scheduled: readonly ScheduledFault[];
  readonly note: (who: string, what: string) => void;
}

/** The greatest age of a restored disk copy, ms. */
const rolledBackMsMax = 8_000;

/** Injects the scheduled faults, each at its time, if the tracker allows it then. */
export class Faults {
  /** How often each kind was injected. */
  readonly counts = new Map<FaultKind, number>();
  readonly #parts: FaultsParts;
  readonly #actions: Record<FaultKind, FaultInjector>;
  readonly #copies = new DiskCopies();
  readonly #undo = new Set<Undo>();
  readonly #triggeredFaults = new Map<ScheduledFault, TriggeredFault>();
  readonly #untilReclaim = new Set<Undo>();
  #isOver = false;

  constructor(parts: FaultsParts) {
    this.#parts = parts;
    this.#actions = {
      ...processFaults(parts),
      ...networkFaults(parts),
      ...diskFaults(parts, this.#copies),
      ...clockFaults(parts),
      ...clientFaults(parts),
      ...floodFaults(parts),
    };
  }

  /** The contents of a server's disk when it was lost last. */
  lostDisk(server: ClusterServer): ReturnType<DiskCopies['lost']['get']> {
    return this.#copies.lost.get(server);
  }

  /** Records that a server's disk is lost with its machine. */
  loseDisk(server: ClusterServer): void {
    this.#copies.lost.set(server, server.disk.clone());
  }

  start(): void {
    const { world, scheduled } = this.#parts;
    for (const fault of scheduled) {
      world.schedule(fault.atMs - world.nowMs, () => {
        if (!this.#isOver) this.#inject(fault);
      });
      if (fault.kind === 'diskRolledBack') this.#copyBefore(fault);
    }
  }

  /** Stops injecting faults, and ends the active ones. */
  end(): void {
    this.#isOver = true;
    this.#triggeredFaults.clear();
    for (const undo of [...this.#undo]) undo();
    this.#parts.network.heal();
  }

  /** Called after every event, since some faults wait for a certain state. */
  check(): void {
    for (const [fault, ambush] of this.#triggeredFaults) {
      const injected = ambush.waitFor();
      if (injected === undefined) continue;
      this.#triggeredFaults.delete(fault);
      this.#injected(fault, injected);
    }
  }

  /** A server proposes to reclaim a silent session. */
  reclaiming(): void {
    for (const undo of this.#untilReclaim) undo();
    this.#untilReclaim.clear();
  }

  #copyBefore(fault: ScheduledFault): void {
    const { world } = this.#parts;
    const backMs = this.#randomOf(fault).fork('copy').float() * rolledBackMsMax;
    world.schedule(Math.max(0, fault.atMs - backMs - world.nowMs), () => {
      const server = this.#serverOf(fault, this.#randomOf(fault));
      this.#copies.old.set(fault.id, { server, disk: server.disk.clone() });
    });
  }

  #inject(fault: ScheduledFault): void {
    const random = this.#randomOf(fault);
    const { id, kind, lastsMs } = fault;
    const done = this.#actions[kind]({ id, lastsMs, random, server: this.#serverOf(fault, random) });
    if (done === undefined) return;
    if ('waitFor' in done) this.#triggeredFaults.set(fault, done);
    else this.#injected(fault, done);
  }

  #injected(fault: ScheduledFault, injected: Injected): void {
    const { kind, lastsMs: drawnMs } = fault;
    const { world, note, tracker } = this.#parts;
    const { what, disturbs = {}, undo, lastsMs = drawnMs, endsInReclaim, followedBy } = injected;
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    note('fault', `${kind}: ${what}`);
    if (followedBy !== undefined) this.#triggeredFaults.set({ ...fault, kind: 'crashInChange' }, followedBy);
    if (undo === undefined) {
      tracker.touch(disturbs);
      return;
    }
    const calm = tracker.begin(disturbs);
    const once = (): void => {
      if (!this.#undo.delete(once)) return;
      note('fault', `${kind} is over: ${what}`);
      undo();
      calm();
    };
    this.#undo.add(once);
    if (endsInReclaim === true) this.#untilReclaim.add(once);
    world.schedule(lastsMs, once);
  }

  #randomOf({ id }: ScheduledFault): SeededRandom {
    return seededRandom(this.#parts.seed).fork(`fault/${id}`);
  }

  #serverOf({ server }: ScheduledFault, random: SeededRandom): ClusterServer {
    const { servers } = this.#parts;
    const named = server === 'in-control' ? leaderOf(servers) : servers.find(({ rank }) => rank === server);
    return named ?? random.pick(servers);
  }
}
