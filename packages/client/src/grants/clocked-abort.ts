import { outsideRequests } from '../events/async-context.ts';

/**
 * An `AbortController` whose signal calls `check` whenever its state is read. So `check` can abort it based on the
 * clocks, even while a blocked event loop runs no timers.
 */
export function clockedAbort(check: () => unknown): AbortController {
  const controller = new AbortController();
  const { signal } = controller;
  const afterCheck = (name: keyof AbortSignal): PropertyDescriptor => ({
    get(): unknown {
      if (!Reflect.get(AbortSignal.prototype, 'aborted', signal)) check();
      return Reflect.get(AbortSignal.prototype, name, signal);
    },
  });
  Object.defineProperties(signal, {
    aborted: afterCheck('aborted'),
    reason: afterCheck('reason'),
    throwIfAborted: afterCheck('throwIfAborted'),
  });
  return { signal, abort: (reason: unknown) => outsideRequests(() => controller.abort(reason)) };
}
