import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { childFailure } from '@lic/common/src/system/child-failure.ts';
import { ownCommand } from '@lic/common/src/system/own-command.ts';
import type { LdapOptions } from '@lic/directory-ldap';
import { type Directory, type DirectoryMember, type GroupReading, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';

/** How long one reading may take, ms. Then its process is killed. */
const readingMsMax = 600_000;

const subject = 'The directory sync process';

/** How to reach an LDAP directory. It is plain JSON. */
export type LdapSettings = Omit<LdapOptions, 'runtime'>;

/** The input of `lic directory read`. It has the password, so it is not passed as an argument. */
export interface DirectoryRequest {
  readonly settings: LdapSettings;
  readonly groups: readonly string[];
}

/** A line of its output. A group's members precede its reading, in parts that are quick to parse. */
export type DirectoryLine =
  | { readonly kind: 'members'; readonly members: readonly DirectoryMember[] }
  | Omit<Extract<GroupReading, { kind: 'found' }>, 'members'>
  | Exclude<GroupReading, { kind: 'found' }>
  | { readonly kind: 'end'; readonly failure?: string };

/**
 * Reads an LDAP directory in a child process, one for each reading. Decoding 50 000 members takes seconds of CPU time,
 * some of it in one piece, which would delay the server's checkouts.
 */
export function processDirectory(settings: LdapSettings, command?: ReturnType<typeof ownCommand>): Directory {
  return {
    async read(groups, signal) {
      const [program, args] = command ?? ownCommand('directory', 'read');
      const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'ignore'], windowsHide: true });
      const { stdin, stdout } = child.on('error', () => {});
      // If the system has no file descriptors left, there are no pipes.
      if (child.pid === undefined || !(stdin instanceof Socket && stdout instanceof Socket))
        throw failed(childFailure(subject, (await once(child, 'error'))[0]));
      const kill = (): void => void child.kill('SIGKILL');
      const overdue = runtime.setTimer(readingMsMax, kill);
      signal.addEventListener('abort', kill);
      try {
        stdin.on('error', kill).write(`${JSON.stringify({ settings, groups } satisfies DirectoryRequest)}\n`);
        return await readingsIn(createInterface({ input: stdout }));
      } catch (error) {
        throw error instanceof LicError ? error : failed(childFailure(subject));
      } finally {
        overdue.cancel();
        signal.removeEventListener('abort', kill);
        kill();
      }
    },
  };
}

/** The lines are not validated, since this program wrote them. Without the last line, nothing is used. */
async function readingsIn(lines: AsyncIterable<string>): Promise<readonly GroupReading[]> {
  const readings: GroupReading[] = [];
  let members: DirectoryMember[] = [];
  for await (const text of lines) {
    const line = JSON.parse(text) as DirectoryLine;
    if (line.kind === 'members') members.push(...line.members);
    else if (line.kind !== 'end') {
      readings.push(line.kind === 'found' ? { ...line, members } : line);
      members = [];
    } else if (line.failure === undefined) return readings;
    else throw failed(line.failure);
  }
  throw failed(childFailure(subject));
}

function failed(message = `${subject} failed or timed out after ${readingMsMax / 1_000} s.`) {
  return new LicError('DIRECTORY_FAILED', message, { retryable: true });
}
