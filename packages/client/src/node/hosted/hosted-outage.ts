import type { LicError } from '@lic/interfaces';
import { ClientError } from '../../errors/errors.ts';
import { signInAdvice } from '../../errors/sign-in-advice.ts';
import type { LinkFailure } from '../../logic/inputs.ts';
import { type HostedKey, pauseOf, refusalOf, type Verdict } from '../activation/hosted-key.ts';
import { inspectionAdvice } from './proxy-fallback-dialer.ts';

interface Findings {
  readonly key: HostedKey;
  /** What the service has said. Undefined while it is being asked. */
  readonly verdict: Verdict | undefined;
  /** What the dials suggest. */
  readonly advice: string | undefined;
}

/** The first address whose server has refused the proof of a failed call. */
export function refusingAddressIn({ details }: LicError): string | undefined {
  const failures = (details['servers'] ?? []) as readonly (LinkFailure & { readonly address: string })[];
  return failures.find(({ code }) => code === 'ACCESS_REFUSED')?.address;
}

/** Only the hosted server knows which personal keys exist, so the service also accepts one that is lost. */
function refusalAdvice({ record }: HostedKey): string {
  const isPersonal = record?.access?.id.includes('.user-') === true;
  return isPersonal
    ? 'Ask your administrator for a new personal key: your current key may have been lost when the server was restored from a backup.'
    : 'Try again in a minute, and contact the vendor if the problem persists.';
}

/** Words the error of a call that has reached no server of a hosted key. */
export function explainOutage(error: LicError, { key, verdict, advice }: Findings): LicError {
  const { message, details } = error;
  const refusal = verdict && refusalOf(key, verdict);
  if (refusal !== undefined) return refusal;
  const outage = (...sentences: readonly (string | undefined)[]): LicError =>
    new ClientError('NO_SERVER', sentences.filter((one) => one !== undefined).join(' '), details);
  const refusingAddress = refusingAddressIn(error);
  if (refusingAddress === undefined) {
    const hasMovedOut = key.record?.access === undefined;
    const hasAnswered = details['reason'] === 'BUSY';
    if (hasMovedOut || hasAnswered) return outage(message);
    // The client's own message may have the advice to sign in too.
    const cause = advice?.includes(signInAdvice) ? message.replace(` ${signInAdvice}`, '') : message;
    return outage('The hosted seats are unreachable.', advice ? cause.replace(/\.?$/, '.') : cause, advice);
  }
  // The refusal has made the client ask the service, so its verdict is not outdated.
  const pause = verdict && pauseOf(key, verdict);
  if (pause !== undefined) return pause;
  const refused = `The hosted server rejected ${key.name},`;
  if (verdict === undefined || verdict.error !== undefined)
    return outage(
      `${refused} and the vendor's service could not give a reason.`,
      verdict?.error?.message ?? 'The service has not responded yet.',
    );
  return outage(
    `${refused} although the vendor's service did not reject it.`,
    refusalAdvice(key),
    key.record?.access && inspectionAdvice(refusingAddress),
  );
}
