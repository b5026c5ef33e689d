import type { AdminRole } from '@lic/core';
import type * as z from 'zod';
import type { Call } from './exchanges.ts';

/** One operation. Both the router and the OpenAPI document are made from these. */
export interface Route {
  readonly method: 'get' | 'post';
  readonly path: string;
  readonly description: string;
  /** The caller needs one of these roles, or a role that includes it. Absent: everybody may ask. */
  readonly roles?: readonly AdminRole[] | undefined;
  /** The parameters of a GET, or the body of a POST. */
  readonly input?: z.ZodObject;
  /** The schema of an answer in JSON, or the media type of another one. */
  readonly output: z.ZodType | string;
  /** Status 503 has the same answer as 200. */
  readonly isProbe?: boolean;
  answer(call: Call, parameters: URLSearchParams): Promise<Response>;
}
