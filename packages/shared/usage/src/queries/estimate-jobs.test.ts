import { expect, it } from 'vitest';
import { type EstimateControl, EstimateJobs, estimateLimits } from './estimate-jobs.ts';

function setUp() {
  const timers = new Map<() => void, number>();
  let nowMs = 0;
  const setTimer = (ms: number, fire: () => void) => {
    timers.set(fire, nowMs + ms);
    return { cancel: () => void timers.delete(fire) };
  };
  const pass = (ms: number): void => {
    nowMs += ms;
    for (const [fire, atMs] of [...timers]) if (atMs <= nowMs && timers.delete(fire)) fire();
  };
  const runs: (EstimateControl & { finish(): void })[] = [];
  const jobs = new EstimateJobs(
    { setTimer },
    (_, control) => new Promise((resolve) => runs.push({ ...control, finish: () => resolve([]) })),
  );
  const ask = (feature: string) => jobs.ask({ feature, nowMs });
  const askAndWait = (feature: string) => {
    const answer = ask(feature);
    pass(estimateLimits.answerMs);
    return answer;
  };
  return { runs, pass, ask, askAndWait };
}

it('answers with the progress until the estimate is done, and runs it once', async () => {
  const { runs, pass, ask, askAndWait } = setUp();
  expect(await askAndWait('cad')).toEqual({ progress: 0 });
  for (const progress of [0.25, 0.5]) {
    runs[0]?.onProgress(progress);
    pass(estimateLimits.keptMs - estimateLimits.answerMs - 1);
    expect(await askAndWait('cad')).toEqual({ progress });
  }
  runs[0]?.finish();
  expect(await ask('cad')).toEqual({ progress: 1, pools: [] });
  expect(runs.map(({ signal }) => signal.aborted)).toEqual([false]);
});

it('cancels an estimate that nobody asks for, which makes room for one that had to wait', async () => {
  const { runs, pass, askAndWait } = setUp();
  for (let n = 0; n <= estimateLimits.runningMax; n++) expect(await askAndWait(`f${n}`)).toEqual({ progress: 0 });
  expect(runs).toHaveLength(estimateLimits.runningMax);
  pass(estimateLimits.keptMs);
  await askAndWait(`f${estimateLimits.runningMax}`);
  expect(runs.map(({ signal }) => signal.aborted)).toEqual([true, true, false]);
});
