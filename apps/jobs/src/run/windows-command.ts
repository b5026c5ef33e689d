import { statSync } from 'node:fs';
import { win32 } from 'node:path';
import { LicError } from '@lic/interfaces';

/** The longest line that cmd.exe accepts, in characters. */
export const batchLineCharsMax = 8_191;

/** The arguments of `spawn`. */
export interface Launch {
  readonly file: string;
  readonly args: readonly string[];
  /** The arguments are quoted already. */
  readonly windowsVerbatimArguments?: boolean;
}

/** The path of a program of Windows itself. A bare name would be searched in the working directory first. */
export const systemProgram = (name: string): string =>
  win32.join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', name);

/**
 * How to start a command on Windows. It is searched as cmd.exe does, so `npm` finds `npm.cmd`. Only cmd.exe can run
 * such a batch file, so its arguments are quoted to stay text.
 *
 * @throws `PROGRAM_NOT_FOUND` for a missing batch file, and `PROGRAM_NOT_EXECUTABLE` for arguments that none can take.
 */
export function windowsLaunch(
  command: string,
  args: readonly string[],
  { env = process.env, isFile = isExistingFile } = {},
): Launch {
  const file = candidates(command, env).find((path) => isFile(path)) ?? command;
  if (!batchExtension.test(file)) return { file, args };
  if (!isFile(file)) throw new LicError('PROGRAM_NOT_FOUND', `${command}: the program does not exist`);
  const refuse = (why: string) => new LicError('PROGRAM_NOT_EXECUTABLE', `${command}: it is a batch file, and ${why}`);
  if (args.some((arg) => /[\r\n]/.test(arg))) throw refuse("batch files can't accept an argument with a line break");
  const line = [`"${file}"`, ...args.map(batchArgument)].join(' ').replaceAll('%', literalPercent);
  const shell = systemProgram('cmd.exe');
  // No AutoRun commands, no expansion of `!NAME!`, and only the outer quotes are removed.
  const shellArgs = ['/d', '/e:on', '/v:off', '/s', '/c', `"${line}"`];
  if ([shell, ...shellArgs].join(' ').length > batchLineCharsMax)
    throw refuse(`its command line is limited to ${batchLineCharsMax} characters`);
  return { file: shell, args: shellArgs, windowsVerbatimArguments: true };
}

const batchExtension = /\.(bat|cmd)$/i;
/** Other entries of `PATHEXT`, such as `.js`, are documents that only the desktop can open. */
const programExtension = /\.(com|exe|bat|cmd)$/i;

/** The paths that `command` may mean, in the order of the search. */
function candidates(command: string, env: NodeJS.ProcessEnv): readonly string[] {
  const extensions = (env['PATHEXT'] ?? '.COM;.EXE;.BAT;.CMD').split(';').filter((one) => programExtension.test(one));
  const names = programExtension.test(command) ? [command] : extensions.map((extension) => command + extension);
  const here = env['NoDefaultCurrentDirectoryInExePath'] === undefined ? ['.'] : [];
  const onPath = (env['PATH'] ?? '').replaceAll('"', '').split(';').filter(Boolean);
  const directories = /[\\/:]/.test(command) ? ['.'] : [...here, ...onPath];
  return directories.flatMap((directory) => names.map((name) => win32.resolve(directory, name)));
}

function isExistingFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** cmd.exe has no escape for `%` inside quotes. An empty substring of `%cd%` behind it keeps it from naming a variable. */
const literalPercent = '%%cd:~,%';

/**
 * Quotes as Rust's standard library does since CVE-2024-24576. A quote is doubled, so cmd.exe stays inside the quotes
 * however often the batch file passes the argument on. The `\"` of cross-spawn ends them, and `"&calc&"` is executed.
 * Plain words get no quotes, since batch files compare `%1` with them.
 */
function batchArgument(arg: string): string {
  if (/^[\w#$*+./:?@\\-]+$/.test(arg)) return arg;
  return `"${arg.replaceAll(/(\\*)("|$)/g, '$1$1$2$2')}"`;
}
