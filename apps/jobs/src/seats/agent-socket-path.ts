import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { userName } from '@lic/common/src/system/own-user.ts';
import { isWritableDirectory, memoryRoots, temporaryRoots } from '@lic/common/src/system/temporary-directories.ts';

const pipePrefix = '\\\\.\\pipe\\';

/**
 * The address of the agent at `path`. Node has no Unix sockets on Windows, so there the path of a file stands for a
 * named pipe, and the same script works on all systems.
 */
export function agentAddress(path: string): string {
  if (process.platform !== 'win32' || /^[\\/]{2}[.?][\\/]pipe[\\/]/i.test(path)) return path;
  return `${pipePrefix}lic-${resolve(path).replaceAll(/[:\\]/g, '-')}`;
}

/** The size of `sun_path` without its terminator. Node 20 silently truncates a longer path. */
const socketPathBytesMax = process.platform === 'linux' ? 107 : 103;

/** Why no socket can have this path. Undefined if one can. */
export function whyNoSocket(path: string): string | undefined {
  const bytes = Buffer.byteLength(path);
  if (process.platform === 'win32' || bytes <= socketPathBytesMax) return undefined;
  return `the path has ${bytes} bytes, and the limit is ${socketPathBytesMax} bytes`;
}

/** The name of the socket in its directory. */
export const socketName = 'agent.sock';

/**
 * The agent's default socket, in a directory that only this user can enter. On Windows, a pipe with the user's name.
 * The agent and its jobs pass over the same unusable places.
 */
export function defaultSocketPath(): string {
  if (process.platform === 'win32') return `${pipePrefix}lic-agent-${userName()}`;
  const ofSession = process.env['XDG_RUNTIME_DIR'];
  const socketIn = (root: string): string => join(root, `lic-${process.geteuid?.() ?? -1}`, socketName);
  const paths = [
    ...(ofSession ? [join(ofSession, 'lic', socketName)] : []),
    ...[...temporaryRoots(), ...memoryRoots()].map(socketIn),
  ];
  return paths.find(isUsable) ?? socketIn('/tmp');
}

/** A job can connect to a socket that its sandbox has mounted read-only. */
function isUsable(path: string): boolean {
  if (whyNoSocket(path) !== undefined) return false;
  const directory = dirname(path);
  return existsSync(path) || isWritableDirectory(existsSync(directory) ? directory : dirname(directory));
}

/** `LIC_AGENT`, if it is not empty. */
export function configuredSocketPath(): string | undefined {
  return process.env['LIC_AGENT'] || undefined;
}
