// Code that only lic's own servers use. It may change in any version.
export { boundedLogger } from './bounded-logger.ts';
export { CpuBudget } from './cpu-budget.ts';
export { type DenialOwner, DenialThrottle, DenialThrottleGroup } from './denial-throttle.ts';
export { networkOf } from './network-of.ts';
