// The rules of a policy, for lic's own packages. They may change in any version.

export { parseAddressRanges } from './address-ranges.ts';
export { withDefaultCase } from './case-setting.ts';
export { isMemberName } from './check-document.ts';
export { foldCase } from './fold-case.ts';
export { type GroupChange, groupChangesInSteps, groupFields, groupKinds } from './group-changes.ts';
export { hostWarnings } from './host-warnings.ts';
export { listedIssues } from './issues.ts';
export { type LostRule, lostRules } from './lost-rules.ts';
export { doubtAbout } from './name-doubts.ts';
export { NameTable } from './name-table.ts';
export { hasWildcard, isPatternSubject, patternCount } from './patterns.ts';
export { isPriceOf, priceOf } from './prices.ts';
export { reorderedReservations } from './reservation-order.ts';
export { StaleRules } from './stale-rules.ts';
export { withoutQualifiers } from './user-domains.ts';
export type { UserGroup } from './user-groups.ts';
export { UserNames } from './user-names.ts';
