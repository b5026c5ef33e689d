import { errorMessage, isLicError, LicError } from '@lic/interfaces';
import { plain } from '@lic/runtime/internal/text';
import { AuthorizationResponseError, ResponseBodyError } from 'oauth4webapi';

/** What a provider or a client has written is cut to this length. */
const reasonCharsMax = 400;

/** Runs a step of a sign-in, and converts the errors of the libraries to `SIGN_IN_REFUSED`. */
export async function refusing<Result>(step: () => Promise<Result>): Promise<Result> {
  try {
    return await step();
  } catch (cause) {
    if (isLicError(cause)) throw cause;
    throw new LicError('SIGN_IN_REFUSED', `${plain(reasonOf(cause).slice(0, reasonCharsMax))}.`, { cause });
  }
}

function reasonOf(error: unknown): string {
  if (!(error instanceof ResponseBodyError || error instanceof AuthorizationResponseError))
    return `The identity provider returned an invalid response: ${errorMessage(error)}`;
  const description = error.error_description ? ` (${error.error_description})` : '';
  return `The identity provider rejected the sign-in: ${error.error}${description}`;
}
