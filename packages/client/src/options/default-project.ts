import { environmentProject } from '@lic/runtime/internal/input';
import type { Identity } from './options.ts';

/**
 * A product's identity, with the project of the environment unless it names one. Only `createClient` applies this: the
 * agent and the scheduler's loop act for jobs, whose project is not in their environment.
 */
export function withDefaultProject({ user, host, project = environmentProject(), product }: Identity): Identity {
  return { user, host, project, product };
}
