import { postToVendor } from '@lic/client/internal';
import { LicError } from '@lic/interfaces';
import { httpProxy } from '@lic/transport-tcp';
import { type ServerAnswer, type ServerBody, type ServerCall, serverCalls } from '@lic/vendor';

/** The way to a vendor's service. */
export interface VendorRoute {
  readonly url: string;
  readonly proxy?: string | undefined;
}

/** Posts a request. Throws the service's refusal, or `ACTIVATION_UNAVAILABLE`. */
export async function callVendor<Call extends ServerCall>(
  { url, proxy }: VendorRoute,
  call: Call,
  body: ServerBody<Call>,
): Promise<ServerAnswer<Call>> {
  const codes = ['REQUEST_INVALID', 'REGISTRATION_REPLACED'];
  const text = await postToVendor({ url, path: serverCalls[call].path, body, proxy: httpProxy(proxy), codes });
  const answer = answerIn(call, text);
  if (answer !== undefined) return answer;
  throw new LicError('ACTIVATION_UNAVAILABLE', `${url} does not answer as a vendor's service does.`);
}

/** Parses the service's answer. Undefined for any other text. */
export function answerIn<Call extends ServerCall>(call: Call, text: string): ServerAnswer<Call> | undefined {
  try {
    return serverCalls[call].answer.parse(JSON.parse(text)) as ServerAnswer<Call>;
  } catch {
    return undefined;
  }
}
