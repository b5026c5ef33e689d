import type { AdminRequest } from '@lic/protocol';
import { protocolLimits } from '@lic/protocol/internal';
import type { VerbResult } from '@lic/protocol/internal/api';

type UserRequest = Extract<AdminRequest, { verb: 'userKeys' | 'userAdd' | 'userRemove' }>;

/** Sends a request about personal keys, and returns its result. */
export type AskUsers = <Request extends UserRequest>(request: Request) => Promise<VerbResult<Request['verb']>>;

/** Fetches all pages of `userKeys`. */
export async function allUserKeys(ask: AskUsers): Promise<VerbResult<'userKeys'>> {
  let users: VerbResult<'userKeys'>['users'] = [];
  for (let after: string | undefined; ; ) {
    const page: VerbResult<'userKeys'> = await ask({ verb: 'userKeys', ...(after !== undefined && { after }) });
    users = users.concat(page.users);
    if (page.next === undefined) return { users, isRequired: page.isRequired };
    after = page.next;
  }
}

/** Splits a list into parts that each fit one request. */
export function* batchesOf<Item>(items: readonly Item[]): Generator<Item[]> {
  const size = protocolLimits.usersPerRequestMax;
  for (let start = 0; start < items.length; start += size) yield items.slice(start, start + size);
}
