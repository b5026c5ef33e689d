import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The usual endings of files with keys and secrets. No generated secret has one. */
const fileEnding = /\.(?:key|pem|pub|pfx|p12|secret|token|password|txt)$/i;

/** What is left of a variable that nothing has replaced with its value. */
const unexpandedForms: readonly RegExp[] = [
  // Shells, systemd, Compose and Kubernetes: `$NAME`, `${NAME}`, `$(NAME)`, and a command in backticks.
  /\$[\w{(]|^`/,
  // The command prompt of Windows.
  /%[a-z_]\w*%/i,
  // Templates, and the placeholders of manuals.
  /\{\{|^#?\{.*\}|^<.*>$/,
  // The variable's name alone.
  /^[A-Z][A-Z\d_]*_(?:URL|URI|DSN)$|^LIC_HOSTING_DATA$/,
  // What scripts make of a variable that is not set.
  /^(?:undefined|null|None|""|'')$/,
];

/** Whether a text that was given as a path more likely is an unexpanded variable. `./NAME` and `/NAME` never are. */
export function looksUnexpanded(text: string): boolean {
  const isExplicit = /^(?:\.{0,2}|[a-z]:)[/\\]/i.test(text);
  return !isExplicit && unexpandedForms.some((form) => form.test(text.trim()));
}

/** Whether a text that was given as a path more likely is a secret's value, however a shell or a file has wrapped it. */
export function looksLikeSecret(text: string): boolean {
  const bare = text.replaceAll(/[\s"'`]|\\[nr]\W*$/g, '');
  // Only the last name counts, because the volumes of containers are in directories that are named by a hash.
  const name = bare.replace(/^.*[/\\]/, '');
  const isHex = /[\da-f]{64}|^[\da-f]{32,}$/i.test(name);
  const isBase64 = /^[\w+/-]{40,}={1,2}$/.test(bare);
  return isHex || isBase64 || bare.includes('PRIVATEKEY-----');
}

/**
 * The path of a secret's file as a message may show it. Every message about such a file that can't be opened uses this.
 *
 * A password can have any form, so a path that names no file may be the secret itself. Only the directory that exists
 * is shown of it, unless it ends as the name of a file does.
 */
export function redactedPath(path: string): string {
  const isPath = existsSync(path) || fileEnding.test(path);
  if (isPath && !looksLikeSecret(path)) return path;
  let directory = dirname(path);
  while (!existsSync(directory) && directory !== dirname(directory)) directory = dirname(directory);
  return join(directory, '[not shown]');
}

/** The sentence that follows a path which {@link redactedPath} has changed. */
export const redactedPathAdvice = "Specify the path of a file that contains the secret, not the secret's value.";
