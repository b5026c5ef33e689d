/**
 * Reads a usage record from files. Node only.
 *
 * @packageDocumentation
 */
export { type DirectoryReader, directoryReader, type ReplayQuery } from './node/directory-reader.ts';
export { withEstimates } from './node/estimates.ts';
export { linesOfPaths, type ReadOptions } from './node/record-files.ts';
