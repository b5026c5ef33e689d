import type { Ledger, PersonalKeyViews, UserHoldings } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import {
  holderFieldsVersion,
  licenseKeyCredential,
  manyKeysVersion,
  personalKeysVersion,
} from '@lic/core/internal/ledger';
import { isLicError, LicError } from '@lic/interfaces';
import type { ControlRequest } from '@lic/protocol';
import { plural } from '@lic/runtime/internal/text';
import { noPersonalKeys } from '../admin/verbs/refused-user-verbs.ts';
import type { OutcomeOf, UserVerbs, VerbContext } from '../admin/verbs/verbs.ts';
import { inQuerySlices } from '../options/query-slices.ts';
import type { ServerHost } from '../options/server-host.ts';
import { keyPage } from './key-page.ts';

type Issuer = NonNullable<ServerHost['personalKeys']>;
type RequestOf<Name> = Extract<ControlRequest, { verb: Name }>;

/** Nobody could tell a name with such characters from the one without them. */
const invisible = /^\s|\s$|[\p{Cc}\p{Cs}]/u;

/** The verbs of a server whose host lets it issue personal keys. */
export function userVerbsOf(issuer: Issuer): UserVerbs {
  return {
    userKeys,
    credentialOf,
    userAdd: (context, request) => userAdd(context, request, issuer),
    userRemove: (context, request) => userRemove(context, request, issuer),
    userRequire: (context, request) => userRequire(context, request, issuer),
  };
}

/** A client without a personal key has the license key. So has any client, if that is enough and its own has expired. */
function credentialOf({ ledger }: VerbContext, account: string): string {
  const held = ledger.personalKeysOf?.(account) ?? [];
  const own = held.find(({ name }) => name === account) ?? held[0];
  const isUsed = own !== undefined && (own.standing === 'valid' || ledger.requiresPersonalKeys?.() === true);
  return isUsed ? own.key : licenseKeyCredential;
}

async function userKeys(context: VerbContext, { names, after }: RequestOf<'userKeys'>): Promise<OutcomeOf<'userKeys'>> {
  const keys = personalKeysIn(context);
  await context.consensus.readBarrier();
  const page =
    names === undefined ? await inQuerySlices(context, keyPage(context.ledger.walkPersonalKeys(), after)) : undefined;
  const found = page?.keys ?? keysOfNames(keys, names ?? []);
  const holdings = await holdingsOf(
    context,
    found.map(({ name }) => name),
  );
  const nowMs = context.clock.stampMs();
  const users = found.map(({ name, isJob, isService, sinceMs, untilMs }) => ({
    name,
    // No list of staff has a service.
    isJob: isJob || isService === true,
    ...(isService && { isService }),
    ...(sinceMs !== undefined && { since: new Date(sinceMs).toISOString() }),
    ...expiryOf(untilMs),
    hasExpired: untilMs !== undefined && untilMs <= nowMs,
    seats: holdings.get(name)!.seats,
  }));
  const isRequired = keys.requiresPersonalKeys();
  const next = page?.hasMore === true ? users.at(-1)?.name : undefined;
  const message = `${keysText(page?.total ?? users.length)}${next === undefined ? '' : `, of which ${users.length} are listed`}.${isRequired ? ' The license key cannot check out seats.' : ''}`;
  return { message, result: { users, isRequired, ...(next !== undefined && { next }) } };
}

function holdingsOf(context: VerbContext, names: readonly string[]): Promise<ReadonlyMap<string, UserHoldings>> {
  return inQuerySlices(context, context.ledger.holdingsInSteps(names));
}

function validKeyCount(context: VerbContext): Promise<number> {
  function* count(): Generator<void, number> {
    let valid = 0;
    for (const { standing } of context.ledger.walkPersonalKeys()) {
      if (standing === 'valid') valid++;
      yield;
    }
    return valid;
  }
  return inQuerySlices(context, count());
}

