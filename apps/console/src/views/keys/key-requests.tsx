import type { AskUsers } from '@lic/http-api/internal/users';
import type { VerbResult } from '@lic/protocol/internal/api';
import { signal } from '@preact/signals';
import { connection } from '../../page/connection.ts';
import { useLeaveWarning } from '../../page/use-leave-warning.ts';
import { countText, numberText } from '../../text/numbers.ts';

export type KeyOwner = VerbResult<'userKeys'>['users'][number];

interface NameCounts {
  readonly done: number;
  readonly total: number;
}

const progress = signal<NameCounts | undefined>(undefined);

/** Counts this tab's actions on keys. The list is reloaded after each. */
export const keyActions = signal(0);

/** Sends the requests of a preview, which show no progress and reload nothing. */
export const askForPreview: AskUsers = async (request) =>
  (await connection.admin<(typeof request)['verb']>(request)).result;

/** Runs the requests of an action on `total` names. They outlive the session, which ends soon in a hidden tab. */
export async function withRequests<Result>(total: number, work: (ask: AskUsers) => Promise<Result>): Promise<Result> {
  let done = 0;
  const ask: AskUsers = async (request) => {
    const { result } = await connection.adminBeyondSession<(typeof request)['verb']>(request);
    done += countNames(request);
    progress.value = { done, total };
    return result;
  };
  progress.value = { done, total };
  try {
    return await work(ask);
  } finally {
    progress.value = undefined;
    keyActions.value++;
  }
}

function countNames(request: Parameters<AskUsers>[0]): number {
  return request.verb === 'userAdd' ? request.users.length : (request.names?.length ?? 0);
}

/** How far the running action has come, if there is one. */
export function Progress() {
  return progress.value === undefined ? null : <Running {...progress.value} />;
}

function Running({ done, total }: NameCounts) {
  useLeaveWarning();
  return (
    <p class="muted" role="status">
      {numberText(done)} of {countText(total, 'name')} done. Keep this tab open.
    </p>
  );
}
