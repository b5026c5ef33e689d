// Caching and timeouts of DNS lookups, for lic's own packages. They may change in any version.
export { lookupLimits } from '../name-lookup/lookup-limits.ts';
export { fixedResolver, NameCache, type Resolver } from '../name-lookup/name-cache.ts';
export { setServerTimer } from '../name-lookup/server-timer.ts';