async function userAdd(
  context: VerbContext,
  request: RequestOf<'userAdd'>,
  issuer: Issuer,
): Promise<OutcomeOf<'userAdd'>> {
  const keys = personalKeysIn(context);
  const { users, isJob, isService, forMs, replace, dryRun } = request;
  if (isService === true) requireVersion(context.ledger, holderFieldsVersion, 'Keys for services');
  const knowsServices = context.ledger.summary().ledgerVersion >= holderFieldsVersion;
  for (const { name } of users) checkName(name);
  const untilMs = forMs === undefined ? undefined : Math.round(context.clock.stampMs()) + forMs;
  // The check values come first, because a failure after the commit would pass for a refusal.
  const candidates = await Promise.all(
    users.map(async (user) => ({
      ...user,
      isReplaced: hasOtherKey(keys, user),
      check: await issuer.checkOf(user.key),
    })),
  );
  if (dryRun !== true) {
    await context
      .commit({
        kind: 'userAdd',
        users,
        ...(isJob !== undefined && { isJob }),
        ...(knowsServices && isService !== undefined && { isService }),
        ...(untilMs !== undefined && { untilMs }),
        ...(replace !== undefined && { replace }),
      })
      .catch((error: unknown) => {
        throw withLaterLimit(error, context.ledger);
      });
    await keepAtHost(issuer);
  }
  // The ledger decides, because another administrator may have been faster.
  const added =
    dryRun === true
      ? firstOfEachName(keys, candidates).filter(({ isReplaced }) => replace === true || !isReplaced)
      : candidates.filter((user) => hasKey(keys, user));
  const skipped = candidates.filter((user) => !added.includes(user)).map(({ name }) => name);
  // A repeated request leaves the first expiry in effect.
  const stored = added[0] && keys.personalKeyBy(added[0].key);
  const expiry = expiryOf(stored === undefined ? untilMs : stored.untilMs);
  return {
    message: `${dryRun === true ? 'This would issue' : 'Issued'} ${keysText(added.length)}.`,
    result: { label: issuer.label, added, skipped, ...expiry, isRequired: keys.requiresPersonalKeys() },
  };
}

/** The ledger advises to remove keys, which is needless if its limit is about to rise. */
function withLaterLimit(error: unknown, ledger: Pick<Ledger, 'summary'>): unknown {
  if (!isLicError(error, 'TOO_MANY_USERS') || ledger.summary().ledgerVersion >= manyKeysVersion) return error;
  const { personalKeysMax, smallPersonalKeysMax } = ledgerLimits;
  const message = `At most ${smallPersonalKeysMax} names can have a personal key for now. The limit rises to ${personalKeysMax} once the vendor has upgraded all hosting processes.`;
  return new LicError(error.code, message, { cause: error });
}

async function userRemove(
  context: VerbContext,
  { names, dryRun }: RequestOf<'userRemove'>,
  issuer: Issuer,
): Promise<OutcomeOf<'userRemove'>> {
  const keys = personalKeysIn(context);
  if (dryRun === true) return previewRemoval(context, names);
  const before = keysOfNames(keys, names);
  const found = names.map((name) => ({ name, held: keys.personalKeysOf(name) }));
  await context.commit({ kind: 'userRemove', names });
  // A name that could mean several spellings removes none of them.
  const isRemoved = ({ key }: { readonly key: string }) => keys.personalKeyBy(key)?.standing === 'removed';
  const removed = before.filter(isRemoved).map(({ name }) => name);
  const unknown = found.filter(({ held }) => !held.some(isRemoved)).map(({ name }) => name);
  await keepAtHost(issuer);
  // Equal names share one object.
  const holdings = [...new Set((await holdingsOf(context, removed)).values())];
  return {
    message: `Removed ${keysText(removed.length)}.`,
    result: { removed, unknown, ...remainderOf(holdings), isRequired: keys.requiresPersonalKeys() },
  };
}

async function previewRemoval(context: VerbContext, names: readonly string[]): Promise<OutcomeOf<'userRemove'>> {
  const keys = personalKeysIn(context);
  const { removed, grantsEnding, queuedDenied } = context.ledger.previewKeyRemoval(names);
  const removedNames = new Set(removed);
  const unknown = names.filter((name) => !keys.personalKeysOf(name).some((held) => removedNames.has(held.name)));
  const { grants, ...others } = remainderOf([...new Set((await holdingsOf(context, removed)).values())]);
  const endingIds = new Set(grantsEnding);
  return {
    message: `This would remove ${keysText(removed.length)}.`,
    result: {
      removed: [...removed],
      unknown,
      ending: { grants: grantsEnding.length, queued: queuedDenied },
      grants: grants.filter(({ id }) => !endingIds.has(id)),
      ...others,
      isRequired: keys.requiresPersonalKeys(),
    },
  };
}

async function requirementPreview(context: VerbContext): Promise<string> {
  const valid = await validKeyCount(context);
  const queued = plural(context.ledger.queuedWithLicenseKey(), 'queued checkout');
  const who =
    valid === 0
      ? 'There are no valid personal keys, so no one will be able to check out a seat.'
      : `Only the ${plural(valid, 'user')} with a valid personal key will be able to check out seats.`;
  return `The license key will stop working for new checkouts, and ${queued} will be denied. Existing checkouts are not affected. ${who}`;
}

