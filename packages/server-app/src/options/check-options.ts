// No compiler checks the options of a program in JavaScript. No message quotes a value, since it may be secret.
import { inWords, schemaProblems } from '@lic/core/internal';
import { LicError, type Transport } from '@lic/interfaces';
import { originExpected, originFrom } from '@lic/protocol/internal/api';
import * as z from 'zod';
import type { ServerOptions } from './server-options.ts';

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;
const isFunction = (value: unknown): value is () => unknown => typeof value === 'function';
const hasMethods = (value: unknown, names: readonly string[]): boolean =>
  isObject(value) && names.every((name) => isFunction(value[name]));
const isSharedConsensus = (value: unknown): boolean => hasMethods(value, ['join', 'create']);

/** Tells `raft()` from `raft`, which needs no argument and returns another function. */
function isConsensusFactory(value: unknown): boolean {
  if (!isFunction(value)) return false;
  if (value.length > 0) return true;
  try {
    return !isFunction(value());
  } catch {
    // A wrapper with rest parameters has missed its context.
    return true;
  }
}

const withMethods = (...names: string[]) =>
  z.custom((value) => hasMethods(value, names), `expected an object with the methods ${names.join(', ')}`);
const callback = z.custom(isFunction, 'expected a function');
const anyObject = z.object({});
const texts = z.array(z.string());
const positive = z.number().positive();
const notNegative = z.number().min(0);

const transportExpected = 'expected the result of a call such as tcp()';
const storeExpected = 'expected the result of a call such as fileLogStore({ directory })';

const someSettings = z
  .object({
    leaseMs: positive,
    drift: notNegative.lt(1),
    marginMs: notNegative,
    borrowMarginMs: notNegative,
    allowShortLeases: z.boolean(),
  })
  .partial();

const requiredOptions = {
  transports: z.array(z.custom(isFunction, transportExpected), 'expected a list such as [tcp()]'),
  consensus: z.custom(
    (value) => isConsensusFactory(value) || isSharedConsensus(value),
    'expected the result of a call such as raft() or etcd({ endpoints })',
  ),
  identity: z.object(
    { publicKey: z.string(), privateKeyPem: z.string() },
    "expected this server's key pair, { publicKey, privateKeyPem }",
  ),
  vendorKey: z.union([z.string(), texts], "expected the vendor's public key as a string, or a list of such keys"),
  readLicense: z.custom(isFunction, 'expected a function that resolves to the text of the license file'),
  listen: z.array(z.string(), 'expected a list of addresses such as ["tcp://0.0.0.0:7411"]'),
  isNew: z.boolean('expected true at the first start of a new triad, and otherwise false'),
};

const otherOptions = {
  store: z.custom((value) => hasMethods(value, ['open', 'write', 'close']), storeExpected),
  runtime: withMethods('now', 'monotonic', 'setTimer', 'random'),
  logger: withMethods('debug', 'info', 'warn', 'error', 'child'),
  scheme: withMethods('sign', 'verify'),
  adminToken: z.string().min(1),
  timing: z
    .object({
      roundMs: positive,
      electionTimeoutMinMs: positive,
      electionTimeoutMaxMs: positive,
      heartbeat: z.object({ intervalMs: positive, timeoutMs: positive }).optional(),
    })
    .refine(
      ({ roundMs, electionTimeoutMinMs: minMs, electionTimeoutMaxMs: maxMs }) => roundMs <= minMs && minMs <= maxMs,
      'expected roundMs ≤ electionTimeoutMinMs ≤ electionTimeoutMaxMs',
    )
    .refine(
      ({ heartbeat, electionTimeoutMinMs: minMs }) =>
        heartbeat === undefined || (2 * heartbeat.intervalMs <= heartbeat.timeoutMs && heartbeat.timeoutMs <= minMs),
      'expected 2 × heartbeat.intervalMs ≤ heartbeat.timeoutMs ≤ electionTimeoutMinMs',
    ),
  settings: someSettings,
  wantedSettings: someSettings,
  hostLocks: withMethods('acquire', 'close'),
  incidents: withMethods('pending', 'onRecorded'),
  servers: z.array(z.object({ name: z.string(), addresses: texts })),
  usage: z.object({ fileSystem: anyObject, folder: z.string() }),
  origins: z.array(z.string().refine((text) => originFrom(text) !== undefined, originExpected)),
  failback: z.enum(['auto', 'sticky']),
  failbackAfterMs: notNegative.or(z.literal(Number.POSITIVE_INFINITY)),
  returnMsOfClient: notNegative,
  pid: z.number(),
  version: z.string(),
  acceptsPlain: z.boolean(),
  areNamesPublic: z.boolean(),
  checksAddresses: z.boolean(),
  holdUpgrade: z.boolean(),
  retriesStart: z.boolean(),
  clientLimits: anyObject,
  host: anyObject,
  ledgerVersions: anyObject,
  meter: anyObject,
  signIn: anyObject,
  adviceFor: callback,
  alerts: callback,
  directory: callback,
  diskFreeBytes: callback,
  http: callback,
  isLockedOut: callback,
  notices: callback,
  probeDisk: callback,
  site: callback,
  writeLicense: callback,
} satisfies Record<Exclude<keyof ServerOptions, keyof typeof requiredOptions>, z.ZodType>;

