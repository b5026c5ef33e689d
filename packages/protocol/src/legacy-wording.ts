// Older servers and the usage record have some facts only as sentences. This is the one file of the package that matches
// our own wording. The console imports it, so it must not import a schema.
import type { Cause, TroubleCode } from '@lic/interfaces';

/** Servers still send this ending, because released commands depend on it. */
const resyncEnding = /(?:; it|\. It) is (?:resynced|refilled) from the other servers by lic repair\.$/;
const failedDisk = /Unacknowledged writes may be lost|What was not acknowledged does not count/;
const identityInUse = /^IDENTITY_IN_USE: |\(IDENTITY_IN_USE\)$/;
const noSpace = /no space left/i;
const plainWait = /^[^(]* can't be reached\. All servers must be up to form\.| is about to |^all servers are there\.$/;

/** The cause of a trouble that a server has reported without one. */
export function legacyTroubleCause(trouble: string): Cause<TroubleCode> {
  if (resyncEnding.test(trouble)) return { code: trouble.includes('is damaged') ? 'LOG_DAMAGED' : 'LOG_OUTDATED' };
  if (failedDisk.test(trouble))
    return { code: 'DISK_FAILED', ...(noSpace.test(trouble) && { values: { reason: 'noSpace' } }) };
  if (noSpace.test(trouble)) return { code: 'DISK_FULL' };
  if (identityInUse.test(trouble)) return { code: 'IDENTITY_IN_USE' };
  return { code: plainWait.test(trouble) ? 'FORMING' : 'OTHER' };
}

/** A trouble without the advice that the sentence of a damaged or outdated log ends with. */
export function withoutResyncAdvice(trouble: string): string {
  return trouble.replace(resyncEnding, '.');
}

/** Whether the text of a `SERVER_LOST` notice without a cause says that no connection could be made. */
export function saysNoConnection(text: string): boolean {
  return /^The server does not answer\.($| Nothing listens| Connections to \S+ (time out|fail))/.test(text);
}

/** Whether the usage record's reason for a revocation or removal is the default that the commands send. */
export function isDefaultReason(reason: string): boolean {
  return /^(revoked|removed) by an administrator$/.test(reason);
}

/** A notice's sentence with a placeholder for each number that stands alone. */
export function withoutNumbers(sentence: string): string {
  return sentence.replaceAll(/(?<=^| )\d+(?=[.:]?(?: |$))/g, '#');
}
