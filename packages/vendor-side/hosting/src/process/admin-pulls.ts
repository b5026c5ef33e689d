import type { Logger, Runtime } from '@lic/interfaces';
import {
  type HostedAdmins,
  type HostingPullAnswer,
  type HostingPullBody,
  isPresentAdmin,
} from '@lic/vendor/internal/hosting';
import { readAdmins } from '../customer/administrator-keys.ts';
import { readValidKeys } from '../customer/personal-key-list.ts';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { SendPull } from './office-link.ts';

interface AdminPullsParts {
  readonly runtime: Pick<Runtime, 'now' | 'setTimer'>;
  readonly logger: Logger;
  readonly storage: Pick<HostingStorage, 'customer'>;
}

/**
 * Makes each pull report the keys of the customer's admins, and refuse a move that another key has signed. The office
 * then calls that move off, so the rest of the process never sees it, and closes no server for it.
 */
export function withAdmins(sendPull: SendPull, parts: AdminPullsParts): SendPull {
  return async (pull, signal) => {
    if (pull.isSecretCheck === true) return sendPull(pull, signal);
    const body = pull.closedFor === undefined ? pull : await withValidKeys(pull, parts);
    const admins = await reportOf(body.label, parts);
    const answer = await sendPull({ ...body, admins }, signal);
    if (answer.move === undefined || (await areSignersPresent(body.label, answer, parts))) return answer;

    const refusedMove = answer.move.id;
    parts.logger.warn('a move was rejected because the request was not signed by an admin', {
      customer: body.label,
      move: refusedMove,
    });
    // This answer stands even if it still has the move: a restored office may have signed that already.
    return sendPull({ ...body, admins, refusedMove }, signal);
  };
}

/** The report of a closed server allows the signature, so it waits for a later pull if the keys can't be read. */
async function withValidKeys(body: HostingPullBody, { storage }: AdminPullsParts): Promise<HostingPullBody> {
  try {
    return { ...body, validKeys: await readValidKeys(storage.customer(body.label)) };
  } catch {
    return { ...body, closedFor: undefined };
  }
}

/** Undefined if the storage fails or is slow, which must not pass for a failure of the office. */
function reportOf(label: string, { runtime, storage }: AdminPullsParts): Promise<HostedAdmins | undefined> {
  const atMs = Math.floor(runtime.now());
  const reading = readAdmins(storage.customer(label)).catch(() => undefined);
  return new Promise((resolve) => {
    const timer = runtime.setTimer(hostingLimits.pullWaitMsMax, () => resolve(undefined));
    void reading.then((stored) => {
      timer.cancel();
      resolve(stored?.areRolesKnown === true ? { atMs, ...stored.admins } : undefined);
    });
  });
}

/** Reads the keys again, because an administrator may have been removed during the pull. */
async function areSignersPresent(
  label: string,
  { moveSigners = [], adminKey }: HostingPullAnswer,
  { runtime, storage }: AdminPullsParts,
): Promise<boolean> {
  if (moveSigners.length === 0) return true;
  const stored = await readAdmins(storage.customer(label));
  return moveSigners.every((key) => isPresentAdmin(key, stored?.admins, { officeKey: adminKey, nowMs: runtime.now() }));
}
