/** One value in the browser's storage. Where the browser refuses storage or has no room, nothing is kept. */
export function stored(area: 'sessionStorage' | 'localStorage', key: string) {
  const storage = storageOf(area);
  return {
    read: (): string | undefined => storage?.getItem(key) ?? undefined,
    write(value: string | undefined): void {
      try {
        if (value === undefined) storage?.removeItem(key);
        else storage?.setItem(key, value);
      } catch {
        // The page still has the value until it is reloaded.
      }
    },
  };
}

function storageOf(area: 'sessionStorage' | 'localStorage'): Storage | undefined {
  try {
    return window[area];
  } catch {
    return undefined;
  }
}
