import type { Runtime } from '@lic/interfaces';
import type { CapabilityManifest } from '../suite/manifest.ts';
import type { Cases } from '../suite/promise.ts';

/**
 * - `canKeepAlive`: a pending timer keeps the process alive, unless it was set with `keepAlive: false`. Needs {@link
 *   RuntimeWorld.timersKeepingAlive}.
 * - `canStepWall`: the world can set the wall clock. Needs {@link RuntimeWorld.stepWall}.
 * - `isRepeatable`: the runtimes of two worlds generate the same random bytes, as virtual ones of one seed do. Real
 *   ones must not.
 */
export type RuntimeCapability = 'canKeepAlive' | 'canStepWall' | 'isRepeatable';

/** Declares each {@link RuntimeCapability} of a runtime and its world. */
export type RuntimeCapabilities = CapabilityManifest<RuntimeCapability>;

/** The environment of one case. */
export interface RuntimeWorld {
  readonly runtime: Runtime;
  /** Advances time until `promise` settles, and settles like it. With real time that is `(promise) => promise`. */
  run<Value>(promise: Promise<Value>): Promise<Value>;
  /** Capability `canKeepAlive`: how many pending timers keep the process alive now. */
  timersKeepingAlive?(): number;
  /** Capability `canStepWall`: sets the wall clock forward, or back if `byMs` is negative. */
  stepWall?(byMs: number): void;
}

/** Options of {@link testRuntime}. */
export interface RuntimeSuiteOptions {
  /** Shown in the cases' names. */
  readonly name: string;
  readonly capabilities: RuntimeCapabilities;
  /** Called for each case. */
  makeWorld(): Promise<RuntimeWorld>;
}

/** The context of every group of cases. */
export interface RuntimeCaseContext {
  readonly cases: Cases;
  readonly capabilities: RuntimeCapabilities;
  readonly makeWorld: () => Promise<RuntimeWorld>;
}

/** Waits for `delayMs` on the monotonic clock. */
export function wait({ runtime, run }: RuntimeWorld, delayMs: number): Promise<void> {
  return run(new Promise((resolve) => void runtime.setTimer(delayMs, resolve)));
}
