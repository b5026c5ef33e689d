import { describe, expect, it } from 'vitest';
import { floodFaultKinds } from '../faults/fault-kinds.ts';
import { type PeakLoadOptions, peakLoad } from './peak-load.test.fixture.ts';
import type { RunReport } from './run-report.ts';
import { Simulation } from './simulation.ts';

/** Runs the scenario, and returns any violation with the end of the trace. `elections`: the number of election wins. */
async function outcomeOf(
  options: PeakLoadOptions,
): Promise<{ readonly broken: string | undefined; readonly elections: number; readonly report: RunReport }> {
  const report = await new Simulation(peakLoad(options)).run();
  const { violation, terms, trace } = report;
  return { broken: violation && `${violation.message}\n${trace.lines(40).join('\n')}`, elections: terms, report };
}

const kill = { kind: 'crash', atMs: 5_000, lastsMs: 20_000 } as const;
const restart = { kind: 'powerCut', atMs: 5_000, lastsMs: 1_000 } as const;
const isLong = process.env.LIC_LONG === '1';
/** Each kind of flood briefly, one after the other. */
const floods = floodFaultKinds.map((kind, at) => ({ kind, atMs: 5_000 + at * 1_500, lastsMs: isLong ? 500 : 150 }));

describe('at peak load clients keep their seats, and the leader changes only at a fault', { timeout: 120_000 }, () => {
  const load = { clients: 40, each: 1, seconds: 25 };

  it('when the leader dies', async () => {
    expect(await outcomeOf({ ...load, faults: [kill] })).toMatchObject({ broken: undefined, elections: 2 });
  });

  it('when all servers restart', { tags: 'long' }, async () => {
    expect(await outcomeOf({ ...load, faults: [restart] })).toMatchObject({ broken: undefined, elections: 2 });
  });

  it('during floods at the leader', async () => {
    const { broken, elections, report } = await outcomeOf({ ...load, faults: floods });
    expect({ broken, elections }).toEqual({ broken: undefined, elections: 1 });
    expect([...report.faults.keys()]).toEqual(floodFaultKinds);
  });
});

it('a reconnect storm has the same trace again with the same seed', async () => {
  const schedule = peakLoad({ clients: 4, each: 1, seconds: 3, faults: [{ ...restart, atMs: 1_000 }] });
  const play = async (seed: number) => (await new Simulation({ ...schedule, seed }).run()).trace.hash();
  const outcome = await play(1);
  expect(await play(1)).toEqual(outcome);
  expect(await play(2)).not.toEqual(outcome);
});

/** `each` would multiply the length-dependent cost of a long message, so only the small scenario has that flood. */
const otherFloods = floodFaultKinds.filter((kind) => kind !== 'floodHuge');

if (isLong)
  describe('two thousand clients keep their seats', { timeout: 600_000 }, () => {
    const load = { clients: 100, each: 20, seconds: 60 };

    it.each([
      { when: 'the leader dies', faults: [{ ...kill, atMs: 20_000 }], elections: 2 },
      { when: 'all come for their first seat at once', faults: [], elections: 1 },
      { when: 'all servers restart', faults: [{ ...restart, atMs: 20_000 }], elections: 2 },
    ])('when $when', async ({ faults, elections }) => {
      expect(await outcomeOf({ ...load, faults })).toMatchObject({ broken: undefined, elections });
    });

    it('when their only server restarts, and is slow to welcome them', async () => {
      const faults = [{ ...restart, atMs: 20_000 }];
      expect(await outcomeOf({ ...load, servers: 1, faults })).toMatchObject({ broken: undefined, elections: 2 });
    });

    it.each(otherFloods)('during a flood at the leader: %s', async (kind) => {
      // Each second of a flooded queue costs ten times as much CPU time as that of another flood.
      const faults = [{ kind, atMs: 5_000, lastsMs: kind === 'floodQueue' ? 2_000 : 5_000 }];
      expect(await outcomeOf({ clients: 40, each: 20, seconds: 15, faults })).toMatchObject({
        broken: undefined,
        elections: 1,
      });
    });
  });
