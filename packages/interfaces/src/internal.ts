// Code that only lic's own packages use. It may change in any version.
export { schemeOf, withoutScheme } from './address-scheme.ts';
export { asideName } from './aside-name.ts';
export { type DraftFileSystem, replaceAtomically } from './atomic-replacement.ts';
export { type AnswerTimeout, BlockedTime, blockAdvice, blockLimits, setAnswerTimeout } from './blocked-time.ts';
export { claimAt, nameIn, whyNoRole } from './claims.ts';
export { isLoopback, isLoopbackUrl } from './loopback.ts';
export { pastedSecret } from './pasted-secret.ts';
export { certificateExpiry } from './prometheus/certificate-expiry.ts';
export { type Family, type Sample, single, writeFamilies } from './prometheus/family.ts';
export { Histogram } from './prometheus/histogram.ts';
export { type ProxyUrl, parseProxyUrl } from './proxy-url.ts';
export { type ProcessCalls, runningProcess } from './running-process.ts';
