import fc from 'fast-check';
import type { PolicyDocument } from '../../../policy/document.ts';
import type { CheckoutCommand } from '../../commands/commands.ts';
import { adminRoles } from '../../contract/admin-roles.ts';
import { directoryPolicyArbitrary, policyArbitrary, tightPolicyArbitrary } from './model-policies.ts';

/** The clients. */
export const names = ['p', 'q', 'r'];

/** What a checkout does with one of two keys. */
const bookingUses = [undefined, undefined, undefined, undefined, undefined, 'draw', 'book'] as const;

const holderArbitrary = fc.record(
  {
    user: fc.constantFrom('user-0', 'user-1', 'user-2', 'SITE\\user-1', 'guest'),
    project: fc.constantFrom('bridge', 'tunnel'),
    label: fc.constant('trace'),
  },
  { requiredKeys: [] },
);

export const administratorKinds = ['admin', 'act', 'signIn', 'signOut', 'notice'] as const;
export const keyKinds = ['userAdd', 'userRemove', 'userRequire'] as const;
const triadKinds = ['open', 'raiseVersion', 'drain', 'sign', 'acceptTime', 'clock', 'resetTime', 'yield'] as const;

/** The kind of a random step. Its meaning depends on the current state. */
const kindArbitrary = fc.oneof(
  { weight: 12, arbitrary: fc.constant('checkout' as const) },
  { weight: 5, arbitrary: fc.constantFrom('checkin' as const, 'assign' as const, 'resume' as const) },
  {
    weight: 3,
    arbitrary: fc.constantFrom('cancel' as const, 'acknowledge' as const, 'revoke' as const, 'settle' as const),
  },
  { weight: 2, arbitrary: fc.constantFrom('reclaim' as const, 'disconnect' as const, 'tick' as const) },
  { weight: 3, arbitrary: fc.constantFrom('borrow' as const, 'borrow' as const, 'return' as const) },
  { weight: 1, arbitrary: fc.constant('acceptBorrow' as const) },
  { weight: 3, arbitrary: fc.constant('consume' as const) },
  { weight: 2, arbitrary: fc.constant('name' as const) },
  { weight: 2, arbitrary: fc.constantFrom(...administratorKinds) },
  { weight: 1, arbitrary: fc.constantFrom(...triadKinds) },
  { weight: 1, arbitrary: fc.constant('members' as const) },
  {
    weight: 1,
    arbitrary: fc.constantFrom(
      'goodbye' as const,
      'install' as const,
      'policy' as const,
      'policyPart' as const,
      'snapshot' as const,
      'extendLeases' as const,
      'incident' as const,
    ),
  },
  { weight: 1, arbitrary: fc.constantFrom('configure' as const, 'retireSettings' as const, 'prolongWait' as const) },
  // `opened` is more frequent than `recover`, or checkouts would be closed most of the time.
  {
    weight: 1,
    arbitrary: fc.constantFrom('recover' as const, 'waited' as const, 'opened' as const, 'opened' as const),
  },
);
const usual = { kind: kindArbitrary, policy: fc.constant<PolicyDocument | undefined>(undefined) };
const drawnPolicy = { kind: fc.constant('policy' as const), policy: policyArbitrary };
const stepOf = (feature: fc.Arbitrary<string>) =>
  fc.oneof(
    { weight: 30, arbitrary: stepLike(feature, usual) },
    { weight: 1, arbitrary: stepLike(feature, drawnPolicy) },
  );
