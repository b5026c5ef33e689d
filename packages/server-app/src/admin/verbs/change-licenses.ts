// The one path on which the active licenses change (guarantee M2 Active license).

import type { SupersededLicense } from '@lic/core';
import { movedSeatsVersion, refusalError } from '@lic/core/internal/ledger';
import { consensusErrors, errorMessage, isLicError, LicError, type PeerId } from '@lic/interfaces';
import * as z from 'zod';
import type { VerifiedLicense } from '../../cluster/license/license-service.ts';
import { licensesOf } from '../../cluster/license/licenses-of.ts';
import { previewReload } from '../../cluster/license/reload-preview.ts';
import { shortenedWait, shortenedWaitForRival } from '../../cluster/license/shortened-wait.ts';
import { compareTimelines } from '../../cluster/license/timeline-change.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { PeerRoster } from '../../cluster/roster/peer-roster.ts';
import { inQuerySlices } from '../../options/query-slices.ts';
import { mapInSteps } from '../paging/search.ts';
import { policyEffects } from '../policy/policy-effects.ts';
import { inheritedDrain } from './inherited-drain.ts';
import type { OutcomeOf, VerbContext } from './verbs.ts';

const checkSchema = z.object({ license: z.string() });
/** How long a peer may take to check a license, ms. */
const checkMs = 3_000;
/** The characters of each set's hash in a change id. */
const changeIdHashChars = 16;

/** The licenses that a request would put into force. */
export interface PlannedChange {
  readonly next: VerifiedLicense;
  /** The licenses that every reachable server must accept. Absent if the log has all licenses of `next`. */
  readonly incoming?: string;
  /** The answer once the change is made, or if `next` is active already. */
  readonly message: string;
  /** Sentences to append to every answer. */
  readonly remarks?: readonly string[];
}

/** The fields that the requests have in common. */
export interface ChangeRequest {
  readonly verb: 'reload' | 'licenseAdd' | 'licenseRemove';
  readonly dryRun?: boolean | undefined;
  readonly changeId?: string | undefined;
  readonly yes?: boolean | undefined;
}

/** Lets the leader ask this one whether it would accept a license. */
export function answerLicenseChecks({ calls, license }: Pick<ServerContext, 'calls' | 'license'>): void {
  calls.handle('license.check', async (params) => {
    await license.verify(checkSchema.parse(params).license);
    return null;
  });
}

/**
 * Plans a change, and makes it unless the request is a dry run. The log's command replaces the whole set, so no other
 * change may come between planning and proposing: the queue excludes this leader's changes, the term all others.
 */
export function changeLicenses(
  context: VerbContext,
  request: ChangeRequest,
  plan: () => Promise<PlannedChange>,
): Promise<OutcomeOf<'reload'>> {
  const { consensus, licenseChanges } = context;
  const change = async (): Promise<OutcomeOf<'reload'>> => {
    const { term } = consensus.status();
    // A new leader may not have applied its predecessor's last change. A plain reload does not depend on that change.
    const isPlainReload = request.verb === 'reload' && request.changeId === undefined && request.dryRun !== true;
    if (!isPlainReload) await consensus.readBarrier();
    return carryOut(context, request, { ...(await plan()), term });
  };
  return licenseChanges.run(change);
}

