import { KeyedMutex } from '@lic/runtime/internal/async';

const subjects = new KeyedMutex<object>();

/** Runs the operations on a subject, such as a store, one after the other, whether or not they fail. */
export function runSerially<Result>(subject: object, operation: () => Promise<Result>): Promise<Result> {
  return subjects.run(subject, operation);
}