const stepLike = <Kind, Policy>(
  feature: fc.Arbitrary<string>,
  what: { readonly kind: fc.Arbitrary<Kind>; readonly policy: fc.Arbitrary<Policy> },
) =>
  fc.record({
    ...what,
    who: fc.nat(names.length - 1),
    feature,
    version: fc.constantFrom(undefined, undefined, undefined, '1', '2.0', '4'),
    releasedAt: fc.constantFrom(undefined, '2025-12-31', '2026-01-01T00:00:00Z', '2026-03-31', '2026-04-01'),
    display: fc.constantFrom(undefined, ':0', ':0', ':1'),
    shareKey: fc.constantFrom(undefined, 'k'),
    // Most requests are for the session's own user.
    holder: fc.oneof(
      { weight: 3, arbitrary: fc.constant<Pick<CheckoutCommand, 'user' | 'project' | 'label'>>({}) },
      { weight: 1, arbitrary: holderArbitrary },
    ),
    role: fc.constantFrom(...adminRoles),
    // Not every transport has IP addresses.
    address: fc.constantFrom(undefined, '10.1.2.3', '10.1.9.9', '192.168.0.1', '/run/lic.sock'),
    count: fc.constantFrom(1, 1, 1, 1, 2, 3),
    // A minimum above the count is invalid.
    countMin: fc.constantFrom(undefined, undefined, 1, 1, 2),
    // Usually a single feature. Naming one twice is invalid too.
    more: fc.oneof(
      { weight: 4, arbitrary: fc.constant<string[]>([]) },
      { weight: 1, arbitrary: fc.array(feature, { maxLength: 2 }) },
    ),
    booking: fc.constantFrom(...bookingUses),
    as: fc.constantFrom(undefined, 'removed' as const, 'idle' as const),
    waitMs: fc.constantFrom(0, 5000, 60_000),
    pastQueue: fc.constantFrom(false, false, false, true),
    pick: fc.nat(20),
    // Most requests are in sequence and have the right epoch. `defect` selects what is wrong with the others.
    isProper: fc.constantFrom(true, true, true, false),
    defect: fc.record({
      seq: fc.constantFrom('next', 'repeat', 'repeat', 'repeat', 'skip', 'first', 'first'),
      epoch: fc.constantFrom('current', 'current', 'current', 'current', 'older', 'zero', 'newer'),
      attempt: fc.integer({ min: 1, max: 3 }),
    }),
    awaits: fc.constantFrom('this', 'same', 'same', 'from1', 'beyond'),
    // License time usually advances, but some stamps are older than the last.
    laterMs: fc.oneof(
      { weight: 400, arbitrary: fc.constantFrom(0, 0, 0, 0, 500, 500, 4000, 20_000, -3000) },
      // Crosses into a new period.
      { weight: 1, arbitrary: fc.constant(86_400_000) },
    ),
    silentMs: fc.constantFrom(5000, 21_200, 21_200, 31_300, 31_300, 61_600),
  });
/** Steps with any feature. */
export const stepArbitrary = stepOf(
  fc.constantFrom(
    'a',
    'a',
    'a',
    'b',
    'b',
    'c',
    'g',
    'h',
    'h',
    'h',
    'l',
    'l',
    'm',
    'm',
    'n',
    's',
    's',
    'u',
    'v',
    'x',
    'o',
    'y',
    'z',
  ),
);
/** Shared and lingering seats are scarce here, so that many checkouts wait for them. */
export const sharingStepArbitrary = stepOf(fc.constantFrom('h', 'h', 'h', 'l'));
/** Suites and tokens, and the features that they cover. */
export const coveredStepArbitrary = stepOf(fc.constantFrom('l', 'n', 't', 'v', 'v', 'v', 'w'));
/** Named seats, of which there are fewer than users. Requests that are always denied are rare. */
const namedFeature = fc.constantFrom('o', 'o', 'o', 'y', 'z');
const naming = { kind: fc.constant('name' as const), policy: fc.constant<PolicyDocument | undefined>(undefined) };
export const namedStepArbitrary = fc.oneof(
  {
    weight: 4,
    arbitrary: stepOf(namedFeature).map((step) =>
      step.pick % 4 === 0 ? step : { ...step, version: undefined, count: 1 as const, countMin: undefined },
    ),
  },
  { weight: 1, arbitrary: stepLike(namedFeature, naming) },
);
/** Most checkouts book or draw, on plain, shared, lingering and covered seats. */
export const bookingStepArbitrary = fc
  .tuple(stepOf(fc.constantFrom('a', 'a', 'b', 'h', 'l', 'v', 'w')), fc.constantFrom('book' as const, 'draw' as const))
  .map(([step, use]) => (step.pick % 5 === 0 ? step : { ...step, booking: use, version: undefined }));
const stepsOfKind = <Kind>(...kinds: Kind[]) =>
  stepLike(fc.constant('a'), { ...usual, kind: fc.constantFrom(...kinds) });
/** Holders borrow their own seats, and return them. */
const ownFeature = fc.constantFrom('e', 'e', 'e', 'v');
const borrowing = { ...usual, kind: fc.constantFrom('borrow', 'borrow', 'return', 'checkin', 'acceptBorrow') };
export const ownSeatStepArbitrary = fc
  .oneof({ weight: 2, arbitrary: stepOf(ownFeature) }, { weight: 1, arbitrary: stepLike(ownFeature, borrowing) })
  .map((step): Step => (step.pick % 4 === 0 ? step : { ...step, version: undefined, countMin: undefined, more: [] }));
