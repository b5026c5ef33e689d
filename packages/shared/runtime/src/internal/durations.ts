// Units of time, for lic's own packages. They may change in any version.
export { dayMs, hourMs, minuteMs } from '../time/durations.ts';