const optionsSchema = z.object({ ...requiredOptions, ...z.object(otherOptions).partial().shape });

/** The error `OPTION_INVALID`. Each problem begins with its option's name. */
export function invalidOptions(...problems: readonly string[]): LicError {
  return new LicError('OPTION_INVALID', `options of createServer: ${problems.join('; ')}`);
}

/** The names that are no option. They are no error by themselves, since the type allows further members. */
export function unknownOptions(options: {
  readonly settings?: unknown;
  readonly wantedSettings?: unknown;
}): readonly string[] {
  const settings = (['settings', 'wantedSettings'] as const).flatMap((option) => {
    const given = options[option];
    return isObject(given) ? namesOutside(someSettings.shape, given).map((name) => `${option}.${name}`) : [];
  });
  return [...namesOutside(optionsSchema.shape, options), ...settings];
}

function namesOutside(shape: object, given: object): readonly string[] {
  return Object.keys(given).filter((name) => !Object.hasOwn(shape, name));
}

/** Throws `OPTION_INVALID`, which names each missing or wrong option. */
export function checkOptions(options: unknown): void {
  if (!isObject(options)) throw invalidOptions(`expected an object with ${Object.keys(requiredOptions).join(', ')}`);
  // The server uses only the object's own members.
  const own = Object.defineProperties({}, Object.getOwnPropertyDescriptors(options));
  const { error } = optionsSchema.safeParse(own, inWords);
  const problems = [
    ...(error === undefined ? [] : schemaProblems(error)),
    ...storeProblems(options),
    ...keyProblems(options),
  ];
  if (problems.length === 0) return;
  // A missing option is often there under a misspelt name.
  throw invalidOptions(...problems, ...unknownOptions(options).map((name) => `${name}: unknown option`));
}

function storeProblems({ consensus, store }: Readonly<Record<string, unknown>>): readonly string[] {
  if (isFunction(consensus) && store === undefined)
    return [`store: ${storeExpected}, unless consensus is the result of a call such as etcd({ endpoints })`];
  if (isSharedConsensus(consensus) && store !== undefined)
    return ['store: must be omitted, because this consensus engine keeps the log in a shared service'];
  return [];
}

/** A server would start with a file's name as its key, and fail at each handshake. A given scheme has its own rules. */
function keyProblems({ identity, scheme }: Readonly<Record<string, unknown>>): readonly string[] {
  if (scheme !== undefined || !isObject(identity)) return [];
  const { privateKeyPem } = identity;
  const isOtherText = typeof privateKeyPem === 'string' && !privateKeyPem.includes('-----BEGIN PRIVATE KEY-----');
  return isOtherText ? ['identity.privateKeyPem: expected the text of a PKCS#8 PEM file'] : [];
}

/** Calls the transports' factories. Throws `OPTION_INVALID` if one returns no transport, as `tcp` for `tcp()` does. */
export function createTransports({ transports, runtime, logger }: ServerOptions): readonly Transport[] {
  return transports.map((factory, index) => {
    const transport = factory({ runtime, logger });
    if (!hasMethods(transport, ['dial', 'listen'])) throw invalidOptions(`transports[${index}]: ${transportExpected}`);
    return transport;
  });
}
