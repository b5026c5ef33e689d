/**
 * The cases of a long list that a test runs: all of them, or every third one if `LIC_THIRD` is 0, 1 or 2.
 *
 * @deprecated Run all cases. With a changing selection, a commit can fail for the fault of an earlier one.
 * @param env `process.env`.
 * @throws `RangeError` for any other value.
 */
export function thirdOf<Case>(
  env: Readonly<Record<string, string | undefined>>,
  cases: readonly Case[],
): readonly Case[] {
  const third = env['LIC_THIRD'];
  if (third === undefined) return cases;
  if (!/^[012]$/.test(third)) throw new RangeError(`LIC_THIRD must be 0, 1 or 2, not "${third}".`);
  return cases.filter((_, index) => index % 3 === Number(third));
}
