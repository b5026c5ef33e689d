/** One value in the browser's storage. Where the browser refuses storage or has no room, nothing is kept. */
export function stored(area: 'sessionStorage' | 'localStorage', key: string) {
  const storage = storageOf(area);
  return {
    read: (): string | undefined => storage?.getItem(key) ?? undefined,
    /** Returns whether the storage has the value now. */
    write(value: string | undefined): boolean {
      try {
        if (value === undefined) storage?.removeItem(key);
        else storage?.setItem(key, value);
        return storage !== undefined;
      } catch {
        // The page still has the value until it is reloaded.
        return false;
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
