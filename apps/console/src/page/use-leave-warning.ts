import { useLayoutEffect } from 'preact/hooks';

/** Makes the browser ask before it closes or reloads the tab, until the returned function is called. */
export function warnBeforeLeaving(): () => void {
  const listening = new AbortController();
  addEventListener('beforeunload', (event) => event.preventDefault(), listening);
  return () => listening.abort();
}

/** {@link warnBeforeLeaving}, as long as the component is shown. */
export function useLeaveWarning(): void {
  useLayoutEffect(warnBeforeLeaving, []);
}
