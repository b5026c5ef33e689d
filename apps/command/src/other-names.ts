/**
 * The arguments of `lic` for a process that may have been started under the name of a FlexNet tool, through a link or
 * as a copy. Undefined for a command of `lmutil` that lic does not have.
 */
export function argumentsForName({
  argv0,
  argv,
}: Pick<NodeJS.Process, 'argv0' | 'argv'>): readonly string[] | undefined {
  const args = argv.slice(2);
  // The executable has its name in `argv0`, and the npm command in the path of its script.
  const isCalled = (name: RegExp): boolean => name.test(argv0) || name.test(argv[1] ?? '');
  if (isCalled(/(?:^|[\\/])lmstat(?:\.exe)?$/i)) return ['lmstat', ...args];
  if (!isCalled(/(?:^|[\\/])lmutil(?:\.exe)?$/i) || args[0] === 'lmstat') return args;
  return /^-(?:v|h|-version|-help)$/.test(args[0] ?? '') ? ['lmstat', ...args] : undefined;
}

/** FlexNet's `lmstat` has long options with one dash, which Commander would read as several letters. */
export function withLongOptions(args: readonly string[]): readonly string[] {
  return args[0] === 'lmstat' ? args.map((arg) => arg.replace(/^-(?:lm|vd)$/, '-$&')) : args;
}
