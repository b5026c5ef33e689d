import { dayMs, hourMs, minuteMs } from '@lic/runtime/internal/durations';
import type { SeededRandom, VirtualRuntime } from '@lic/testkit';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { type FaultInjector, type FaultTools, type Injected, someProduct } from './fault.ts';
import type { episodeFaults } from './fault-kinds.ts';
import { powerCut } from './process-faults.ts';

type ClockFault = 'drift' | 'clockStep' | 'clockLeap' | 'clientClockStep' | (typeof episodeFaults)[number];

/** Faults of clocks. Drift stays within the bound that the lease rule assumes. */
export function clockFaults(tools: FaultTools): Record<ClockFault, FaultInjector> {
  const { servers, plan } = tools;
  return {
    drift: ({ server, random }) => {
      const runtime = random.chance(0.5) && server.isUp ? server.runtime : someProduct(tools, random)?.runtime;
      const drift = (random.float() - 0.5) * 2 * driftMax(plan.settings.drift);
      runtime?.setDrift(drift);
      return runtime && { what: `${runtime.name}, ${(drift * 100).toFixed(2)} %` };
    },
    clockStep: ({ server, random }) => (server.isUp ? stepClock(server.runtime, random) : undefined),
    clockLeap: ({ random }) => {
      const byMs = random.between(61, 1_440) * minuteMs;
      stepAllClocks(servers, byMs);
      return { what: `all servers by ${byMs / minuteMs} min` };
    },
    fullStop: ({ random }) => {
      const forMs = random.between(2, 40 * 24) * hourMs;
      const cut = powerCut(tools, random);
      stepAllClocks(servers, forMs);
      return { ...cut, what: `all servers for ${forMs / hourMs} h` };
    },
    wrongStart: ({ random, lastsMs }) => {
      const byMs = random.between(2, 40 * 24) * hourMs;
      const { undo: boot, ...cut } = powerCut(tools, random);
      stepAllClocks(servers, byMs);
      const booting = tools.world.schedule((random.float() * lastsMs) / 4, boot);
      const undo = (): void => {
        booting.cancel();
        boot();
        stepAllClocks(servers, -byMs);
      };
      return { ...cut, what: `all servers start ${byMs / hourMs} h ahead`, undo };
    },
    wrongYear: ({ random }) => {
      const byMs = random.between(36, 1_000) * dayMs;
      stepAllClocks(servers, byMs);
      return { what: `all servers by ${byMs / dayMs} days`, undo: () => stepAllClocks(servers, -byMs) };
    },
    clientClockStep: ({ random }) => stepClock(someProduct(tools, random)?.runtime, random),
  };
}

/** The clock belongs to the host, so the next process has it too. */
export function stepAllClocks(servers: readonly ClusterServer[], byMs: number): void {
  for (const server of servers) {
    if (server.isUp) server.runtime.stepWall(byMs);
    server.clock = { ...server.clock, wallOffsetMs: (server.clock.wallOffsetMs ?? 0) + byMs };
  }
}

/** The drift that one clock may have if two clocks may differ by `apart`: one may be slow while the other is fast. */
function driftMax(apart: number): number {
  return 0.9 * (apart / (2 + apart));
}

/** Sets a clock wrong, and corrects it later. */
function stepClock(runtime: VirtualRuntime | undefined, random: SeededRandom): Injected | undefined {
  if (runtime === undefined) return undefined;
  const sign = random.chance(0.5) ? 1 : -1;
  const byMs = sign * random.float() * random.pick([2_000, 2 * minuteMs, 100 * minuteMs]);
  runtime.stepWall(byMs);
  return { what: `${runtime.name} by ${Math.round(byMs)} ms`, undo: () => runtime.stepWall(-byMs) };
}
