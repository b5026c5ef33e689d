import { postToVendor } from '@lic/client/internal';
import { officeTooOld } from '@lic/common/src/remote/office-release.ts';
import { resolveProxy } from '@lic/common/src/remote/server-list.ts';
import { isLicError, LicError } from '@lic/interfaces';
import { httpProxy } from '@lic/transport-tcp';
import { type ServerAnswer, type ServerBody, type ServerCall, serverCalls } from '@lic/vendor';
import { type MoveAnswer, type MoveBody, type MoveCall, moveCalls } from '@lic/vendor/internal';
import * as z from 'zod';

/** The way to a vendor's service. */
export interface VendorRoute {
  readonly url: string;
  /** The URL of a proxy without a fallback. If it is absent or empty, `HTTPS_PROXY` applies. */
  readonly proxy?: string | undefined;
  /** Makes `proxy` a mere default of `HTTPS_PROXY`. */
  readonly isSiteProxy?: boolean | undefined;
  /** Gets the value of `HTTPS_PROXY` after each connection through it, and undefined after any other. */
  readonly onProxy?: (url: string | undefined) => void;
}

type SavedProxy = Pick<VendorRoute, 'proxy' | 'isSiteProxy'>;

/** The value of `--proxy`, or else of `LIC_PROXY`. Throws `USAGE` if it is invalid. */
export function namedProxy(options: { readonly proxy?: string | undefined }): string | undefined {
  const { proxy } = options;
  resolveProxy(proxy === undefined ? {} : { proxy });
  return proxy ?? (process.env['LIC_PROXY'] || undefined);
}

/** The proxy of a later request: `--proxy`, else one that `lic setup` was given, else `LIC_PROXY`, else the site's. */
export function laterProxy(options: { readonly proxy?: string | undefined }, saved?: SavedProxy): SavedProxy {
  const named = namedProxy(options);
  const isSavedFirst = options.proxy === undefined && (named === undefined || (saved?.proxy && !saved.isSiteProxy));
  if (isSavedFirst) return { proxy: saved?.proxy, isSiteProxy: saved?.isSiteProxy };
  return { proxy: named?.trim() || undefined, isSiteProxy: undefined };
}

/** Posts a request. Throws the service's refusal, `OFFICE_TOO_OLD` or `ACTIVATION_UNAVAILABLE`. */
export function callVendor<Call extends ServerCall>(
  route: VendorRoute,
  call: Call,
  body: ServerBody<Call>,
): Promise<ServerAnswer<Call>> {
  const codes = ['REQUEST_INVALID', 'REGISTRATION_REPLACED'];
  // Every call may be repeated, but pulls have pauses of their own.
  const repeats = call === 'pull' ? undefined : {};
  return post(route, { path: serverCalls[call].path, body, codes, repeats }, (text) => answerIn(call, text));
}

/** As {@link callVendor}, for a move out of hosted seats. */
export function callForMove<Call extends MoveCall>(
  route: VendorRoute,
  call: Call,
  body: MoveBody<Call>,
): Promise<MoveAnswer<Call>> {
  const { path, answer } = moveCalls[call];
  const codes = ['REQUEST_INVALID', 'REGISTRATION_REPLACED', 'NOT_FOUND', 'FORBIDDEN', 'MOVE_SIGNED'];
  return post(
    route,
    { path, body, codes, repeats: {} },
    (text) => parsed(answer, text) as MoveAnswer<Call> | undefined,
  );
}

/** What a service of any release says about a sale. `lic setup` asks for that before it changes anything. */
const saleOfAnyRelease = z.object({ vendor: z.string(), nowMs: z.number() });

async function post<Answer>(
  { url, proxy, isSiteProxy, onProxy }: VendorRoute,
  request: Pick<Parameters<typeof postToVendor>[0], 'path' | 'body' | 'codes' | 'repeats'>,
  read: (text: string) => Answer | undefined,
): Promise<Answer> {
  const way = isSiteProxy === true ? { siteProxy: proxy } : { proxy: httpProxy(proxy) };
  const text = await postToVendor({ url, ...request, ...way, onProxy }).catch((error: unknown) => {
    throw refusesEveryPull(error) ? officeTooOld(url, error) : error;
  });
  const answer = read(text);
  if (answer !== undefined) return answer;
  if (parsed(saleOfAnyRelease, text) !== undefined) throw officeTooOld(url);
  throw new LicError('ACTIVATION_UNAVAILABLE', `${url} does not appear to be a vendor's service.`);
}

/** A refusal names the fields at fault. `inForce` has keys from a license, so only a service that lacks it names it. */
function refusesEveryPull(error: unknown): boolean {
  return isLicError(error, 'REQUEST_INVALID') && error.message.includes('inForce');
}

/** Makes an attempt of `waitFor`, for which an outage of the service is a reason to wait. */
export function reportingOutages<Value>(attempt: () => Promise<Value>): Promise<Value | string> {
  return attempt().catch((error: unknown) => {
    if (isLicError(error, 'ACTIVATION_UNAVAILABLE')) return `Still trying: ${error.message}`;
    throw error;
  });
}

/** Parses the service's answer. Undefined for any other text. */
export function answerIn<Call extends ServerCall>(call: Call, text: string): ServerAnswer<Call> | undefined {
  return parsed(serverCalls[call].answer, text) as ServerAnswer<Call> | undefined;
}

function parsed(schema: z.ZodType, text: string): unknown {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}
