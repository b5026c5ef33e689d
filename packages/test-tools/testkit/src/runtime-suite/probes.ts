import type { CapabilityProbes } from '../suite/manifest.ts';
import type { RuntimeCapability, RuntimeCaseContext } from './runtime-world.ts';

/** Probes that detect each capability. */
export function runtimeProbes({ makeWorld }: RuntimeCaseContext): CapabilityProbes<RuntimeCapability> {
  return {
    async canKeepAlive() {
      const { runtime, timersKeepingAlive } = await makeWorld();
      if (timersKeepingAlive === undefined) return false;
      const before = timersKeepingAlive();
      const timer = runtime.setTimer(60_000, () => {});
      const during = timersKeepingAlive();
      timer.cancel();
      return during === before + 1;
    },
    async canStepWall() {
      const { runtime, stepWall } = await makeWorld();
      if (stepWall === undefined) return false;
      const before = runtime.now();
      stepWall(-3_600_000);
      return runtime.now() < before - 3_000_000;
    },
    async isRepeatable() {
      const drawn = await Promise.all([makeWorld(), makeWorld()]);
      const [one, other] = drawn.map(({ runtime }) => runtime.random(32).join());
      return one === other;
    },
  };
}
