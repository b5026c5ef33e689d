import { postToVendor } from '@lic/client/internal';
import type { SendPull } from '@lic/hosting';
import { LicError } from '@lic/interfaces';
import { type HostingSecret, hostingPull, pullTokenOf } from '@lic/vendor/internal/hosting';

/** The process gives a pull up earlier. An answer has a whole license file. */
const limits = { requestMsMax: 30_000, answerBytesMax: 4 * 1024 * 1024 };

/** Sends pulls to the office's service at this URL, through the proxy of `HTTPS_PROXY` if there is one. */
export function officePulls(url: string, secret: HostingSecret): SendPull {
  const token = pullTokenOf(secret);
  return async (body, signal) => {
    const text = await postToVendor({ url, path: hostingPull.path, body, token, signal, limits, codes: 'all' });
    try {
      return hostingPull.answer.parse(JSON.parse(text));
    } catch {
      throw new LicError(
        'ACTIVATION_UNAVAILABLE',
        `Unexpected response from ${url}. Check that this is the URL of your office service.`,
      );
    }
  };
}
