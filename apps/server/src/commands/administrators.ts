import { rm } from 'node:fs/promises';
import { type AdminRole, adminKeyOf, adminNamePattern } from '@lic/core';
import { protocolLimits } from '@lic/protocol';
import { runtime } from '@lic/runtime';
import { parseDurationMs } from '../config/duration.ts';
import { writeNew } from '../keys/key-files.ts';
import { plain, print, printTable, style } from '../output/print.ts';
import { momentText } from '../output/readable.ts';
import { usageError } from '../usage-error.ts';
import { type AdminOptions, admin } from './admin.ts';

const secretBytes = 32;

/** Options of `lic admin add`. */
export type AddOptions = AdminOptions & {
  readonly role: AdminRole;
  readonly expires?: string;
  /** Where the secret is written. Default: it is printed. */
  readonly out?: string;
};

/** `lic admin add NAME`: draws a secret. The servers get only the public key that follows from it. */
export async function addAdministrator(name: string, { role, expires, out, ...options }: AddOptions): Promise<number> {
  if (!adminNamePattern.test(name))
    throw usageError(
      `${JSON.stringify(name)} can't be the name of an administrator: use letters, digits, and . _ - @ between them.`,
    );
  if (options.json === true && out === undefined) throw usageError('--json needs a file for the secret: -o FILE.');
  const forMs = expires === undefined ? undefined : parseDurationMs(expires);
  if (expires !== undefined && (forMs === undefined || forMs < 1 || forMs > protocolLimits.rightMsMax))
    throw usageError(
      `--expires takes a duration such as 90d or 12h, of at most ten years, not ${JSON.stringify(expires)}.`,
    );
  const secret = Buffer.from(runtime.random(secretBytes)).toString('base64url');
  const { publicKey: key } = await adminKeyOf(secret);
  // Written first, so that no right is given for a secret that is lost.
  if (out !== undefined) await writeNew(out, `${secret}\n`, 0o600);
  let code = 1;
  try {
    const request = { verb: 'adminAdd' as const, name, key, role, ...(forMs === undefined ? {} : { forMs }) };
    code = await admin(request, options, () => {
      print(
        out === undefined ? `The secret of ${name}, which is shown only now:\n${secret}` : `The secret is in ${out}`,
      );
    });
    return code;
  } finally {
    if (code !== 0 && out !== undefined) await rm(out);
  }
}

interface AdministratorFacts {
  readonly name: string;
  readonly role: string;
  readonly until?: string;
  readonly hasEnded?: boolean;
}

/** `lic admin list`. */
export function listAdministrators(options: AdminOptions): Promise<number> {
  return admin({ verb: 'admins' }, options, ({ administrators }) => {
    if (!Array.isArray(administrators) || administrators.length === 0) return;
    print('');
    printTable(
      ['NAME', 'ROLE', 'UNTIL'],
      (administrators as AdministratorFacts[]).map(({ name, role, until, hasEnded }) => {
        const end = until === undefined ? '-' : momentText(until);
        return [plain(name), plain(role), hasEnded === true ? style('yellow', `ended ${end}`) : end];
      }),
    );
  });
}
