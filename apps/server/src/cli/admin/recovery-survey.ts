import { askAdmin, bestReport, type StatusAnswer } from '@lic/common/src/remote/requests.ts';
import { resolveAccess, type ServerListOptions } from '@lic/common/src/remote/server-list.ts';
import { parseLicense, splitLicenses } from '@lic/core';
import { isLicError } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import { type VerbResult, verbResults } from '@lic/protocol/internal/api';

type Server = StatusReport['servers'][number];

/** What can be learned about a server before it is recovered. A fact is undefined if no server has supplied it. */
export interface RecoverySurvey {
  readonly name: string;
  readonly state: Server['state'] | undefined;
  /** The other servers of the license, as this server sees them. */
  readonly others: readonly Server[] | undefined;
  /** The servers that have answered this command. */
  readonly answered: readonly string[];
  readonly licenses: readonly { readonly id: string; readonly issuedAt: string }[] | undefined;
  readonly preview: VerbResult<'recoveryPreview'> | { readonly whyUnknown: string };
}

/** Only reads. `target` is a name or a rank. A server that does not answer, or refuses, is no error. */
export async function surveyServer(
  target: string,
  answers: readonly StatusAnswer[],
  options: ServerListOptions,
): Promise<RecoverySurvey> {
  const given = answers.filter((answer) => 'report' in answer);
  const isTarget = ({ name, rank }: Pick<Server, 'name' | 'rank'>): boolean => [name, String(rank)].includes(target);
  const own = given.find(({ from }) => from !== undefined && isTarget(from));
  const servers = (own?.report ?? bestReport(answers))?.servers;
  const server = servers?.find(isTarget);
  const name = server?.name ?? target;
  const licenses =
    own?.license === undefined ? undefined : splitLicenses(own.license).map((text) => parseLicense(text));
  return {
    name,
    state: server?.state,
    others: server && servers?.filter((other) => other !== server),
    answered: given.flatMap(({ from }) => (from === undefined ? [] : [from.name])),
    licenses: licenses?.map(({ id, issuedAt }) => ({ id, issuedAt })),
    preview:
      own === undefined ? { whyUnknown: `${name} did not respond to this command` } : await ask(name, own, options),
  };
}

async function ask(
  name: string,
  { server }: StatusAnswer,
  options: ServerListOptions,
): Promise<RecoverySurvey['preview']> {
  try {
    const { result } = await askAdmin([server], await resolveAccess(options), { verb: 'recoveryPreview' });
    return verbResults.recoveryPreview.parse(result);
  } catch (error) {
    if (!isLicError(error)) throw error;
    if (error.code === 'UNAUTHORIZED') return { whyUnknown: `a token that ${name} accepts is required` };
    return { whyUnknown: `the request failed with ${error.code}` };
  }
}
