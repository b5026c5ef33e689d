/** How a test draws its input. It fits the parameters of fast-check. */
export interface GeneratedInput {
  readonly seed: number;
  readonly numRuns: number;
}

/**
 * The seed and the number of inputs for a test by generated input: the same in every run, unless `LIC_SEED` and `LIC_RUNS` name others. `LIC_LONG=1`
 * takes twenty times as many.
 *
 * @param env `process.env`.
 * @throws `RangeError` for a value that is no whole number.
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
