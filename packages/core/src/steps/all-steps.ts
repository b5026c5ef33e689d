/** Runs the remaining steps of some work without a pause. */
export function allSteps<Result>(work: Iterator<void, Result>): Result {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}
