/**
 * The overload protection of a lic server: its rate limiters, schedulers and memory limits, and the table of all
 * limits.
 *
 * @packageDocumentation
 */
export { AddressRateLimiter } from './address-rate-limiter.ts';
export type { Clock } from './clock.ts';
export { type Concurrency, ConcurrencyLimiter } from './concurrency-limiter.ts';
export { CpuCeiling } from './cpu-budget.ts';
export { FairQueue } from './fair-queue.ts';
export { inSlices } from './in-slices.ts';
export { Inbox, InboxGroup, type InboxOwner, type InboxPolicy } from './inbox.ts';
export { KeyedCounter } from './keyed-counter.ts';
export { limits } from './limits.ts';
export { LowPriorityScheduler } from './low-priority-scheduler.ts';
export { MemoryLimit } from './memory-limit.ts';
export { SharedWork } from './shared-work.ts';
export { StormDetector } from './storm-detector.ts';
export { type Rate, TokenBucket } from './token-bucket.ts';