/** Members of directory groups change while their seats are held, booked and waited for. */
export const directoryStepArbitrary = fc.oneof(
  { weight: 12, arbitrary: bookingStepArbitrary.filter(({ kind }) => !['policy', 'recover', 'yield'].includes(kind)) },
  { weight: 4, arbitrary: stepsOfKind('members' as const, 'members' as const, 'assign' as const) },
  { weight: 1, arbitrary: stepLike(fc.constant('a'), { ...drawnPolicy, policy: directoryPolicyArbitrary }) },
);
/** Versions come and go while their seats are held, borrowed, named, booked and metered. */
export const versionStepArbitrary = fc.oneof(
  { weight: 3, arbitrary: namedStepArbitrary },
  { weight: 3, arbitrary: bookingStepArbitrary },
  { weight: 3, arbitrary: stepOf(fc.constantFrom('b', 'h', 'm', 'v')) },
  { weight: 2, arbitrary: stepsOfKind('install' as const, 'install' as const, 'snapshot' as const, 'opened' as const) },
);
/** Roles, sign-ins, and the actions that need them. */
export const administratorStepArbitrary = stepsOfKind(...administratorKinds, 'snapshot' as const);
/** Personal keys come and go while their seats are held, shared, booked and waited for. */
export const keyStepArbitrary = fc
  .oneof(
    { weight: 6, arbitrary: stepOf(fc.constantFrom('a', 'b', 'h', 'o')) },
    { weight: 2, arbitrary: bookingStepArbitrary },
    { weight: 2, arbitrary: stepsOfKind(...keyKinds, 'userAdd' as const, 'userAdd' as const, 'snapshot' as const) },
  )
  .map((step): Step => ({ ...step, isHosted: true }));

type UsualStep = typeof stepArbitrary extends fc.Arbitrary<infer S> ? S : never;
/** One step of a random run. */
export interface Step extends Omit<UsualStep, 'kind'> {
  readonly kind: UsualStep['kind'] | (typeof keyKinds)[number];
  /** Requests have a credential. */
  readonly isHosted?: boolean;
}

const limitedFeature = fc.constantFrom('a', 'a', 'b', 'b', 'g', 'h', 'l', 'v', 'w');
const contending = fc.constantFrom('checkout', 'checkout', 'checkout', 'checkin', 'assign');
/** Many checkouts wait for `max` rules. */
export const limitStepArbitrary = fc
  .oneof(
    { weight: 12, arbitrary: stepLike(limitedFeature, { ...usual, kind: contending }) },
    { weight: 4, arbitrary: stepOf(limitedFeature) },
    { weight: 1, arbitrary: stepsOfKind('snapshot' as const, 'members' as const, 'cancel' as const) },
    { weight: 1, arbitrary: stepLike(limitedFeature, { ...drawnPolicy, policy: tightPolicyArbitrary }) },
  )
  .map((step): Step => (step.pick % 5 === 0 ? step : { ...step, version: undefined, waitMs: 60_000, isProper: true }));

const sharedFeature = fc.constantFrom('h', 'h', 'e');
/** Many checkouts that wait for `max` rules could share seats. */
export const limitShareStepArbitrary = fc
  .oneof(
    { weight: 20, arbitrary: stepLike(sharedFeature, { ...usual, kind: contending }) },
    { weight: 2, arbitrary: stepOf(sharedFeature) },
    { weight: 1, arbitrary: stepsOfKind('snapshot' as const, 'cancel' as const) },
    { weight: 1, arbitrary: stepLike(sharedFeature, { ...drawnPolicy, policy: tightPolicyArbitrary }) },
  )
  .map((step): Step => ({ ...step, version: undefined, more: [], booking: undefined, waitMs: 60_000, isProper: true }));

/** Owners of named seats wait for `max` rules, often through a service, while they borrow and lose their seats. */
export const namedLimitStepArbitrary = fc
  .tuple(
    fc.oneof(
      { weight: 20, arbitrary: stepLike(namedFeature, { ...usual, kind: contending }) },
      { weight: 4, arbitrary: namedStepArbitrary },
      { weight: 2, arbitrary: stepLike(namedFeature, borrowing) },
      { weight: 1, arbitrary: stepsOfKind('snapshot' as const, 'cancel' as const) },
      { weight: 2, arbitrary: stepLike(namedFeature, { ...drawnPolicy, policy: tightPolicyArbitrary }) },
    ),
    holderArbitrary,
  )
  .map(([step, holder]): Step => {
    const plain = { version: undefined, count: 1 as const, countMin: undefined, more: [], booking: undefined };
    return { ...step, ...plain, holder, waitMs: 60_000, isProper: true };
  });

/** Steps of all kinds, among many steps and resets of license time. */
export const timeStepArbitrary = fc.oneof(
  { weight: 3, arbitrary: stepArbitrary },
  { weight: 3, arbitrary: fc.oneof(ownSeatStepArbitrary, namedStepArbitrary, bookingStepArbitrary, keyStepArbitrary) },
  {
    weight: 1,
    arbitrary: fc
      .tuple(stepArbitrary, fc.constantFrom('clock' as const, 'resetTime' as const))
      .map(([step, kind]): Step => ({ ...step, kind, policy: undefined })),
  },
);
