import { type Cause, errorMessage, type TroubleCode } from '@lic/interfaces';
import { EtcdRefusal } from './refusal.ts';

/** Why a server can't use etcd. */
export interface Trouble {
  readonly text: string;
  /** Absent if nothing more specific applies than a lack of contact. */
  readonly cause?: Cause<TroubleCode>;
}

/** The trouble of a request that has failed with this error. */
export function troubleOf(error: unknown): Trouble {
  if (!(error instanceof EtcdRefusal)) return { text: errorMessage(error) };
  return { text: `etcd refuses: ${error.message}`, cause: { code: 'SHARED_LOG_REFUSED' } };
}
