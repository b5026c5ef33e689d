import type { Access } from '@lic/core/internal';
import { releaseMs } from '@lic/core/internal';
import { type BorrowMessage, protocolLimits } from '@lic/protocol/internal';
import type { BorrowStore } from '../borrow/stored-borrow.ts';
import { ClientError } from '../errors/errors.ts';
import type { WantedFeature } from '../logic/inputs.ts';
import { optionNames } from './option-names.ts';
import type {
  AbortOptions,
  BorrowOptions,
  CheckoutOptions,
  ClientOptions,
  FeatureRequest,
  HolderOptions,
  Identity,
} from './options.ts';

/**
 * Validates the options at run time, for products in plain JavaScript. Keys, transports and the logger are checked
 * where they are read.
 */
export function checkClientOptions(options: ClientOptions): void {
  checkOptions(options, 'createClient', optionNames.createClient);
  const { servers } = options;
  if (!Array.isArray(servers) || servers.length === 0 || servers.some((address) => typeof address !== 'string'))
    throw mustBe('servers', "a list of addresses such as ['tls://lic1.example.com:7411']", servers);
  checkClientSettings(options);
}

export function checkClientSettings(options: ClientOptions): void {
  const { identity, controlWaitMs, connectTimeoutMs, agent, retake, serversOrigin } = options;
  checkIdentity(identity);
  checkAccess(options.access);
  if (retake !== undefined && typeof retake !== 'boolean') throw mustBe('retake', 'true or false', retake);
  if (controlWaitMs !== undefined) checkNumber(controlWaitMs, 'controlWaitMs', 0, Infinity);
  if (connectTimeoutMs !== undefined) checkNumber(connectTimeoutMs, 'connectTimeoutMs', 0, Infinity);
  for (const [name, text] of Object.entries({ agent, serversOrigin }))
    if (text !== undefined && typeof text !== 'string') throw mustBe(name, 'a string', text);
}

/** The longest access id that a hello can carry. */
const accessIdCharsMax = 128;

export function isAccess(value: unknown): value is Access {
  if (!isObject(value)) return false;
  const { id, secret } = value;
  return typeof id === 'string' && id !== '' && id.length <= accessIdCharsMax && typeof secret === 'string';
}

/** The message leaves the value out, since it may contain the secret. */
export function checkAccess(access: unknown): void {
  if (access !== undefined && !isAccess(access))
    throw invalid('access', '"access" must be the "access" of a hosted record: an object with id and secret.');
}

export function checkIdentity(identity: Identity): void {
  if (!isObject(identity)) throw mustBe('identity', 'an object with user and host', identity);
  checkName(identity.user, 'identity.user');
  checkName(identity.host, 'identity.host');
  if (identity.project !== undefined) checkName(identity.project, 'identity.project');
  if (identity.product !== undefined) checkName(identity.product, 'identity.product');
}

/** Refuses options that are not an object, or have a value under an unknown name. */
export function checkOptions(options: unknown, call: string, known: ReadonlySet<string>): void {
  if (!isObject(options)) throw invalid('options', `The options of ${call} must be an object, got ${shown(options)}.`);
  for (const name in options) {
    if (known.has(name) || options[name] === undefined) continue;
    const names = [...known].filter((one) => one !== 'feature');
    throw invalid(name, `${call} has no option "${name}". Its options are ${names.join(', ')}.`);
  }
}

/**
 * Checks a call's option names, its holder and its options for waiting. Throws the signal's reason if it is already
 * aborted.
 */
export function checkCall(
  call: 'checkout' | 'checkoutAll' | 'book' | 'consume' | 'borrow' | 'status',
  options: CheckoutOptions,
): void {
  checkOptions(options, call, optionNames[call]);
  checkHolder(options);
  const { wait, failFast, signal, onQueued } = options;
  if (wait !== undefined) checkNumber(wait, 'wait', 0, protocolLimits.waitMsMax);
  if (failFast !== undefined && typeof failFast !== 'boolean') throw mustBe('failFast', 'true or false', failFast);
  if (onQueued && typeof onQueued !== 'function') throw mustBe('onQueued', 'a function', onQueued);
  checkSignal(signal);
}

const abortOptionNames: ReadonlySet<string> = new Set(['signal']);

/** As {@link checkCall}, for a call whose only option is `signal`. */
export function checkAbortOptions(call: string, options: AbortOptions): void {
  checkOptions(options, call, abortOptionNames);
  checkSignal(options.signal);
}

/** Throws the signal's reason if it is already aborted. */
export function checkSignal(signal: AbortSignal | undefined): void {
  if (signal && typeof signal.throwIfAborted !== 'function') throw mustBe('signal', 'an AbortSignal', signal);
  signal?.throwIfAborted();
}

/**
 * Copies the options of a call that reads them after an `await`. By then the product may have changed them for its next
 * call, which may be for another user. Anything but a plain object stays as it is, so that it keeps its getters.
 */
export function copyOf<Options>(options: Options): Options {
  return isObject(options) && Object.getPrototypeOf(options) === Object.prototype ? { ...options } : options;
}

