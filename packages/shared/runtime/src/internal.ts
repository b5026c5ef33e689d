// Code for Node that only lic's own packages use. It may change in any version.
export { moveFile, replaceFileWith, syncDirectory } from './node/files.ts';
export { looksLikeSecret, looksUnexpanded, redactedPath, redactedPathAdvice } from './node/mistaken-paths.ts';
export { certificatesIn, whyNoPair, whyNoPem } from './node/pem.ts';
