import type { QueryRequest } from '@lic/protocol';
import type { VerbResult } from '@lic/protocol/internal/api';
import { type PublicFields, personalName, personalText, publicPart } from '../../observe/status/public-fields.ts';
import { publicGrantFields, publicHolderFields, publicPoolFields } from '../../observe/status/public-report.ts';

type Verb = QueryRequest['verb'];

const request = { feature: true, ...publicHolderFields } as const;

/** What callers without a role see of each public query. They see only the numbers of a query that is missing here. */
const publicAnswerFields: { readonly [Name in Verb]?: PublicFields<VerbResult<Name>> } = {
  me: { server: true, signIn: { provider: true, loginRedirect: true }, hosted: { renewUrl: true } },
  site: {
    triads: {
      vendor: true,
      vendorKeys: true,
      servers: { key: true, addresses: true },
      health: true,
      problem: { severity: true, text: true },
      full: true,
      nextEnd: { at: true, feature: true },
      consoles: true,
    },
  },
  licenses: {
    licenses: {
      id: true,
      vendor: true,
      licensee: true,
      issuedAt: true,
      startsAt: true,
      endsAt: true,
      supersededBy: true,
    },
  },
  pools: { rows: publicPoolFields, licenseHash: true },
  grants: { rows: publicGrantFields, counts: {}, next: true, rest: true },
  queue: { rows: { ...request, id: true, version: true, until: true }, rest: true },
  denials: {
    rows: {
      ...request,
      at: true,
      code: true,
      advice: true,
      // Messages and rules of the policy name people.
      message: personalText,
      rule: ({ source, where, text }, areNamesPublic) => ({
        source,
        where,
        text: source === 'policy' ? personalName(text, areNamesPublic) : text,
      }),
    },
  },
  users: { rows: { user: personalName, hosts: personalName, groups: personalName, named: {} } },
  policySeats: { clients: {} },
  history: { from: true, pools: { feature: true, version: true, peaks: true } },
};

/** The answer to a query for a caller without a role. */
export function publicAnswer<Result>(verb: Verb, result: Result, areNamesPublic: boolean): Result {
  return publicPart(result, (publicAnswerFields[verb] ?? {}) as PublicFields<Result>, areNamesPublic);
}
