import type { Ask } from '@lic/common/src/remote/admin.ts';
import { isUnknownField } from '@lic/common/src/remote/requests.ts';
import { isLicError } from '@lic/interfaces';
import { type VerbResult, verbResults } from '@lic/protocol/internal/api';

interface SeatsAnswer {
  readonly message: string;
  readonly result: VerbResult<'names'>;
}

/** Fetches all pages of named seats. The list stays cut if the leader, or every reachable server, is too old for pages. */
export async function allSeats(ask: Ask, feature: string | undefined): Promise<SeatsAnswer> {
  const request = { verb: 'names', ...(feature !== undefined && { feature }) } as const;
  const { message, result } = await ask(request);
  let page = verbResults.names.parse(result);
  const seats = [...page.seats];
  try {
    while (page.cut && page.total !== undefined) {
      page = verbResults.names.parse((await ask({ ...request, offset: seats.length })).result);
      seats.push(...page.seats);
    }
  } catch (error) {
    const isLeaderTooOld = isLicError(error) && error.details['reason'] === 'UNKNOWN_COMMAND';
    if (!isUnknownField(error) && !isLeaderTooOld) throw error;
  }
  return { message, result: { seats, cut: page.cut } };
}
