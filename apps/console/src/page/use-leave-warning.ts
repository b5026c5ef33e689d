import { useLayoutEffect } from 'preact/hooks';

/** Makes the browser ask before it closes or reloads the tab, as long as the component is shown. */
export function useLeaveWarning(): void {
  useLayoutEffect(() => {
    const listening = new AbortController();
    addEventListener('beforeunload', (event) => event.preventDefault(), listening);
    return () => listening.abort();
  }, []);
}
