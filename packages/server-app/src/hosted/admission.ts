import type { Ledger } from '@lic/core';
import type { Admission } from '../edge/clients/admission.ts';
import { errorReply } from '../edge/clients/refusals.ts';
import type { ServerHost } from '../options/server-host.ts';
import { withUserOfKey } from './credentials.ts';

/** Serves a client under the name of its personal key, and lets the host throttle and refuse its messages. */
export function hostedAdmission(host: ServerHost, ledger: Ledger): Admission {
  return {
    identifyUser: (link, message) => withUserOfKey(ledger, link, message),
    throttle: (link, message) => link.delay(host.delayAfter(message, link.personalKey)),
    denied: (link) => host.onDenied?.(link.personalKey),
    refusalOf(link, message) {
      const refusal = host.refusalOf(message, link.personalKey);
      // An answer of the client gets no answer itself, not even a refusal.
      if (refusal === undefined || message.t === 'processesEnded') return undefined;
      const { code, message: text, details } = refusal;
      return errorReply(code, text, { ...('id' in message && { id: message.id }), ...(details && { details }) });
    },
  };
}
