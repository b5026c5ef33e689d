export { checkPolicy } from './check-policy.ts';
export type { PolicyIssue } from './issues.ts';
export { directoryGroupLines, invalidPolicy, isPolicyInvalid, parsePolicy } from './parse-policy.ts';
export { PolicyLookup } from './policy-lookup.ts';