function checkHolder({ user, project, label }: HolderOptions): void {
  if (user !== undefined) checkName(user, 'user');
  if (project !== undefined) checkName(project, 'project');
  if (label !== undefined && (typeof label !== 'string' || label.length > protocolLimits.labelCharsMax))
    throw mustBe('label', `a string of at most ${protocolLimits.labelCharsMax} characters`, label);
}

export function checkOperation(operation: unknown): void {
  if (typeof operation !== 'function') throw mustBe('operation', 'a function, before the options', operation);
}

export function checkStore(store: BorrowStore, argument = 'store'): void {
  checkMethods(store, argument, ['load', 'save'], 'fileBorrowStore(path)');
}

export function checkMethods(value: unknown, argument: string, methods: readonly string[], example: string): void {
  if (value && methods.every((name) => typeof Reflect.get(Object(value), name) === 'function')) return;
  throw mustBe(argument, `an object with the methods ${methods.join(', ')}, such as ${example}`, value);
}

export function checkedRequest(
  feature: string,
  { version, releasedAt, display, shareKey, count = 1, countMin }: Omit<FeatureRequest, 'feature'>,
): Omit<WantedFeature, 'book'> {
  checkName(feature, 'feature');
  if (version !== undefined) checkName(version, 'version');
  if (releasedAt !== undefined) checkRelease(releasedAt);
  if (display !== undefined) checkName(display, 'display');
  if (shareKey !== undefined) checkName(shareKey, 'shareKey');
  checkNumber(count, 'count', 1, protocolLimits.countMax);
  if (countMin !== undefined) checkNumber(countMin, 'countMin', 1, count);
  return { feature, version, releasedAt, display, shareKey, count, countMin };
}

export function checkedEnd({ for: forMs, until }: BorrowOptions): BorrowMessage['ends'] {
  if ((forMs === undefined) === (until === undefined))
    throw invalid('for', 'Pass exactly one of "for" (milliseconds) and "until" (a Date).');
  if (forMs !== undefined) {
    checkNumber(forMs, 'for', 1, protocolLimits.borrowMsMax);
    return { inMs: forMs };
  }
  const atMs = typeof until?.getTime === 'function' ? until.getTime() : Number.NaN;
  if (Number.isNaN(atMs)) throw invalid('until', '"until" must be a valid Date.');
  return { atMs };
}

export function checkedSeveral(wanted: readonly FeatureRequest[]): readonly Omit<WantedFeature, 'book'>[] {
  if (!isListOfObjects(wanted)) throw mustBe('wanted', "a list such as [{ feature: 'compare' }]", wanted);
  const requests = wanted.map((one) => checkedRequest(one.feature, one));
  const featuresMax = 1 + protocolLimits.moreFeaturesMax;
  if (wanted.length < 1 || wanted.length > featuresMax)
    throw invalid('wanted', `checkoutAll takes 1 to ${featuresMax} features, got ${wanted.length}.`);
  const names = wanted.map(({ feature }) => feature);
  const twice = names.find((name, at) => names.indexOf(name) < at);
  if (twice !== undefined) throw invalid('wanted', `"${twice}" is listed twice. Use "count" to request more seats.`);
  if (wanted.some((one) => 'wait' in one))
    throw invalid(
      'wait',
      'checkoutAll does not support "wait". Omit the option, or check out each feature separately.',
    );
  for (const one of wanted) checkOptions(one, 'A feature of checkoutAll', optionNames.request);
  return requests;
}

export const invalid = (argument: string, message: string): ClientError =>
  new ClientError('INVALID_ARGUMENT', message, { argument });

export const mustBe = (argument: string, expected: string, value: unknown): ClientError =>
  invalid(argument, `"${argument}" must be ${expected}, got ${shown(value)}.`);

function shown(value: unknown): string {
  if (Array.isArray(value)) return `[${value.slice(0, 3).map(shown).join(', ')}${value.length > 3 ? ', …' : ''}]`;
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 80));
  if (typeof value === 'function') return 'a function';
  return isObject(value) ? 'an object' : String(value);
}

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const isListOfObjects = (value: unknown): boolean => Array.isArray(value) && value.every(isObject);

export function checkName(value: string, argument: string): void {
  if (typeof value === 'string' && value.length >= 1 && value.length <= protocolLimits.nameCharsMax) return;
  throw mustBe(argument, `a string of 1 to ${protocolLimits.nameCharsMax} characters`, value);
}

export function checkRelease(releasedAt: string): void {
  if (releaseMs(releasedAt) !== undefined) return;
  throw invalid('releasedAt', `"releasedAt" must be a date or a UTC time (2026-11-24), got ${String(releasedAt)}.`);
}

export function checkNumber(value: number, argument: string, min: number, max: number): void {
  const isCount = argument.startsWith('count');
  if (typeof value === 'number' && (!isCount || Number.isSafeInteger(value)) && value >= min && value <= max) return;
  throw mustBe(argument, `a ${isCount ? 'whole ' : ''}number from ${min} to ${max}`, value);
}
