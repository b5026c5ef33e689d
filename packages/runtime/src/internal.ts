// Code for Node that only lic's own packages use. It may change in any version.
export { moveFile, replaceFileWith, syncDirectory } from './node/files.ts';
