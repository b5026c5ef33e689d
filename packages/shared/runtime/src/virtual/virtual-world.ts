import type { Timer } from '@lic/interfaces';
import { type HeapItem, IndexedHeap } from '../collections/indexed-heap.ts';
import { type SeededRandom, seededRandom } from './random.ts';
import { type VirtualClockOptions, type VirtualRuntime, virtualRuntime } from './virtual-runtime.ts';

/** Something that happens at an instant of true (virtual) time. */
interface VirtualEvent extends HeapItem {
  readonly atMs: number;
  /** Events of the same instant run in the order of their creation. */
  readonly order: number;
  readonly run: () => void;
  cancelled: boolean;
}

/** {@link VirtualWorld.run} stops at the first of these limits. */
export interface RunLimits {
  /** True time, ms since the beginning. */
  readonly untilMs?: number;
  /** A duration from now. */
  readonly forMs?: number;
  /** Checked after every event. */
  readonly until?: () => boolean;
  /** Default 10 million: a run that continues for ever is an error. */
  readonly eventsMax?: number;
}

/** A virtual timeline with all its events, determined by one seed. */
export interface VirtualWorld {
  readonly seed: number | string;
  readonly random: SeededRandom;
  /** True time, ms since the beginning. */
  readonly nowMs: number;
  /** Events run so far. */
  readonly events: number;
  /** A process's runtime. Its randomness depends on the seed and its name. */
  runtime(name: string, options?: VirtualClockOptions): VirtualRuntime;
  /** Schedules an event that belongs to no process (the network, a fault) after `delayMs` of true time. */
  schedule(delayMs: number, run: () => void): Timer;
  /**
   * Runs events in time order until a limit is reached or none is left. The promises of one event settle before the
   * next event begins. Returns whether `until` came true, or true without `until`.
   */
  run(limits?: RunLimits): Promise<boolean>;
  /** Lets promises settle without running an event. */
  settle(): Promise<void>;
  /**
   * Adds a listener, such as an invariant checker, that runs after each event's promises have settled. If it throws,
   * `run` ends.
   */
  onEvent(listener: () => void): void;
}

const eventsMaxDefault = 10_000_000;

/** Makes a world. The same seed and the same calls give the same run, byte for byte. */
export function createVirtualWorld(options: { readonly seed: number | string }): VirtualWorld {
  const random = seededRandom(options.seed);
  const queue = new IndexedHeap<VirtualEvent>((a, b) => a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order));
  const listeners: (() => void)[] = [];
  let nowMs = 0;
  let order = 0;
  let events = 0;
  let isRunning = false;

  const schedule = (delayMs: number, run: () => void): Timer => {
    const atMs = nowMs + (Number.isNaN(delayMs) ? 0 : Math.max(0, delayMs));
    const event: VirtualEvent = { atMs, order: order++, run, cancelled: false, heapIndex: -1 };
    queue.add(event);
    return {
      cancel() {
        event.cancelled = true;
      },
    };
  };

  const run = async (limits: RunLimits): Promise<boolean> => {
    const endMs = Math.min(limits.untilMs ?? Infinity, limits.forMs === undefined ? Infinity : nowMs + limits.forMs);
    const eventsMax = events + (limits.eventsMax ?? eventsMaxDefault);
    await settle();
    for (;;) {
      if (limits.until?.()) return true;
      const next = queue.first();
      if (next === undefined || next.atMs > endMs) {
        if (Number.isFinite(endMs)) nowMs = Math.max(nowMs, endMs);
        return limits.until === undefined;
      }
      if (events >= eventsMax) throw new Error(`virtual world: still not done after ${events} events at ${nowMs} ms`);
      queue.delete(next);
      if (next.cancelled) continue;
      nowMs = next.atMs;
      events++;
      next.run();
      await settle();
      for (const listener of listeners) listener();
    }
  };

  return {
    seed: options.seed,
    random,
    get nowMs() {
      return nowMs;
    },
    get events() {
      return events;
    },
    schedule,
    settle,
    onEvent: (listener) => void listeners.push(listener),
    async run(limits = {}) {
      if (isRunning) throw new Error('virtual world: run was called while it runs');
      isRunning = true;
      try {
        return await run(limits);
      } finally {
        isRunning = false;
      }
    },
    runtime: (name, clock) =>
      virtualRuntime({
        name,
        clock: clock ?? {},
        random: random.fork(`runtime/${name}`),
        schedule,
        trueMs: () => nowMs,
      }),
  };
}

/** After one macrotask, every promise that needs no event has settled. */
function settle(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
