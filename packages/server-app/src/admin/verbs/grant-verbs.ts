import type { LedgerCommand } from '@lic/core';
import { hourMs, isLicError, LicError, minuteMs, pluralForm } from '@lic/interfaces';
import { inQuerySlices } from '../../options/query-slices.ts';
import { grantsOf, holderText } from './holder.ts';
import type { Verb, VerbContext } from './verbs.ts';

/** The grants that one command ends. All servers apply a command in one piece. */
export const revokedAtOnceMax = 1_000;

type Revocation = Omit<Extract<LedgerCommand, { kind: 'revoke' }>, 'kind' | 'at'>;

export const revoke: Verb<'revoke'> = async (context, { grants, reason }) => {
  const { ledger } = context;
  const unknown = grants.filter((grant) => ledger.grant(grant) === undefined);
  if (unknown.length > 0) {
    const message = `No such grant: ${unknown.join(', ')}. \`lic status\` lists the current grants.`;
    throw new LicError('ADMIN_FAILED', message, { details: { reason: 'UNKNOWN_GRANT', grants: unknown } });
  }
  await endGrants(context, { grants, reason });
  return {
    message: `${pluralForm(grants.length, 'The grant is', `${grants.length} grants are`)} ending. ${whenFree(context, grants)}`,
    result: { grants },
  };
};

/** Ends all grants of a dead holder, in whatever sessions. Grants that it obtains meanwhile are not looked for. */
export const remove: Verb<'remove'> = async (context, { holder, reason }) => {
  const { ledger } = context;
  const found = await inQuerySlices(context, grantsOf(ledger, holder));
  const grants = found.filter(({ state }) => state === 'active').map(({ id }) => id);
  if (grants.length === 0) {
    const message = `${holderText(holder)} holds no grant that can be removed. To list the holders, run \`lic status\` as an administrator.`;
    throw new LicError('ADMIN_FAILED', message, { details: { reason: 'UNKNOWN_HOLDER', ...holder } });
  }
  await endGrants(context, { grants, reason, as: 'removed' });
  return {
    message: `${holderText(holder)} is removed: ${pluralForm(grants.length, 'its grant is', `its ${grants.length} grants are`)} ending. ${whenFree(context, grants)}`,
    result: { grants },
  };
};

async function endGrants({ commit }: VerbContext, { grants, ...why }: Revocation): Promise<void> {
  for (let at = 0; at < grants.length; at += revokedAtOnceMax) {
    try {
      await commit({ kind: 'revoke', grants: grants.slice(at, at + revokedAtOnceMax), ...why });
    } catch (error) {
      // All grants of one batch may have ended meanwhile, which must not spare the others.
      if (!isLicError(error, 'UNKNOWN_GRANT') || grants.length <= revokedAtOnceMax) throw error;
    }
  }
}

function whenFree({ ledger, freeInMs }: VerbContext, ids: readonly string[]): string {
  const grants = ids.flatMap((id) => ledger.grant(id) ?? []);
  const waitMs = grants.reduce((longestMs, grant) => Math.max(longestMs, freeInMs(grant)), 0);
  if (waitMs === 0) return 'The seats are now available.';
  return `The seats will be freed when the client stops or its lease expires (within about ${roundedUpText(waitMs)}).`;
}

/** A time in the largest unit of which it has at least two. */
export function roundedUpText(ms: number): string {
  if (ms < 2 * minuteMs) return `${Math.ceil(ms / 1000)} s`;
  return ms < 2 * hourMs ? `${Math.ceil(ms / minuteMs)} min` : `${Math.ceil(ms / hourMs)} h`;
}

/** Gives a borrow back without its client, which can't be notified and may use the seats until the borrow expires. */
const returnBorrow: Verb<'return'> = async ({ ledger, borrows }, { borrow }) => {
  const view = ledger.borrow(borrow);
  if (view === undefined) {
    const message = `No borrowed seat has the id ${borrow}. \`lic status\` lists the borrowed seats.`;
    throw new LicError('ADMIN_FAILED', message, { details: { reason: 'UNKNOWN_BORROW', borrow } });
  }
  await borrows.giveBack(borrow);
  const { id, user, host, feature, count, untilMs, share } = view;
  const until = new Date(untilMs ?? 0).toISOString();
  const seats = share === undefined ? 'its seats are free' : 'its seats are free unless a checkout shares them';
  return {
    message: `${id} was returned: ${seats}. ${user}@${host} can't be notified, and may keep using them until ${until}.`,
    result: { borrow: id, user, host, feature, count, until },
  };
};

export { returnBorrow as return };
