// What reads a policy's text. It is an entry point of its own, because it loads the YAML parser.
export { checkPolicy, type PolicyCheckOptions } from './check-policy.ts';
export { policyCauseText } from './issue-causes.ts';
export type { PolicyIssue } from './issues.ts';
export { invalidPolicy, isPolicyInvalid, parsePolicy, reviewPolicy } from './parse-policy.ts';
export { policyFileSchema } from './policy-file-schema.ts';
export { PolicyLookup } from './policy-lookup.ts';
