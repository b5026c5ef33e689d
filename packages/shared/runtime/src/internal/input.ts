// Readers of dates, numbers and variables, for lic's own packages. They may change in any version.
export { readDate } from '../input/dates.ts';
export { environmentProject, environmentVariable } from '../input/environment.ts';
export { doubtAboutNumber, readNumber } from '../input/numbers.ts';
