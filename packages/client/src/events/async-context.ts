// All requests of a service share the client's connection and timers, which keep the async context of the request
// that created them. The product's callbacks must not see that request's `AsyncLocalStorage`.

type RunInContext = <Result>(callback: () => Result) => Result;

interface Platform {
  readonly process?: {
    getBuiltinModule?(name: 'node:async_hooks'): { readonly AsyncLocalStorage: { snapshot(): RunInContext } };
  };
}

/** Undefined in a browser, which has no async context. */
const asyncHooks = (globalThis as Platform).process?.getBuiltinModule?.('node:async_hooks');

const currentContext = (): RunInContext => asyncHooks?.AsyncLocalStorage.snapshot() ?? ((callback) => callback());

/** Runs a callback in the context in which this module was loaded, since a request may have created the client. */
export const outsideRequests: RunInContext = currentContext();

/** Binds a callback to the async context of the caller. */
export function boundToCaller<Argument>(callback: (argument: Argument) => unknown): (argument: Argument) => unknown {
  const inContext = currentContext();
  return (argument) => inContext(() => callback(argument));
}
