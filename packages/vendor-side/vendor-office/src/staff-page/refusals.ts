import { type Cause, inWords } from '../causes/cause.ts';
import type { Concern } from '../issuing/concern.ts';
import type { PageRefusal } from './visit.ts';

/** An error as the staff's port answers it, in the command's words. */
export interface PortRefusal extends PageRefusal {
  readonly code: string;
  readonly details?: { readonly cause?: Cause; readonly concerns?: readonly Concern[] };
}

/** The errors whose advice is for whoever starts the service. The port has logged them. */
const setupFaults = ['OFFICE_MISSING', 'OFFICE_MOVED', 'OFFICE_SECRET_MISSING'];

/** A warning in the page's words. */
export function concernText({ cause, message }: Concern): string {
  return cause === undefined ? message : inWords(cause, 'page');
}

/** A refusal in the page's words. */
export function pageRefusal(refusal: PortRefusal): PageRefusal {
  return { status: refusal.status, message: messageOf(refusal) };
}

function messageOf({ code, message, details = {} }: PortRefusal): string {
  const { cause, concerns } = details;
  if (cause !== undefined) return inWords(cause, 'page');
  if (concerns !== undefined)
    return ['Nothing was recorded because this order requires confirmation:', ...concerns.map(concernText)].join('\n');
  if (setupFaults.includes(code))
    return "The service can't use the office's data. An admin can find details in the service's log.";
  return message;
}
