// Every user of a machine can read the arguments of a process, for as long as it runs.
import { readFileSync } from 'node:fs';

/** A signer's command may contain a PIN, and a configuration key a webhook. */
const secretOptions: ReadonlySet<string> = new Set(['--signer', '--set']);

/** The URL of a proxy or a database with a password. */
const hasPassword = /:.*@|password=/is;

const mask = '***';

let original: Buffer | undefined;

/** The arguments with each secret masked. Those after `--` belong to another program, which shows them anyway. */
export function withoutSecrets(args: readonly string[], keys: readonly string[]): readonly string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  return args.map((arg, at) => {
    if (keys.includes(arg)) return mask;
    if (at >= end) return arg;
    const option = /^(--[a-z-]+)=/.exec(arg)?.[1];
    if (!secretOptions.has(option ?? args[at - 1] ?? '') && !hasPassword.test(arg)) return arg;
    return option === undefined ? mask : `${option}=${mask}`;
  });
}

/**
 * Overwrites the command line that the system shows for this process, if it has a secret. Windows does not let other
 * users read it, and would only change the window's title.
 *
 * @param keys The license keys among the arguments.
 */
export function hideSecretArguments(keys: readonly string[]): void {
  const args = process.argv.slice(2);
  const shown = withoutSecrets(args, keys);
  if (process.platform === 'win32' || shown.every((arg, at) => arg === args[at])) return;
  original ??= originalCommandLine();
  process.title = ['lic', ...shown].join(' ');
}

/** The bytes of `/proc/self/cmdline` from before {@link hideSecretArguments}. Undefined on a system without that file. */
export function originalCommandLine(): Buffer | undefined {
  try {
    return original ?? readFileSync('/proc/self/cmdline');
  } catch {
    return undefined;
  }
}
