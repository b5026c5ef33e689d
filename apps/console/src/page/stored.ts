/** One value in the browser's storage. Where the browser refuses storage, nothing is kept. */
export function stored(area: 'sessionStorage' | 'localStorage', key: string) {
  const storage = storageOf(area);
  return {
    read: (): string | undefined => storage?.getItem(key) ?? undefined,
    write: (value: string | undefined): void =>
      value === undefined ? storage?.removeItem(key) : storage?.setItem(key, value),
  };
}

function storageOf(area: 'sessionStorage' | 'localStorage'): Storage | undefined {
  try {
    return window[area];
  } catch {
    return undefined;
  }
}
