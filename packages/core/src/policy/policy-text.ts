export { checkPolicy, type PolicyCheckOptions } from './check-policy.ts';
export { type PolicyCauseTextOptions, type PolicyIssueCause, policyCauseText } from './issue-causes.ts';
export type { PolicyIssue } from './issues.ts';
export { directoryGroupLines, invalidPolicy, isPolicyInvalid, parsePolicy, reviewPolicy } from './parse-policy.ts';
export { PolicyLookup } from './policy-lookup.ts';