async function userRequire(
  context: VerbContext,
  { isRequired, dryRun }: RequestOf<'userRequire'>,
  issuer: Issuer,
): Promise<OutcomeOf<'userRequire'>> {
  personalKeysIn(context);
  if (dryRun === true) {
    const message = isRequired
      ? await requirementPreview(context)
      : 'Anyone who knows the license key will be able to check out seats under any name, including people who have left.';
    return { message, result: { isRequired } };
  }
  await context.commit({ kind: 'userRequire', on: isRequired });
  await keepAtHost(issuer);
  if (!isRequired)
    return {
      message: 'Anyone with the license key can now check out seats under any user name.',
      result: { isRequired },
    };
  const hasValidKey = (await validKeyCount(context)) > 0;
  const caution = hasValidKey ? '' : ' No user has a valid personal key, so all new checkouts will be denied.';
  return {
    message: `The license key can no longer check out seats. Existing checkouts and administration are not affected.${caution}`,
    result: { isRequired },
  };
}

/** Throws before the ledger version of personal keys. */
function personalKeysIn({ ledger }: VerbContext): PersonalKeyViews {
  if (!hasKeyViews(ledger)) throw noPersonalKeys();
  requireVersion(ledger, personalKeysVersion, 'Personal keys');
  return ledger;
}

function requireVersion(ledger: Pick<Ledger, 'summary'>, version: number, what: string): void {
  const { ledgerVersion } = ledger.summary();
  if (ledgerVersion < version)
    throw new LicError(
      'LEDGER_VERSION',
      `${what} require ledger version ${version}, but version ${ledgerVersion} is active.`,
    );
}

function hasKeyViews<One extends Pick<Ledger, 'personalKeys'>>(ledger: One): ledger is One & PersonalKeyViews {
  return ledger.personalKeys !== undefined;
}

/** The change is in the ledger already. A failure must not pass for a refusal, after which new keys are discarded. */
async function keepAtHost(issuer: Issuer): Promise<void> {
  try {
    await issuer.keep();
  } catch (cause) {
    throw new LicError(
      'UNKNOWN',
      'The change to the personal keys was committed, but the hosting service could not save its own copy of the key list.',
      { cause },
    );
  }
}

function checkName(name: string): void {
  if (!invisible.test(name)) return;
  const message = `The name ${JSON.stringify(name)} contains a control character, or begins or ends with a space.`;
  throw new LicError('ADMIN_FAILED', message, { details: { reason: 'NAME_INVALID' } });
}

function hasKey(keys: PersonalKeyViews, { name, key }: RequestOf<'userAdd'>['users'][number]): boolean {
  return keys.personalKeysOf(name).some((held) => held.key === key);
}

function hasOtherKey(keys: PersonalKeyViews, user: RequestOf<'userAdd'>['users'][number]): boolean {
  return keys.personalKeysOf(user.name).length > 0 && !hasKey(keys, user);
}

function firstOfEachName<User extends { name: string }>(keys: PersonalKeyViews, users: readonly User[]): User[] {
  const first = new Map<string, User>();
  for (const user of users) {
    const name = keys.canonicalUser(user.name);
    if (!first.has(name)) first.set(name, user);
  }
  return [...first.values()];
}

function keysOfNames(keys: PersonalKeyViews, names: readonly string[]) {
  const found = names.flatMap((name) => keys.personalKeysOf(name));
  return [...new Map(found.map((one) => [one.key, one])).values()];
}

/** What a removal does not end. */
function remainderOf(holdings: readonly UserHoldings[]) {
  const grants = holdings.flatMap((held) => held.activeGrants ?? []);
  const borrows = holdings.flatMap((held) => held.borrows);
  const namedSeats = holdings.flatMap((held) => held.namedSeats);
  return {
    grants: grants.map(({ id, user, host, feature, count }) => ({ id, user, host, feature, count })),
    borrows: borrows.map(({ user, host, feature, count, untilMs }) => ({
      user,
      host,
      feature,
      count,
      until: new Date(untilMs!).toISOString(),
    })),
    namedSeats: namedSeats.map(({ user, feature, version }) => ({ user, feature, version })),
  };
}

function expiryOf(untilMs: number | undefined): { until?: string } {
  return untilMs === undefined ? {} : { until: new Date(untilMs).toISOString() };
}

function keysText(count: number): string {
  return plural(count, 'personal key');
}
