/**
 * A controller whose signal calls `look` before it says whether it is aborted. So `look` can abort it by the clocks, even while a blocked event loop
 * runs no timer.
 */
export function clockedAbort(look: () => unknown): AbortController {
  const controller = new AbortController();
  const { signal } = controller;
  const afterLook = (name: keyof AbortSignal): PropertyDescriptor => ({
    get(): unknown {
      if (!Reflect.get(AbortSignal.prototype, 'aborted', signal)) look();
      return Reflect.get(AbortSignal.prototype, name, signal);
    },
  });
  Object.defineProperties(signal, {
    aborted: afterLook('aborted'),
    reason: afterLook('reason'),
    throwIfAborted: afterLook('throwIfAborted'),
  });
  return controller;
}
