/** How a test generates its input. It fits the parameters of fast-check. */
export interface GeneratedInput {
  readonly seed: number;
  readonly numRuns: number;
}

/**
 * The seed and the number of inputs for a property test. They are the same in every run, unless `LIC_SEED` and
 * `LIC_RUNS` override them. `LIC_LONG=1` takes twenty times as many inputs.
 *
 * @param env `process.env`.
 * @throws `RangeError` for a value that is not a whole number.
 */
export function generatedInput(env: Readonly<Record<string, string | undefined>>, usualRuns: number): GeneratedInput {
  const numberIn = (name: string, usual: number): number => {
    const text = env[name] ?? String(usual);
    if (/^\d{1,15}$/.test(text)) return Number(text);
    throw new RangeError(`${name} must be a whole number, not "${text}".`);
  };
  return {
    seed: numberIn('LIC_SEED', 1),
    numRuns: numberIn('LIC_RUNS', usualRuns * (env['LIC_LONG'] === '1' ? 20 : 1)),
  };
}