async function carryOut(
  context: VerbContext,
  request: ChangeRequest,
  { next, incoming, message, remarks = [], term }: PlannedChange & { readonly term: number },
): Promise<OutcomeOf<'reload'>> {
  const { ledger, consensus, logRules, signerGuard, commit } = context;
  const current = ledger.license();
  if (current !== null) logRules.checkServerExchange(current, next.license, consensus.status().members);
  const superseded = ledger.superseded(next.licenses);
  const drains = current === null ? [] : inheritedDrain(current, next.license, ledger.summary());
  const answer = (...first: string[]): string =>
    [...first, ...remarks, ...drains, ...supersededWarning(superseded)].join(' ');
  const facts = {
    licenseHash: next.hash,
    ...(superseded.length > 0 && { superseded: superseded.map(({ id }) => id) }),
  };
  const activeHash = ledger.summary().licenseHash ?? '';
  const changeId = [activeHash, next.hash].map((hash) => hash.slice(0, changeIdHashChars)).join('-');
  if (activeHash === next.hash)
    return { message: answer(message), result: { ...facts, changed: false, ...(request.dryRun && { changeId }) } };

  if (request.changeId !== undefined && request.changeId !== changeId)
    throw new LicError(
      'LICENSES_CHANGED',
      'Nothing has changed: the licenses differ from the ones that were previewed. Preview the change again.',
    );
  const checked = await checkOnPeers(context, incoming);
  const install = { ...licensesOf(next), ...logRules.installFields };
  const refusal = ledger.installRefusal(install);
  if (refusal !== null) throw refusalError(refusal);
  if (!ledger.summary().isOpen && ledger.shortensSingleWait(next.license)) throw shortenedWait();
  if (ledger.summary().isYielding && ledger.shortensNextWait(next.license)) throw shortenedWaitForRival();
  const ofPolicy = await policyEffects(context, next.license.features, licenseTimeMs(context));
  if (request.dryRun === true)
    return {
      message: answer(
        `Dry run: nothing has changed. ${checked.join(', ')} would accept the ${incoming === undefined ? 'change' : 'license'}.`,
        ...ofPolicy.warnings,
      ),
      result: {
        ...facts,
        changed: false,
        dryRun: true,
        verifiedBy: checked,
        ...(await preview(context, next)),
        ...ofPolicy.facts,
        changeId,
      },
    };

  const judged = request.verb === 'reload' ? undefined : await preview(context, next);
  if (judged !== undefined && request.yes !== true && request.changeId === undefined) refuseLosses(judged, changeId);
  if (consensus.status().term !== term) throw consensusErrors.notInControl(null);
  await signerGuard.installing(next.hash, next.licenses, () => commit({ kind: 'install', ...install }));
  const verified = incoming === undefined ? [] : [`Verified by ${checked.join(', ')}.`];
  return {
    message: answer(message, ...verified, ...ofPolicy.warnings),
    result: { ...facts, changed: true, verifiedBy: checked, ...judged, ...ofPolicy.facts },
  };
}

/** Every reachable server verifies new licenses, and one refusal refuses them. Returns the names of the servers. */
async function checkOnPeers({ peers, calls, roster, self }: VerbContext, license: string | undefined) {
  const asked = license === undefined ? [] : peers.peers().filter((peer) => peers.isUp(peer));
  await Promise.all(
    asked.map((peer) => verifiedBy(roster, peer, calls.call(peer, 'license.check', { license }, checkMs))),
  );
  return [self, ...asked].map((peer) => roster.nameOf(peer));
}

function refuseLosses({ losses, advice, grantsEnding }: Awaited<ReturnType<typeof preview>>, changeId: string): void {
  if (losses.length === 0 && grantsEnding === 0) return;
  const loss = losses[0]?.text ?? 'grants that are in use will end';
  const consequence = [`With this change, ${loss}.`, ...advice].join(' ');
  throw new LicError(
    'NOT_CONFIRMED',
    `Nothing has changed. ${consequence} To confirm the change, send \`changeId\` or \`yes\`.`,
    {
      details: { changeId, consequence },
    },
  );
}

function supersededWarning(superseded: readonly SupersededLicense[]): readonly string[] {
  if (superseded.length === 0) return [];
  const which = superseded.map(({ id, by }) => `license ${by} has superseded license ${id}`).join(', and ');
  return [
    `Warning: ${which}. Using a superseded license raises a critical notice. Such use also appears in the usage record and in this month's usage statement for the vendor.`,
  ];
}

/** License time now. The ledger's own time is that of its last command, which may be days ago. */
export function licenseTimeMs({ ledger, clock }: Pick<VerbContext, 'ledger' | 'clock'>): number {
  return Math.max(ledger.summary().licenseTimeMs, clock.stampMs());
}

function preview(context: VerbContext, next: VerifiedLicense) {
  return inQuerySlices(context, previewInSteps(context, next));
}

function* previewInSteps(context: VerbContext, next: VerifiedLicense) {
  const { ledger, license } = context;
  const pools = yield* mapInSteps(ledger.walkPools(), (pool) => pool);
  const sides = {
    filesBefore: ledger.licenseTexts().map((one) => license.readLicense(one)),
    filesAfter: next.licenses,
    before: ledger.license(),
    after: next.license,
    timeMs: licenseTimeMs(context),
    pools,
    grants: ledger.grants(),
    movesSeats: ledger.summary().ledgerVersion >= movedSeatsVersion,
  };
  yield;
  const changes = yield* previewReload(sides);
  yield;
  return { ...changes, ...(yield* compareTimelines(sides)) };
}

/** Names the server that refuses a license. */
export async function verifiedBy<Value>(
  roster: Pick<PeerRoster, 'nameOf'>,
  peer: PeerId,
  verified: Promise<Value>,
): Promise<Value> {
  try {
    return await verified;
  } catch (error) {
    const server = roster.nameOf(peer);
    throw new LicError('LICENSE_REFUSED', `${server} rejected the license: ${errorMessage(error)}`, {
      cause: error,
      details: { server, reason: isLicError(error) ? error.code : 'INTERNAL' },
    });
  }
}
