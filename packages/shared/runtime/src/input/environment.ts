/** The protocol's limit for names, in UTF-16 code units. */
const projectCharsMax = 128;

/** A variable of the environment, on platforms that have one. */
export function environmentVariable(name: string): string | undefined {
  try {
    const value: unknown = Reflect.get(globalThis, 'process')?.env?.[name];
    return typeof value === 'string' ? value : undefined;
  } catch {
    // Deno throws if the program may not read its environment.
    return undefined;
  }
}

/** The first usable name in `LIC_PROJECT` and `LM_PROJECT` (docs/reference/client-calls.md, The project). */
export function environmentProject(): string | undefined {
  return ['LIC_PROJECT', 'LM_PROJECT'].map(environmentVariable).find(isProject);
}

/** U+FFFD stands for bytes that were not UTF-8. */
function isProject(value = ''): boolean {
  return value.length <= projectCharsMax && /[^ ]/.test(value) && !/[\p{Cc}\p{Cs}\ufffd]/u.test(value);
}
