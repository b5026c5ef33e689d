// Code that only lic's own packages use. It may change in any version.
export { peekLog, peekOwner } from './log/peek-log.ts';
