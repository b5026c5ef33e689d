import { signal } from '@preact/signals';
import type UPlot from 'uplot';

type Loading = { readonly library: typeof UPlot } | { readonly error: unknown };

const loading = signal<Loading | undefined>(undefined);
let hasStarted = false;

/**
 * uPlot, or `undefined` until it has loaded. Throws if it can't be loaded. It inspects the browser while it loads, so a
 * static import would let its errors stop the whole console.
 */
export function chartLibrary(): typeof UPlot | undefined {
  if (!hasStarted) void load();
  hasStarted = true;
  if (loading.value !== undefined && 'error' in loading.value) throw loading.value.error;
  return loading.value?.library;
}

async function load(): Promise<void> {
  try {
    replaceInvalidLanguage();
    loading.value = { library: (await import('uplot')).default };
  } catch (error) {
    loading.value = { error };
  }
}

/** uPlot passes the browser's language to `Intl`, which rejects the `C` that WebKit reports under `LANG=C.UTF-8`. */
function replaceInvalidLanguage(): void {
  try {
    Intl.getCanonicalLocales(navigator.language);
  } catch {
    Object.defineProperty(navigator, 'language', { value: 'en' });
  }
}
