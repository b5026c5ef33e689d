import type {
  BookOptions,
  BorrowOptions,
  CheckoutAllOptions,
  CheckoutOptions,
  ClientOptions,
  ConsumeOptions,
  FeatureRequest,
  StatusOptions,
} from './options.ts';

/** The names of all options of a type. The compiler refuses a list that lacks one. */
export function namesOf<Options>(names: Record<keyof Options, true>): ReadonlySet<string> {
  return new Set(Object.keys(names));
}

/** The fields of a `FeatureRequest`. Every call accepts all of them, since products spread one into its options. */
const request = {
  feature: true,
  version: true,
  releasedAt: true,
  display: true,
  shareKey: true,
  count: true,
  countMin: true,
} as const;

const holder = { user: true, project: true, label: true } as const;

/** The options that each call knows. */
export const optionNames = {
  createClient: namesOf<ClientOptions>({
    servers: true,
    serversOrigin: true,
    transports: true,
    vendorKey: true,
    revoked: true,
    insecure: true,
    identity: true,
    logger: true,
    runtime: true,
    controlWaitMs: true,
    connectTimeoutMs: true,
    agent: true,
    booking: true,
    retake: true,
    access: true,
  }),
  request: namesOf<FeatureRequest>(request),
  checkout: namesOf<CheckoutOptions>({
    ...request,
    ...holder,
    wait: true,
    failFast: true,
    orBorrowed: true,
    signal: true,
    onQueued: true,
  }),
  checkoutAll: namesOf<CheckoutAllOptions>({ ...holder, signal: true, failFast: true }),
  status: namesOf<StatusOptions>({ token: true, signal: true }),
  book: namesOf<BookOptions>({ key: true, takeOver: true, wait: true, signal: true, onQueued: true }),
  consume: namesOf<ConsumeOptions>({ ...request, ...holder, signal: true }),
  borrow: namesOf<BorrowOptions>({ ...request, store: true, for: true, until: true, signal: true }),
};
