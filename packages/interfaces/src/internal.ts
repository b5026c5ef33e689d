// Code that only lic's own packages use. It may change in any version.

export { troubleCauseOf } from './cause.ts';
export { type HeapItem, IndexedHeap } from './collections/indexed-heap.ts';
export { SmallMap } from './collections/small-map.ts';
export { absentIncarnation } from './consensus.ts';
export { tooManyRequests } from './errors.ts';
export { type BusyFileOptions, retryWhileBusy } from './files/busy-file.ts';
export { heartbeatMsOf, leaderTimeoutMsOf, usualLeaderTimeoutMsOf } from './heartbeat-timing.ts';
export { bodyTooLarge } from './http-exchange.ts';
export { readDate } from './input/dates.ts';
export { environmentProject, environmentVariable } from './input/environment.ts';
export { lineAt, withLineFeeds } from './input/lines.ts';
export { doubtAboutNumber, readNumber } from './input/numbers.ts';
export { lookupLimits, setServerTimer } from './name-lookup/lookup.ts';
export { fixedResolver, NameCache, type Resolver } from './name-lookup/name-cache.ts';
export { isTransient, systemErrorKind } from './system-errors.ts';
export { plain, visible } from './text/hidden-characters.ts';
export { plural, pluralForm } from './text/plural.ts';
export { dayMs, hourMs, minuteMs } from './time/durations.ts';
