import type { ClientLocation, Forecast, RequesterAttributes, SupposedCheckout } from '@lic/core';
import { denialCodes, holderFieldsVersion, wordedDenial } from '@lic/core/internal/ledger';
import { LicError } from '@lic/interfaces';
import { inQuerySlices } from '../../options/query-slices.ts';
import { notInForce } from '../../sessions/requests/session-commands.ts';
import { grantText, ruleLines, seenLines, verdictLines } from './explanation-text.ts';
import { groupLines } from './policy-groups.ts';
import type { Verb, VerbContext } from './verbs.ts';

/** A release that every maintenance period covers. */
const earliestRelease = '1970-01-01';

/** Says whether the policy lets a user have one seat of a feature, and lists the rules that match. */
export const policyExplain: Verb<'policyExplain'> = async (context, { verb: _verb, feature, ...given }) => {
  const { ledger } = context;
  if (!ledger.isLicensed(feature)) {
    const message = `"${feature}" is not licensed, so no policy applies to it. \`lic status\` lists the features.`;
    throw new LicError('ADMIN_FAILED', message, { details: { reason: 'UNKNOWN_FEATURE', feature } });
  }
  const { requester, seen } = await completeRequester(context, feature, given);
  const { user } = requester;
  const explanation = ledger.explainPolicy(feature, requester);
  const found = forecast(context, {
    ...requester,
    ...namesOf(requester),
    feature,
    count: 1,
    releasedAt: earliestRelease,
  });
  // The servers' own denials, such as that for a missing personal key, say nothing about this user.
  const denial = found.granted || denialCodes[found.denial.code].source === 'server' ? undefined : found.denial;
  // The policy's verdict also holds while checkouts are denied for another reason, such as a full pool.
  const code = explanation.code ?? (denial?.code === 'RESERVED' ? denial.code : undefined);
  const dependsOn = ledger.locationDependencies?.(feature, requester, code) ?? [];
  const groups = ledger.explainGroups(user);
  const [message, ...details] = verdictLines({ user, feature, explanation, denial, dependsOn });
  const lines = [
    ...details,
    ...seenLines(requester.via ?? user, seen),
    ...ruleLines(explanation, user),
    ...groupLines(ledger.policy()?.document.rules ?? [], user, feature, groups),
  ];
  const facts = { ...(denial && { checkoutCode: denial.code }), ...(seen && { seen }) };
  return {
    message,
    result: { user, feature, ...explanation, ...facts, ...(dependsOn.length > 0 && { dependsOn }), groups, lines },
  };
};

/** Says whether a checkout would be granted now. A quorum confirms the answer, as it would confirm a real checkout. */
export const explain: Verb<'explain'> = async (context, { verb: _verb, ...request }) => {
  const { consensus, ledger, contextOf, withOpeningTime } = context;
  const { user, host, feature, more = [] } = request;
  const { requester, seen } = await completeRequester(context, feature, request);
  await consensus.readBarrier();
  const items = [request, ...more];
  const { isHalted } = contextOf(items.map((item) => item.feature));
  const why = notInForce(ledger.summary(), { more, isHalted });
  if (why !== undefined) throw new LicError('NOT_READY', why, { retryable: true });
  const credential = context.userVerbs.credentialOf?.(context, requester.via ?? user);
  const supposed = { ...request, ...namesOf(requester), address: requester.address, ...(credential && { credential }) };
  const found = forecast(context, supposed);

  // The policy keeps an entry for each feature that it is asked about, so callers must not invent any.
  const asked = items
    .filter((item) => ledger.isLicensed(item.feature))
    .map(({ feature: name, display = '' }) => ({ name, requester: { ...requester, display } }));
  const deciding = found.granted ? asked : asked.filter(({ name }) => name === found.denial.feature);
  const code = found.granted ? undefined : found.denial.code;
  const dependsOn = deciding.flatMap((one) => ledger.locationDependencies?.(one.name, one.requester, code) ?? []);
  const rules = asked.flatMap((one) => {
    const lines = ruleLines(ledger.explainPolicy(one.name, one.requester), user);
    if (more.length === 0 || lines.length === 0) return lines;
    return [`  "${one.name}":`, ...lines.map((line) => `  ${line}`)];
  });
  // Only rules look at the address, so it is worth a mention only if there are rules for addresses.
  const usesSeen = seen !== undefined && ledger.policy()?.document.rules.some(({ by }) => by === 'address') === true;
  const lines = [...(usesSeen ? seenLines(requester.via ?? user, seen) : []), ...rules];
  const details = {
    ...(usesSeen && { seen }),
    ...(dependsOn.length > 0 && { dependsOn }),
    ...(lines.length > 0 && { lines }),
  };

  if (!found.granted) {
    const stored = ledger.shownDenial(found.denial, { ...supposed, user, opening: supposed }, 'stored');
    const denial = wordedDenial(withOpeningTime(stored));
    return { message: denial.message, result: { granted: false, ...denial, ...details } };
  }
  const [first, ...others] = found.seats;
  return {
    message: grantText({ user, host, seats: found.seats, isConsumption: isConsumption(context, supposed) }),
    result: { granted: true, ...first!, ...(others.length === 0 ? {} : { more: others }), ...details },
  };
};

type GivenRequester = Pick<RequesterAttributes, 'user'> & {
  readonly [Property in keyof RequesterAttributes]?: string | undefined;
};

/** Fills in a missing host or address from where the user has seats. `seen` has what was filled in. */
async function completeRequester(
  context: VerbContext,
  feature: string,
  { user, host = '', address = '', display = '', project = '', product = '', via }: GivenRequester,
): Promise<{ readonly requester: RequesterAttributes; readonly seen: Partial<ClientLocation> | undefined }> {
  const given = { user, host, address, display, project, product, ...(via !== undefined && via !== user && { via }) };
  if (given.via !== undefined) requireHolderFields(context);
  const search = host === '' || address === '' ? context.ledger.locateUser?.(feature, given) : undefined;
  const location = search && (await inQuerySlices(context, search));
  const seen = {
    ...(host === '' && location?.host && { host: location.host }),
    ...(address === '' && location?.address && { address: location.address }),
  };
  return { requester: { ...given, ...seen }, seen: Object.keys(seen).length === 0 ? undefined : seen };
}

function requireHolderFields({ ledger }: VerbContext): void {
  const { ledgerVersion } = ledger.summary();
  if (ledgerVersion >= holderFieldsVersion) return;
  throw new LicError(
    'LEDGER_VERSION',
    `A service can name users from ledger version ${holderFieldsVersion} on, but version ${ledgerVersion} is active. Upgrade all servers first.`,
  );
}

/** A service opens its session with its own account, and names the user in the request. */
function namesOf({ user, via }: RequesterAttributes): Pick<SupposedCheckout, 'user' | 'holder'> {
  return via === undefined ? { user } : { user: via, holder: { user } };
}

function forecast(context: VerbContext, supposed: SupposedCheckout): Forecast {
  const { feature, more = [] } = supposed;
  const { isPastQueue, isHalted } = context.contextOf([feature, ...more.map((item) => item.feature)]);
  const added = { pastQueue: isPastQueue, isHalted, isConsumption: isConsumption(context, supposed) };
  return context.ledger.forecast({ ...supposed, ...added });
}

/** Metered features are used, not checked out. */
function isConsumption({ ledger }: VerbContext, { feature, more = [] }: SupposedCheckout): boolean {
  return more.length === 0 && ledger.poolsOf(feature).some(({ metered }) => metered);
}
