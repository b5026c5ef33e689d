// The program of a `ReviewThread`. tooling/bundling/bundle-review-program.mjs turns it into a string.
import { parentPort } from 'node:worker_threads';
import { type ReviewRequest, review } from './review.ts';

// The parser creates an `Error` for each mistake, and their stacks would take most of the time and memory.
Error.stackTraceLimit = 0;
parentPort?.on('message', (request: ReviewRequest) => parentPort?.postMessage(review(request)));
