import {
  compareVersions,
  describeLoss,
  describeTimeline,
  type License,
  type SeatTimeline,
  seatTimelines,
  type TimelineLoss,
} from '@lic/core';
import { licensesInForce, poolKey, startText, summarizeLicenses, timelineLossesInSteps } from '@lic/core/internal';
import type { TimelineChange } from '@lic/protocol/internal/api';
import type { ReloadSides } from './reload-preview.ts';

/** The most timelines, and the most losses, that a preview lists. */
export const previewTimelinesMax = 1_000;

type Sides = Pick<ReloadSides, 'filesBefore' | 'filesAfter' | 'timeMs'>;

/** Compares the seats of each feature from now on, in steps between which other work can run. */
export function* compareTimelines(sides: Sides): Generator<void, Omit<TimelineChange, 'changeId'>> {
  const { timeMs } = sides;
  const before = seatTimelines(sides.filesBefore, timeMs);
  yield;
  const after = seatTimelines(sides.filesAfter, timeMs);
  yield;
  const losses = yield* timelineLossesInSteps(before, after);
  yield;
  return {
    ...(yield* changedTimelines(before, after, losses)),
    losses: losses.slice(0, previewTimelinesMax).map((loss) => ({
      feature: loss.feature,
      version: loss.version,
      at: new Date(loss.atMs).toISOString(),
      before: loss.before,
      after: loss.after,
      text: describeLoss(loss, timeMs, { withZone: true }),
    })),
    lossCount: losses.length,
    waiting: leftWaiting(losses, after, timeMs),
    advice: losses.length === 0 ? [] : adviceOn(sides),
  };
}

function* changedTimelines(
  before: readonly SeatTimeline[],
  after: readonly SeatTimeline[],
  losses: readonly TimelineLoss[],
): Generator<void, Pick<TimelineChange, 'timelines' | 'timelinesLeftOut'>> {
  const byPool = (all: readonly SeatTimeline[]) => new Map(all.map((one) => [poolKey(one.feature, one.version), one]));
  const [was, will] = [byPool(before), byPool(after)];
  const text = (timeline: SeatTimeline | undefined) => (timeline ? describeTimeline(timeline) : 'not licensed');
  const losing = new Set(losses.map(({ feature }) => feature));
  let timelinesLeftOut = 0;
  const timelines: TimelineChange['timelines'][number][] = [];
  for (const [key, { feature, version }] of new Map([...was, ...will])) {
    yield;
    const old = was.get(key);
    const next = will.get(key);
    if (JSON.stringify(old?.steps) === JSON.stringify(next?.steps)) continue;
    if (timelines.length === previewTimelinesMax) {
      timelinesLeftOut++;
      continue;
    }
    // `losses` names only one version of a feature, although several may shrink.
    const ownLosses = yield* timelineLossesInSteps(old ? [old] : [], next ? [next] : []);
    timelines.push({
      feature,
      version,
      before: text(old),
      after: text(next),
      hasDates: [old, next].some((side) => (side?.steps.length ?? 0) > 1),
      ...(ownLosses.some((loss) => losing.has(loss.feature)) && { isLoss: true }),
    });
  }
  return { timelines, ...(timelinesLeftOut > 0 && { timelinesLeftOut }) };
}

/** The features that lose all seats now, and get seats again later. */
function leftWaiting(losses: readonly TimelineLoss[], after: readonly SeatTimeline[], timeMs: number): string[] {
  const lost = new Map(
    losses.filter((loss) => loss.atMs <= timeMs && loss.after === 0).map((loss) => [loss.feature, loss]),
  );
  const waiting = new Set<string>();
  for (const { feature, version, suite = [], tokens = [], steps } of after) {
    if (!steps.some(({ count }) => count !== 0)) continue;
    for (const served of steps[0]?.count === 0 ? [{ name: feature, version }, ...suite, ...tokens] : []) {
      const loss = lost.get(served.name);
      if (loss !== undefined && compareVersions(served.version, loss.version) >= 0) waiting.add(served.name);
    }
  }
  return [...waiting];
}

/** Explains the losses that new licenses cause by taking the place of others. */
function adviceOn({ filesBefore, filesAfter, timeMs }: Sides): string[] {
  const isNew = ({ signature }: License): boolean =>
    !filesBefore.some((one) => one.signature.value === signature.value);
  return filesAfter.filter(isNew).flatMap((license) => {
    const { id, supersedes = [] } = license;
    const gone = licensesInForce(filesBefore).filter((one) => one.id === id || supersedes.includes(one.id));
    if (gone.length === 0) return [];
    const ids = gone.map((one) => one.id);
    const what = ids.includes(id)
      ? `The new license ${id} replaces the one with the same id`
      : `License ${id} supersedes ${ids.join(', ')}`;
    const startMs = Date.parse(summarizeLicenses([license])[0]?.startsAt ?? '');
    return startMs > timeMs
      ? `${what} immediately, but does not start until ${startText(startMs)}. Run \`lic license add\` then, or ask the vendor for a license that also covers the gap.`
      : `${what}. If it was meant to add seats, ask the vendor for a separate license, and load that with \`lic license add\`.`;
  });
}
