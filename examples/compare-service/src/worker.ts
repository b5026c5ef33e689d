// The program of a worker thread. It knows nothing of licenses: the main thread holds the seat.
import { parentPort } from 'node:worker_threads';
import { type Comparison, compareDocuments, type Difference, DocumentError } from './compare.ts';

/** A worker's answer. A `DocumentError` would lose its class between threads, so its fields are sent. */
export type WorkerAnswer = { readonly difference: Difference } | Pick<DocumentError, 'side' | 'problem'>;

function answerTo(comparison: Comparison): WorkerAnswer {
  try {
    return { difference: compareDocuments(comparison) };
  } catch (error) {
    if (error instanceof DocumentError) return { side: error.side, problem: error.problem };
    throw error;
  }
}

parentPort?.on('message', (comparison: Comparison) => parentPort?.postMessage(answerTo(comparison)));
