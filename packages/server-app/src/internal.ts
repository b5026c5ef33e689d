// Code that only lic's own packages use. It may change in any version.
export { acceptClock, type ClockDecision, clockAtStart, decideClock } from './cluster/clock/license-time.ts';
