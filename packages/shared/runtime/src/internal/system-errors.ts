// Classes of the operating system's errors, for lic's own packages. They may change in any version.
export { isTransient, systemErrorKind } from '../system-errors/error-kinds.ts';
export { troubleCauseOf } from '../system-errors/trouble-cause.ts';
