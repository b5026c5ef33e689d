import { LicError } from '@lic/interfaces';

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;
const hasMethod = (value: unknown, name: string): boolean => isObject(value) && typeof value[name] === 'function';
const invalid = (problem: string): LicError => new LicError('OPTION_INVALID', `options of fileLogStore: ${problem}`);

/** Checks the options of `fileLogStore`, for programs in JavaScript. Throws `OPTION_INVALID`. */
export function checkStoreOptions(options: unknown): void {
  if (!isObject(options)) throw invalid('expected an object such as { directory: "data/log" }');
  const { directory, runtime, segmentBytes, fileSystem, process } = options;
  if (typeof directory !== 'string' || directory === '') throw invalid('directory: expected a path as a string');
  if (segmentBytes !== undefined && !Number.isSafeInteger(segmentBytes))
    throw invalid('segmentBytes: expected a whole number');
  if (runtime !== undefined && !hasMethod(runtime, 'setTimer')) throw invalid('runtime: expected a Runtime');
  if (fileSystem !== undefined && !hasMethod(fileSystem, 'makeFolder'))
    throw invalid('fileSystem: expected a FileSystem, such as the result of nodeFileSystem()');
  if (process !== undefined && !isObject(process)) throw invalid('process: expected a ProcessIdentity');
}
