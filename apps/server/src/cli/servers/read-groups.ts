import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { writeOut } from '@lic/common/src/output/print.ts';
import { lowerOwnPriority } from '@lic/common/src/system/own-priority.ts';
import { ldapDirectory } from '@lic/directory-ldap';
import { errorMessage } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import type { DirectoryLine, DirectoryRequest } from '../../daemon/directory-process.ts';

const membersPerLine = 1_000;

/**
 * `lic directory read`, a hidden command that servers run as a child process. It answers the request on its standard
 * input, and stops if that input ends, as it does with the server.
 */
export async function readGroups(): Promise<number> {
  lowerOwnPriority();
  const input = createInterface({ input: process.stdin }).on('close', () => process.exit(0));
  const [request] = (await once(input, 'line')) as [string];
  const { settings, groups } = JSON.parse(request) as DirectoryRequest;
  const write = (line: DirectoryLine): void => writeOut(`${JSON.stringify(line)}\n`);
  try {
    for (const reading of await ldapDirectory({ ...settings, runtime }).read(groups, new AbortController().signal)) {
      const members = reading.kind === 'found' ? reading.members : [];
      for (let at = 0; at < members.length; at += membersPerLine)
        write({ kind: 'members', members: members.slice(at, at + membersPerLine) });
      write(
        reading.kind === 'found'
          ? { kind: 'found', ...(reading.unreadable && { unreadable: reading.unreadable }) }
          : reading,
      );
    }
    write({ kind: 'end' });
  } catch (error) {
    write({ kind: 'end', failure: errorMessage(error) });
  }
  return 0;
}
