import { createClient, type NodeClientOptions } from '@lic/client/node';
import { type Comparison, compareDocuments, type Difference } from './compare.ts';

/** One invocation of a serverless function. */
export interface Invocation {
  readonly user: string;
  readonly comparison: Comparison;
  /** The time until the platform kills the function. */
  readonly remainingMs: number;
}

/** The time that the comparison and the client's close may need after the checkout. */
const reserveMs = 10_000;

/** The same product as a serverless function. It has closed its client when it returns. */
export async function invoke(options: NodeClientOptions, invocation: Invocation): Promise<Difference> {
  const { user, comparison, remainingMs } = invocation;
  const signal = AbortSignal.timeout(Math.max(0, remainingMs - reserveMs));
  await using client = createClient<'compare'>(options);
  return await client.withLicense('compare', () => compareDocuments(comparison), { user, wait: remainingMs, signal });
}
