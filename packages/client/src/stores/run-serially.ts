/** The last operation on each subject. */
const tails = new WeakMap<object, Promise<unknown>>();

/** Runs the operations on a subject, such as a store, one after the other, whether or not they fail. */
export function runSerially<Result>(subject: object, operation: () => Promise<Result>): Promise<Result> {
  const result = (tails.get(subject) ?? Promise.resolve()).then(operation, operation);
  tails.set(subject, result);
  return result;
}
